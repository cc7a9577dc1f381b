package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
)

// WithRace reports whether the tests were built with the race detector.
func WithRace() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// collectRaces makes processes that start from now on report their data races to files in dir. Their exit code cannot tell,
// because tests kill them.
func collectRaces(dir string) {
	_ = os.Setenv("GORACE", "atexit_sleep_ms=0 log_path="+filepath.Join(dir, "race")) // a valid name
}

// showRaces prints the reports in dir, and returns whether there are any.
func showRaces(dir string) bool {
	reports, _ := filepath.Glob(filepath.Join(dir, "race.*")) // a valid pattern
	for _, name := range reports {
		report, _ := os.ReadFile(name) // the file alone fails the tests
		fmt.Fprintf(os.Stderr, "FAIL: printq has reported a data race\n%s", report)
	}
	return len(reports) > 0
}
