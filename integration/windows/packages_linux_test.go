package windows

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/internal/wine"
	"printq/integration/testsize"
)

// TestPackages runs Windows builds of the tests of the agent's packages.
func TestPackages(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ dir, run, skip string }{
		{dir: "printer", run: "^TestContract///^site$"},                                                            // test/scenario/printer/way
		{dir: "printer/agent", skip: "^TestCheckIsCutOff$"},                                                        // Wine 8.0 can report a reset as the end of the data
		{dir: "printer/stream/internal/transport", run: "^Test(Windows|TLS)[A-Z]", skip: "^TestTLSNoticesAReset$"}, // likewise
		{dir: "internal/connect", run: "^TestErrorsOfThisSystem$"},
		{dir: "printer/stream/winport"},
		{dir: "internal/disk", run: "^TestWindows[A-Z]"},
		{dir: "cmd/printq/internal/winservice"},
		{dir: "printer/site"},
	} {
		t.Run(c.dir, func(t *testing.T) {
			if c.dir == "printer" {
				testsize.NeedLong(t, "it repeats the contract tests under Wine")
			}
			t.Parallel()
			wine.Need(t)
			dir, err := filepath.Abs(filepath.Join("../..", c.dir))
			if err != nil {
				t.Fatal(err)
			}
			exe, till := buildTests(t, dir), wine.New(t)
			cmd := till.Command(harness.Within(t, 3*time.Minute), exe, "-test.v", "-test.run="+c.run, "-test.skip="+c.skip)
			cmd.Dir = dir
			out := till.Run(cmd)
			passed := strings.Count(out.Stdout, "--- PASS")
			if t.Logf("%d tests passed, in %v of CPU time", passed, cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()); out.Code != 0 || passed == 0 {
				t.Errorf("exit code %d\n%s%s", out.Code, progress.ReplaceAllString(out.Stdout, ""), out.Stderr)
			}
		})
	}
}

// progress matches the lines of -test.v that say nothing about a failure.
var progress = regexp.MustCompile(`(?m)^\s*(=== (RUN|PAUSE|CONT)|--- (PASS|SKIP)).*\n`)

// oldRemove is a test file that makes os.RemoveAll delete files as it does on FAT32. Wine 8.0 lacks the newer call, so every test
// with a temporary directory would fail. printq.exe is built without this file.
const oldRemove = `package %s_test

import _ "unsafe"

//go:linkname deleteatFallback internal/syscall/windows.TestDeleteatFallback
var deleteatFallback bool

func init() { deleteatFallback = true }
`

// buildTests builds the tests of the package in dir for Windows, and returns the path of the program.
func buildTests(t *testing.T, dir string) string {
	t.Helper()
	temp := t.TempDir()
	source, overlay, exe := filepath.Join(temp, "remove.go"), filepath.Join(temp, "overlay.json"), filepath.Join(temp, "test.exe")
	files, err := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(dir, "wine_remove_test.go"): source}})
	if err := errors.Join(err,
		os.WriteFile(source, fmt.Appendf(nil, oldRemove, filepath.Base(dir)), 0o600),
		os.WriteFile(overlay, files, 0o600),
		wine.Go("test", "-c", "-vet=off", "-overlay", overlay, "-ldflags=-s -checklinkname=0", "-o", exe, dir),
	); err != nil {
		t.Fatal(err)
	}
	return exe
}
