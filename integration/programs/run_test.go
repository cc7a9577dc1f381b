package programs

import (
	"context"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// required is the variable that makes a missing program an error.
const required = "PRINTQ_EXAMPLES"

func need(t *testing.T, programs ...string) {
	testsize.NeedFull(t, "it runs other programs")
	for _, name := range programs {
		if _, ok := harness.LookPath(name); !ok {
			harness.Missing(t, required, name+" is not installed")
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, dir, name, text string) string {
	path := filepath.Join(dir, name)
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func read(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func command(ctx context.Context, dir string, env []string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	return cmd
}

// run runs a program, which must succeed, and returns its output.
func run(ctx context.Context, t *testing.T, dir string, env []string, args ...string) string {
	t.Helper()
	out, err := command(ctx, dir, env, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", args, err, out)
	}
	return string(out)
}

func newToken(ctx context.Context, c *harness.Cluster, name string, roles ...string) string {
	var made api.AccessToken
	must(c.T, c.Call(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: name, Roles: roles}, &made))
	return made.Token
}

// wantPaper checks that these labels came out of a printer, each once, in any order.
func wantPaper(t *testing.T, c *harness.Cluster, printer string, want ...string) {
	var got []string
	for _, sheet := range c.Papers()[printer] {
		var label strings.Builder
		must(t, harness.CopyTo(&label, sheet.Data))
		got = append(got, label.String())
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("%s has printed %q, want %q", printer, got, want)
	}
}

// The examples in Go and curl, and the blocks of the guide that they consist of.
var examples = map[string][]string{
	"print": {"connect", "submit", "wait", "doubt", "wait"}, "tail": {"connect", "tail"}, "webhook": {"webhook"},
}

// buildGo builds the examples in a module of their own, which imports the current client as the guide says.
func buildGo(ctx context.Context, t *testing.T, source string) (program string) {
	module, err := filepath.Abs(root)
	must(t, err)
	dir := filepath.Join(t.TempDir(), "shop")
	must(t, os.Mkdir(dir, 0o700))
	must(t, os.Symlink(module, filepath.Join(dir, "..", "printq")))
	code := strings.Replace(read(t, "testdata/main.go.txt"), "IMPORTS\n", harness.GuideCode(t, source, "go", "imports"), 1)
	for name, blocks := range examples {
		code = strings.Replace(code, strings.ToUpper(name)+"\n", harness.GuideCode(t, source, "go", blocks...), 1)
	}
	write(t, dir, "main.go", code)
	// With the flags of this test, the build cache has the standard library.
	offline := []string{"GOPROXY=off", "GOWORK=off", "GOFLAGS=" + os.Getenv("GOFLAGS") + " -buildvcs=false"}
	run(ctx, t, dir, offline, "sh", "-ec", "go mod init shop\n"+harness.GuideCode(t, source, "sh", "import")+"go build")
	return filepath.Join(dir, "shop")
}
