package backup

import (
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestFrozenBackup restores a backup of format 1 and cluster version 4. Do not write the file again to make the test pass.
func TestFrozenBackup(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := harness.NewCluster(t)
	m := c.Members[0]
	if report := run(ctx, t, "restore", "testdata/format1.backup", "--data", m.Dir); !strings.Contains(report, "1 ann submit") {
		t.Errorf("the report lacks the access token:\n%s", report)
	}
	goOnWith(ctx, c, m)
	if document := administer(ctx, c, "job", "document", "1"); document != "one\ftwo\f" {
		t.Errorf("the document is %q", document)
	}
	if jobs := administer(ctx, c, "jobs", "-p", "office"); !strings.Contains(jobs, "letter") || !strings.Contains(jobs, "restored") {
		t.Errorf("the jobs are:\n%s", jobs)
	}
}
