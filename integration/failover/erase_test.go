package failover

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestDeletedIsGone searches the data directories for documents that are no longer kept, as grep would.
func TestDeletedIsGone(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.StartCluster(ctx, t, "--erase-within", "3s")
	for _, name := range []string{"office", "later"} {
		c.Printer(ctx, name, "")
		settings := api.PrinterSettings{Device: "tray:" + filepath.ToSlash(filepath.Join(c.Dir, "tray-"+name)), Keep: "1s"}
		if err := c.Call(ctx, http.MethodPut, "/v1/printers/"+name, settings, nil); err != nil {
			t.Fatal(err)
		}
	}
	pausePrinter(ctx, c, "later", true)
	submitWaiting(ctx, c, "needed")

	megabytes := 10
	if testsize.Long() {
		megabytes = 290
	}
	var canceled []uint64
	for range megabytes {
		canceled = append(canceled, submitSecret(ctx, c, "later", 1<<20))
	}
	for _, m := range c.Members {
		harness.Until(ctx, t, "the search finds a document that is kept", func() bool { found, _ := search(m); return found })
	}
	for _, job := range canceled {
		c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/cancel", job))
	}
	submitSecret(ctx, c, "office", 100)
	gone := func(members ...*harness.Member) {
		t.Helper()
		for _, m := range members {
			harness.Until(ctx, t, fmt.Sprintf("member %d has erased the documents and freed their space", m.ID), func() bool {
				found, size := search(m)
				return !found && size < 5<<20
			})
		}
	}
	gone(c.Members...)

	job := submitSecret(ctx, c, "later", 100)
	away := c.Leader(ctx)
	c.Kill(away)
	c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/cancel", job))
	gone(c.Others(away)...)
	c.Start(away)
	c.Ready(ctx, away)
	gone(away)

	c.Transfer(ctx, away)
	pausePrinter(ctx, c, "later", false)
	if states := c.Settle(ctx, c.Acknowledged()); len(states) == 0 {
		t.Error("no document was still needed")
	}
	report := harness.Check(map[string][]harness.Sheet{"later": c.Papers()["later"]}, c.Acknowledged())
	if violations := report.Violations(); len(violations) > 0 {
		t.Errorf("the documents that were still needed: %v", violations)
	}
}

const secret = "the diagnosis of a patient\n"

func submitSecret(ctx context.Context, c *harness.Cluster, printer string, size int) (job uint64) {
	c.T.Helper()
	d := harness.Label(printer, 0, 0)
	d.Data = harness.InMemory([]byte(strings.Repeat(secret, size/len(secret))))
	if _, err := d.Send(ctx, c.Client); err != nil {
		c.T.Fatal(err)
	}
	return d.Job
}

// search reports whether a file of a member holds the secret, or may have while it was renamed, and the size of its log.
func search(m *harness.Member) (found bool, logBytes int) {
	err := filepath.WalkDir(m.Dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || found {
			return err
		}
		content, err := os.ReadFile(path)
		found = bytes.Contains(content, []byte(secret))
		if strings.HasPrefix(filepath.Base(filepath.Dir(path)), "log-") {
			logBytes += len(content)
		}
		return err
	})
	return found || err != nil, logBytes
}
