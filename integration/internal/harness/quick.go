package harness

import (
	"strings"
	"sync"
	"testing"

	"printq/integration/testsize"
)

// quickTests holds the names of the tests that have called InQuickRun.
var quickTests sync.Map

// InQuickRun lets a top-level test and its subtests start printq in the quick run, which skips all other such tests. Call it first,
// because it builds printq. The test is still skipped with -short.
func InQuickRun(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("left out with -short: it starts processes")
	}
	if err := build(); err != nil {
		t.Fatal(err)
	}
	quickTests.Store(t.Name(), true)
}

// needProcesses skips the test if it may not start processes in this size of run.
func needProcesses(t *testing.T) {
	t.Helper()
	top, _, _ := strings.Cut(t.Name(), "/")
	if _, ok := quickTests.Load(top); !ok {
		testsize.NeedFull(t, "it starts processes")
	}
}
