package compat

import (
	"path/filepath"
	"strings"
	"testing"
)

// testGoAPI fails if apidiff finds that a name of the release was removed or changed, in a package that is not internal.
func testGoAPI(t *testing.T, old build) {
	apidiff, err := run(t, root, "go", "tool", "-modfile=.ci/tools.mod", "-n", "apidiff")
	if err != nil {
		missing(t, "apidiff", err)
	}
	apidiff = strings.TrimSpace(apidiff)
	exported := filepath.Join(t.TempDir(), "api")
	mustRun(t, old.source, apidiff, "-m", "-w", exported, "printq")
	for change := range strings.Lines(mustRun(t, root, apidiff, "-m", "-incompatible", exported, "printq")) {
		if !strings.HasPrefix(change, "- ./queue.Version: value changed") { // it changes with each cluster version
			t.Error(strings.TrimSpace(change))
		}
	}
}
