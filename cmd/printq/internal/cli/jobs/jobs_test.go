package jobs

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
)

// Every format of JSON shows a text as people wrote it.
func TestJSONText(t *testing.T) {
	for _, format := range []string{"json", "ndjson"} {
		var out bytes.Buffer
		a := &cli.App{Stdout: &out, Flags: cli.GlobalFlags{Output: format}}
		job := api.Job{Name: "<a & b>"}
		if err := errors.Join(cli.PrintOne(a, job, nil), PrintJobs(a, job)); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(out.String(), job.Name); n != 2 {
			t.Errorf("--output %s shows the name %d times, want 2: %s", format, n, &out)
		}
	}
}
