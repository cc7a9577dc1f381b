package sim

import (
	"flag"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"printq/integration/testsize"
)

// TestMain lets the heap grow, because a run takes milliseconds and leaves little behind.
func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1) // a run has one goroutine, and its yields would needlessly wake other processors
	debug.SetGCPercent(800)
	os.Exit(m.Run())
}

// ranApart runs a long test in a process of its own, in parallel with others, and reports whether it did. Tests in one process
// cannot run in parallel, because they seed its source of randomness. With -run, a test stays in this process.
func ranApart(t *testing.T) bool {
	if flag.Lookup("test.run").Value.String() != "" || !testsize.Full() || testing.CoverMode() != "" {
		return false
	}
	t.Parallel()
	args := slices.DeleteFunc(slices.Clone(os.Args[1:]), func(arg string) bool {
		return strings.HasPrefix(arg, "-test.") && !strings.HasPrefix(arg, "-test.timeout")
	})
	out, err := exec.Command(os.Args[0], append([]string{"-test.v", "-test.run=^" + t.Name() + "$"}, args...)...).CombinedOutput()
	t.Logf("%s", out)
	if err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()+" ") {
		t.Errorf("the test has not passed: %v", err)
	}
	return true
}
