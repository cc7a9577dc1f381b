package harness

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"printq/http/api"
	"printq/printer/tray"
)

// Audit ends a test. It checks that all members are up, that every acknowledged job is completed, that the paper is
// what was sent, and that all members have the same, valid log. It returns the lines of the log.
func (c *Cluster) Audit(ctx context.Context) [][]byte {
	c.T.Helper()
	c.Ready(ctx, c.Members...)
	documents := c.Acknowledged()
	states := c.Settle(ctx, documents)
	r := Check(c.Papers(), documents)
	c.T.Log(r)
	wrong := r.Violations()
	for _, d := range documents {
		if states[d.Job] != "completed" {
			wrong = append(wrong, fmt.Sprintf("job %d (%s) is %s", d.Job, d.Name, states[d.Job]))
		}
	}
	const most = 20
	for i, w := range wrong {
		if i == most {
			c.T.Errorf("and %d more", len(wrong)-most)
			break
		}
		c.T.Error(w)
	}
	return c.CompareLogs(ctx)
}

// Settle follows the log until every acknowledged job has ended, and returns their states.
func (c *Cluster) Settle(ctx context.Context, documents []*Document) map[uint64]string {
	c.T.Helper()
	left, states := map[uint64]bool{}, map[uint64]string{}
	for _, d := range documents {
		left[d.Job] = true
	}
	if len(left) == 0 {
		return states
	}
	err := c.ReadLog(ctx, 1, func(l LogLine, _ []byte) error {
		if !api.Ended(l.State) {
			return nil
		}
		states[l.Job] = l.State
		if delete(left, l.Job); len(left) == 0 {
			return ErrEnough
		}
		return nil
	})
	if !errors.Is(err, ErrEnough) {
		some := slices.Sorted(maps.Keys(left))
		c.T.Fatalf("%d of %d acknowledged jobs have not ended: %v\n%s", len(left), len(documents), err, c.Describe(some[:min(3, len(some))]))
	}
	return states
}

// Describe returns what the members report about jobs, for a failed test.
func (c *Cluster) Describe(jobs []uint64) string {
	ctx := context.WithoutCancel(c.T.Context())
	var b strings.Builder
	for _, m := range c.Members {
		v := m.Status(ctx)
		if v == nil {
			fmt.Fprintf(&b, "member %d does not answer\n", m.ID)
			continue
		}
		fmt.Fprintf(&b, "member %d: leader %d, term %d, applied %d, committed %d, seq %d, %q\n", m.ID, v.Leader, v.Term, v.Applied, v.Commit, v.Seq, v.Alarms)
		for _, id := range jobs {
			_, text, err := m.Try(ctx, m.Addr, &Request{Method: http.MethodGet, Path: fmt.Sprintf("/v1/jobs/%d", id), Query: stale})
			fmt.Fprintf(&b, "  %s %v\n", bytes.TrimSpace(text), err)
		}
	}
	return b.String()
}

// Papers returns what came out of each printer: the valid lines of its tray's ledger, and the files that they name.
func (c *Cluster) Papers() map[string][]Sheet {
	c.T.Helper()
	papers := map[string][]Sheet{}
	for _, dir := range c.Trays {
		ledger := c.Ledger(dir)
		printer := printerOf(dir)
		for _, p := range ledger.Pages {
			if err := p.Verify(); err != nil {
				c.T.Errorf("the tray of %s: %v", printer, err)
			}
			papers[printer] = append(papers[printer], Sheet{p.Job, p.Copy, p.Page, InFile(p.Path, p.Bytes)})
		}
	}
	return papers
}

// printerOf returns the name of the printer that has the tray dir.
func printerOf(dir string) string { return strings.TrimPrefix(filepath.Base(dir), "tray-") }

// Ledger reads the ledger of the tray in dir.
func (c *Cluster) Ledger(dir string) *tray.Ledger {
	c.T.Helper()
	ledger, err := tray.Read(dir)
	if err != nil {
		c.T.Fatal(err)
	}
	return ledger
}

// CompareLogs reads the log of every member, up to the newest line that any of them has, and checks that they are the
// same.
func (c *Cluster) CompareLogs(ctx context.Context) (lines [][]byte) {
	c.T.Helper()
	last := uint64(0)
	for _, m := range c.Members {
		if v := m.Status(ctx); v != nil {
			last = max(last, v.Seq)
		}
	}
	for i, m := range c.Members {
		these, err := m.linesUpTo(ctx, last)
		if err != nil {
			c.T.Fatal(err)
		}
		if i == 0 {
			lines = these
			err = verify(lines)
		} else {
			err = compareLines(lines, these)
		}
		if err != nil {
			c.T.Errorf("the log of member %d: %v", m.ID, err)
		}
	}
	if !c.T.Failed() {
		c.T.Logf("log verified on %d members: %d lines, byte for byte the same", len(c.Members), len(lines))
	}
	return lines
}
