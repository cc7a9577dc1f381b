package compat

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/field"
	"printq/integration/internal/harness"
	"printq/queue"
)

// testNumbering prints documents that today's rules count differently. Jobs from before the cluster version is raised must give
// the pages that the release gives, whoever accepts them, begins them and finishes them.
func testNumbering(t *testing.T, old build) {
	ctx := harness.Within(t, 2*time.Minute)
	c := old.startCluster(ctx, t)
	released, upgraded := c.Members[0], c.Members[1]
	upgrade := func(m *harness.Member) {
		c.Kill(m)
		m.Program = harness.Program()
		c.Start(m)
		c.Ready(ctx, m)
	}
	upgrade(upgraded)
	upgrade(c.Members[2])
	c.Transfer(ctx, released)
	c.Printer(ctx, "quick", "")
	c.Printer(ctx, "slow", "?delay=1s")

	submit := func(m *harness.Member, printer, input, key string, hold bool) (job api.Job) {
		_, body, err := m.Do(ctx, &harness.Request{
			Method: http.MethodPost, Path: harness.JobsPath(printer), Key: key + input, Body: harness.InMemory(field.Input(t, input)),
			Query: url.Values{"hold": {fmt.Sprint(hold)}},
		})
		check(t, cmp.Or(err, json.Unmarshal(body, &job)))
		return job
	}
	pages := func(job api.Job) (sums []string) {
		_, err := c.WaitJob(ctx, job.ID, harness.Ended)
		check(t, err)
		sheets, err := harness.ReadLedger(c.Trays[slices.Index([]string{"quick", "slow"}, job.Printer)])
		check(t, err)
		for _, s := range sheets {
			if s.Job == job.ID {
				sum, err := s.Data.SHA256()
				check(t, err)
				sums = append(sums, sum)
			}
		}
		return sums
	}
	inputs := []string{"labels/template.zpl", "labels/designer-dle.zpl", "office/dos-eof.txt"}
	want, held := map[string][]string{}, map[string]api.Job{}
	compare := func(what, input string, job api.Job) {
		if got := pages(job); !slices.Equal(got, want[input]) {
			t.Errorf("%s, %s: %d pages differ from the release's %d", input, what, len(got), len(want[input]))
		}
	}
	for _, input := range inputs {
		want[input], held[input] = pages(submit(released, "quick", input, "old", false)), submit(released, "quick", input, "held", true)
		compare("accepted by a new member", input, submit(upgraded, "quick", input, "mixed", false))
	}
	half := submit(released, "slow", inputs[0], "half", false)
	_, err := c.Out(ctx, half.ID, 2)
	check(t, err)

	upgrade(released)
	harness.Until(ctx, t, "the cluster version is raised", func() bool {
		s := upgraded.Status(ctx)
		return s != nil && s.Version == queue.Version
	})
	compare("half printed", inputs[0], half)
	for _, input := range inputs {
		if again := submit(upgraded, "quick", input, "held", true); again.ID != held[input].ID {
			t.Errorf("%s: a repeated request got job %d, want %d", input, again.ID, held[input].ID)
		}
		c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/release", held[input].ID))
		compare("held during the upgrade", input, held[input])
		if got := pages(submit(upgraded, "quick", input, "new", false)); len(got) == len(want[input]) {
			t.Errorf("%s: a new job has the old count, %d", input, len(got))
		}
	}
	c.CompareLogs(ctx)
}
