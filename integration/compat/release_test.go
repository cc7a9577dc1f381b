package compat

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// A release is a commit that users run.
type release struct {
	name, commit string
	version      uint32 // of its cluster
}

var releases = []release{
	{"07a762b", "07a762bba9555a09861728c1a846687469bd13c1", 1},
	{"2b25512", "2b25512ea240fffd17be4ead69fa71053aee97d4", 4},
	{"767cf8f", "767cf8ffdf93b31c46b548d2bbb661632862359d", 5},
	{"9d5cd9d", "9d5cd9dc92169994355cfdfe758c2355c4e63bf7", 6},
	{"5a17fd7", "5a17fd734db2a20e89910885af876641a1a3491e", 7},
	{"9c42b31", "9c42b3178a5a7520e7ab450585f0b62f676ee807", 8},
	{"6d05a54", "6d05a54ffab09d3fd2a399b0b307e3dc03e61a2f", 9},
	{"07bf0bf", "07bf0bf7b5d8fcbdf9c480e1c97dae2398b8386d", 10},
	{"6b43a82", "6b43a8239673b5a68610e10d04e1668d8c5be09b", 11},
	{"9500cbc", "9500cbc1586ffbd3368f48e22259643d63d56320", 12},
	{"2d1c099", "2d1c099e05f50f53aa77d78ebf3e0ac167c65699", 13},
	{"79fe496", "79fe496152fbb27fdc90988a5c75f04266fd45f0", 14},
	{"19b797c", "19b797cf66b82d937d0f0c80c39c19b940aaa393", 15},
	{"2869023", harness.LastRelease, 16},
}

// newest is the last release.
var newest = releases[len(releases)-1]

// root is the folder of the current source.
const root = "../.."

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

// A build is a source tree and the binary that was built from it.
type build struct{ source, program string }

// startCluster returns a ready cluster whose members all run this build.
func (b build) startCluster(ctx context.Context, t *testing.T, args ...string) *harness.Cluster {
	c := harness.NewCluster(t, args...)
	for _, m := range c.Members {
		m.Program = b.program
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	return c
}

// TestReleases builds the last release from the git history, compares it with the current code, and upgrades from it member by member.
func TestReleases(t *testing.T) {
	testsize.NeedFull(t, "it builds the last release")
	t.Parallel()
	old, current := newest.build(t), build{root, harness.Program()}
	t.Run("commands", func(t *testing.T) { wantPromised(t, commands(t, old), commands(t, current)) })
	t.Run("openapi", func(t *testing.T) { wantPromised(t, operations(t, old), operations(t, current)) })
	t.Run("json", func(t *testing.T) { wantPromised(t, jsonFields(t, old), jsonFields(t, current)) })
	t.Run("upgrade", func(t *testing.T) { testUpgrade(t, old) })
	t.Run("mid-job", func(t *testing.T) { testUpgradeMidJob(t, old) })
	t.Run("detection", func(t *testing.T) { testDetectionAfterUpgrade(t, old) })
	t.Run("relays", func(t *testing.T) { testRelays(t, old) })
	t.Run("flood", func(t *testing.T) { testFlood(t, old) })
}

// releaseOf returns the release that has a cluster version.
func releaseOf(version uint32) release {
	return releases[slices.IndexFunc(releases, func(r release) bool { return r.version == version })]
}

// checkout returns a temporary folder with the source of the release.
func (r release) checkout(t *testing.T) string {
	t.Helper()
	return harness.Checkout(t, root, r.commit)
}

func (r release) build(t *testing.T) build {
	t.Helper()
	return compile(t, r.checkout(t))
}

func compile(t *testing.T, source string) build {
	t.Helper()
	if _, err := run(t, source, "go", "list", "-buildvcs=false", "-deps", "./cmd/printq"); err != nil {
		harness.MissingOutsideCI(t, "needs the modules that the release depends on: %v", err)
	}
	program := filepath.Join(t.TempDir(), filepath.Base(harness.Program()))
	mustRun(t, source, "go", "build", "-buildvcs=false", "-o", program, "./cmd/printq")
	return build{source, program}
}

// run runs a program in dir, and returns its standard output.
func run(t *testing.T, dir, program string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", program, strings.Join(args, " "), err, &stderr)
	}
	return string(out), nil
}

func mustRun(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	out, err := run(t, dir, program, args...)
	check(t, err)
	return out
}

func readFile(t *testing.T, path ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	check(t, err)
	return data
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	check(t, os.WriteFile(path, []byte(content), 0o600))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
