package harness

import (
	"crypto/rand"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"printq/integration/testsize"
)

// exe is the program under test.
var exe string

// Program returns the path of the printq binary under test.
func Program() string {
	readSources()
	return exe
}

// readSources reads the folders that the binary is built from, while a test runs. Otherwise go test would not know that results
// depend on them, and would reuse those of an older binary.
var readSources = sync.OnceFunc(func() {
	dirs, _ := exec.Command("go", "list", "-deps", "-f", "{{if .Module}}{{if .Module.Main}}{{.Dir}}{{end}}{{end}}", "printq/cmd/printq").Output()
	for dir := range strings.Lines(string(dirs)) {
		_ = filepath.WalkDir(strings.TrimSpace(dir), func(string, fs.DirEntry, error) error { return nil })
	}
})

// secretVariable holds the secret of all clusters.
const secretVariable = "PRINTQ_SECRET"

// Main builds printq, runs the tests of a package, and returns the exit code. With go test -race, printq has the race detector too,
// and a race in any of its processes fails the package. In the quick run, only a test that calls [InQuickRun] builds printq.
func Main(m *testing.M) int {
	runMoreAtOnce()
	dir, err := os.MkdirTemp("", "printq-integration-*")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	_ = os.Setenv(secretVariable, rand.Text()) // so that no member reads or writes the user's own
	exe = filepath.Join(dir, "printq")
	if runtime.GOOS == "windows" {
		exe += ".exe"
	}
	if testsize.Full() {
		if err := build(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
	}
	collectRaces(dir)
	code := m.Run()
	if showRaces(dir) {
		return 1
	}
	return code
}

// build writes printq to exe.
var build = sync.OnceValue(func() error {
	if out, err := buildCommand().CombinedOutput(); err != nil {
		return fmt.Errorf("build printq: %w\n%s", err, out)
	}
	return nil
})

// buildCommand returns the command that writes printq to exe. Unlike go build, go run keeps the linked program in the build cache,
// so that it is linked once for all packages.
func buildCommand() *exec.Cmd {
	race := fmt.Sprint("-race=", WithRace())
	if runtime.GOOS == "windows" { // it has no cp
		return exec.Command("go", "build", race, "-o", exe, "printq/cmd/printq")
	}
	return exec.Command("go", "run", race, "-exec", "cp", "printq/cmd/printq", exe)
}

// runMoreAtOnce raises the number of parallel tests unless -parallel is set, because clusters mostly wait.
func runMoreAtOnce() {
	flag.Parse()
	set := false
	flag.Visit(func(f *flag.Flag) { set = set || f.Name == "test.parallel" })
	if !set {
		_ = flag.Set("test.parallel", fmt.Sprint(max(4, runtime.GOMAXPROCS(0)))) // a valid number
	}
}
