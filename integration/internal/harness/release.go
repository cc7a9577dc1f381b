package harness

import (
	"archive/zip"
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"

	"printq/integration/testsize"
)

// LastRelease is the commit of the last release.
const LastRelease = "28690237e1fd32f6462072e5a3e7a867b6bd5194"

// Checkout returns a temporary folder with the source of a commit, or only with the given paths. root is the folder of the current source.
func Checkout(t *testing.T, root, commit string, paths ...string) (dir string) {
	t.Helper()
	var stderr strings.Builder
	git := exec.CommandContext(t.Context(), "git", append([]string{"archive", "--format=zip", "-0", commit}, paths...)...)
	git.Dir, git.Stderr = root, &stderr
	archive, err := git.Output()
	if err != nil {
		MissingOutsideCI(t, "needs a git history with commit %.8s (git fetch --unshallow): %v: %s", commit, err, &stderr)
	}
	return Unzip(t, archive)
}

// MissingOutsideCI skips a test that lacks something, but fails it if CI=true.
func MissingOutsideCI(t *testing.T, format string, args ...any) {
	t.Helper()
	if os.Getenv("CI") == "true" {
		t.Fatalf(format, args...)
	}
	t.Skipf(format, args...)
}

// Unzip extracts an archive into a temporary folder.
func Unzip(t *testing.T, archive []byte) (dir string) {
	t.Helper()
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	dir = t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

// WithBothManuals runs a test of the manual twice: with the current source in root, and with the source of the last release.
// The test takes pages and clients from that source, and always runs the current program. A user who follows the manual of the
// last release must notice no difference.
func WithBothManuals(t *testing.T, root string, test func(t *testing.T, source string)) {
	testsize.NeedFull(t, "it runs the commands of the manual")
	t.Run("current", func(t *testing.T) {
		t.Parallel()
		test(t, root)
	})
	t.Run("last release", func(t *testing.T) {
		t.Parallel()
		test(t, Checkout(t, root, LastRelease, "README.md", "docs", "clients", ".ci"))
	})
}
