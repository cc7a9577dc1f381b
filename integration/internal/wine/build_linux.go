package wine

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

const compiler = "x86_64-w64-mingw32-gcc"

//go:embed testdata/bcryptprimitives.c
var randomLibrary string

// Need skips the test unless Wine can run. The first call builds printq.exe and the template of all prefixes, which can take minutes.
// Call Need or [New] before the test sets its deadline.
func Need(t *testing.T) {
	t.Helper()
	testsize.NeedFull(t, "it starts Wine")
	if runtime.GOARCH != "amd64" {
		harness.Missing(t, "PRINTQ_WINE", "printq.exe needs an amd64 processor")
	}
	for _, name := range []string{"wine", "wineserver", compiler} {
		if _, err := exec.LookPath(name); err != nil {
			harness.Missing(t, "PRINTQ_WINE", name+" is not installed (Debian: wine, wine64, gcc-mingw-w64-x86-64-win32)")
		}
	}
	must(t, buildProgram())
	must(t, buildTemplate())
}

// Program returns the Linux path of printq.exe, which exists after [Need].
func Program() string { return harness.Program() + ".exe" }

// buildProgram uses go run, which keeps the linked program in the build cache.
var buildProgram = sync.OnceValue(func() error { return Go("run", "-exec", "cp", "printq/cmd/printq", Program()) })

// Go runs the go command with Windows as its target.
func Go(args ...string) error {
	cmd := exec.Command("go", args...)
	cmd.Env = append(os.Environ(), "GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0")
	return run(cmd)
}

// template returns the prefix that all others are copied from. PRINTQ_WINE_TEMPLATE names a directory that keeps it between runs.
func template() string {
	if dir := os.Getenv("PRINTQ_WINE_TEMPLATE"); dir != "" {
		return dir
	}
	return filepath.Join(filepath.Dir(Program()), "wine")
}

var buildTemplate = sync.OnceValue(func() error {
	p := &Prefix{Dir: template()}
	library := p.DriveC("windows", "system32", "bcryptprimitives.dll")
	if _, err := os.Stat(library); err == nil {
		return nil
	}
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return err
	}
	cmd := p.command(context.Background(), "sh", "-ec", `wine wineboot --init </dev/null; wineserver --wait; "$0" -shared -o "$1" -x c - -ladvapi32`, compiler, library)
	cmd.Stdin = strings.NewReader(randomLibrary)
	return run(cmd)
})

func run(cmd *exec.Cmd) error {
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}
	return nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
