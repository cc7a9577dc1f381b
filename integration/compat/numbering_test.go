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
	"printq/integration/testsize"
)

// TestNumbering prints documents that the oldest release counted differently. The jobs that it has stored must give the pages
// that it gives, also if it has begun them.
func TestNumbering(t *testing.T) {
	testsize.NeedLong(t, "it builds the oldest release")
	old := releases[0].build(t)
	ctx := harness.Within(t, 2*time.Minute)
	c := old.startCluster(ctx, t)
	c.Printer(ctx, "quick", "")
	c.Printer(ctx, "slow", "?delay=1s")

	submit := func(printer, input, key string, hold bool) (job api.Job) {
		_, body, err := c.Do(ctx, &harness.Request{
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
		want[input] = pages(submit("quick", input, "old", false))
		held[input] = submit("quick", input, "held", true)
	}
	half := submit("slow", inputs[0], "half", false)
	_, err := c.Out(ctx, half.ID, 2)
	check(t, err)

	upgradeAtOnce(ctx, c)
	compare("half printed", inputs[0], half)
	for _, input := range inputs {
		if again := submit("quick", input, "held", true); again.ID != held[input].ID {
			t.Errorf("%s: a repeated request got job %d, want %d", input, again.ID, held[input].ID)
		}
		c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/release", held[input].ID))
		compare("held during the upgrade", input, held[input])
		if got := pages(submit("quick", input, "new", false)); len(got) == len(want[input]) {
			t.Errorf("%s: a new job has the old count, %d", input, len(got))
		}
	}
	c.CompareLogs(ctx)
}
