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
		if err := errors.Join(cli.PrintOne(a, job, nil), printJobs(a, job)); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(out.String(), job.Name); n != 2 {
			t.Errorf("--output %s shows the name %d times, want 2: %s", format, n, &out)
		}
	}
}

func TestListsNameTheDoubtOfAnEndedJob(t *testing.T) {
	for _, c := range []struct {
		state string
		out   uint32
		want  string
	}{
		{"canceled", 0, "labels 1 to 6 of 18 may have come out"},
		{"aborted", 0, "labels 1 to 6 of 18 may have come out"},
		{"canceled", 12, "labels 1 to 6 of 18 may be missing or printed twice"},
		{"completed", 18, "labels 1 to 6 of 18 may be missing or printed twice"},
	} {
		var out bytes.Buffer
		a := &cli.App{Stdout: &out, Flags: cli.GlobalFlags{Output: "table"}}
		job := api.Job{State: c.state, Progress: &api.Progress{Unit: "label", Out: c.out, Total: 18}, InDoubt: &api.Doubt{AtMost: 6}}
		if err := errors.Join(PrintBriefly(a, []api.Job{job}), printJobs(a, job)); err != nil {
			t.Fatal(err)
		}
		if strings.Count(out.String(), c.want) != 2 {
			t.Errorf("both tables must say %q:\n%s", c.want, &out)
		}
	}
}

func TestHeldJobShowsEarlierDoubts(t *testing.T) {
	var out bytes.Buffer
	waitFacts(&out, &api.Job{
		State: "held", Reason: "in-doubt", Waits: "in doubt, label 7 of 16", Progress: &api.Progress{Unit: "label", Out: 6, Total: 16},
		InDoubt: &api.Doubt{AtLeast: 6, AtMost: 7, Earlier: &[]api.Range{{First: 2, Last: 2}, {First: 5, Last: 5}}},
	})
	for _, want := range []string{"label 7 of 16", "labels 2, 5 may be"} {
		if strings.Count(out.String(), want) != 1 {
			t.Errorf("want %q once in:\n%s", want, &out)
		}
	}
}

func TestEarlierDoubtsAreNamed(t *testing.T) {
	for _, earlier := range []*[]api.Range{nil, {{First: 2, Last: 5}, {First: 9, Last: 9}}} {
		for _, state := range []string{"completed", "canceled"} {
			job := &api.Job{
				State: state, Progress: &api.Progress{Unit: "label", Out: 20, Total: 20}, InDoubt: &api.Doubt{AtLeast: 11, AtMost: 20, Earlier: earlier},
			}
			for _, text := range []string{Doubt(job), whyAndWarnings(job)} {
				if !strings.Contains(text, "labels 12 to 20") || strings.Contains(text, "labels 2 to 5, 9 may be") != (earlier != nil) {
					t.Errorf("%s after %v: %q", state, earlier, text)
				}
			}
		}
	}
}

func TestOnlyACompletedJobIsSimplyConfirmed(t *testing.T) {
	part := &api.Progress{Unit: "label", Out: 5, Total: 20}
	for _, c := range []struct {
		job  api.Job
		want string
	}{
		{api.Job{State: "held", Progress: part, InDoubt: new(api.Doubt)}, "5 of 20 confirmed"},
		{api.Job{State: "canceled", Progress: part}, "5 of 20 confirmed"},
		{api.Job{State: "canceled", FromLog: true}, "partly confirmed"},
		{api.Job{State: "completed", Progress: &api.Progress{Unit: "label", Out: 20, Total: 20}}, "confirmed"},
	} {
		c.job.Output = "confirmed"
		var table, csv, json bytes.Buffer
		err := errors.Join(
			printJobs(&cli.App{Stdout: &table, Flags: cli.GlobalFlags{Output: "table"}}, c.job),
			printJobs(&cli.App{Stdout: &json, Flags: cli.GlobalFlags{Output: "ndjson"}}, c.job),
			writeCSV(&csv, []api.Job{c.job}),
		)
		if err != nil {
			t.Fatal(err)
		}
		if got := outputFact(&c.job); got != c.want+" by the printer" {
			t.Errorf("job show says %q of a %s job, want %q", got, c.job.State, c.want)
		}
		for text, want := range map[string]string{table.String(): "  " + c.want, csv.String(): "," + c.want, json.String(): `"output":"confirmed"`} {
			if !strings.Contains(text, want) {
				t.Errorf("a %s job lacks %q:\n%s", c.job.State, want, text)
			}
		}
	}
}
