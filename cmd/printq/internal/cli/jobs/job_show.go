package jobs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	format "printq/printer/document"
)

func newJobShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "show ID", Short: "Show a job", Example: "  printq job show 17 -o json", Args: cobra.ExactArgs(1),
		RunE: onJob(a, func(ctx context.Context, c *client.Client, id uint64) error {
			job := new(api.Job)
			if err := getWithHistory(func(q url.Values) error { return c.Get(ctx, client.JobPath(id), q, job) }); err != nil {
				return err
			}
			return cli.PrintOne(a, job, func(w io.Writer) { jobFacts(w, job) })
		}),
	}
}

// getWithHistory asks for a job that may be past its retention. A server that is too old for that is asked again without it.
func getWithHistory(get func(url.Values) error) error {
	err := get(url.Values{"history": {"true"}})
	if tooOld(err) {
		return get(nil)
	}
	return err
}

func jobFacts(w io.Writer, j *api.Job) {
	cli.Fact(w, "job", j.ID)
	cli.Fact(w, "printer", j.Printer)
	cli.Fact(w, "comes out at", j.PrintsAt)
	cli.Fact(w, "state", j.State)
	cli.Fact(w, "why", why(j))
	cli.Fact(w, "needs a person", j.NeedsPerson)
	for _, warning := range j.Warnings {
		cli.Fact(w, "warning", warning.Message)
	}
	if j.InDoubt != nil {
		cli.Fact(w, "in doubt", Doubt(j))
	}
	if j.Reserved != 0 && j.State == "held" {
		cli.Fact(w, "reserved", fmt.Sprintf("device %d prints no other job meanwhile: printq job step-aside %d lets them go first", j.Reserved, j.ID))
	}
	if len(j.Inside) > 0 {
		cli.Fact(w, "inside", inside(j))
	}
	cli.Fact(w, "name", j.Name)
	cli.Fact(w, "user", userFact(j))
	cli.Fact(w, "owner", j.Owner)
	cli.Fact(w, "owner name", j.OwnerName)
	content := fmt.Sprintf("%s, %d bytes", cli.OrDash(j.Format), j.Bytes)
	if j.SHA256 != "" {
		content += ", sha256 " + j.SHA256
	}
	cli.Fact(w, "document", content)
	if j.Pages > 0 {
		cli.Fact(w, "pages", j.Pages)
	}
	cli.Fact(w, "copies", j.Copies)
	cli.Fact(w, "printed", recorded(j, printed(j)))
	cli.Fact(w, "output", outputFact(j.Output))
	for _, name := range slices.Sorted(maps.Keys(j.Options)) {
		cli.Fact(w, "option", name+"="+j.Options[name])
	}
	cli.Fact(w, "priority", j.Priority)
	cli.Fact(w, "parts", jobNames(j.Parts))
	if j.PartOf != 0 {
		cli.Fact(w, "part of", fmt.Sprintf("job %d", j.PartOf))
	}
	if j.Of != 0 {
		cli.Fact(w, "reprint of", fmt.Sprintf("job %d", j.Of))
	}
	if j.FromLog {
		cli.Fact(w, "submitted", j.Submitted.Time.Format(time.RFC3339))
		cli.Fact(w, "ended", j.Ended.Format(time.RFC3339))
		cli.Fact(w, "known from", fmt.Sprintf("the log; printq job events %d says what came out", j.ID))
		return
	}
	cli.Fact(w, "submitted", fmt.Sprintf("%s (log index %d, term %d)", j.Submitted.Time.Format(time.RFC3339), j.Submitted.Index, j.Submitted.Term))
	for _, at := range j.Attempts {
		text := fmt.Sprintf("%d on device %d: %d printed", at.Number, at.Device, at.Printed)
		if at.From > 0 {
			text += fmt.Sprintf(", the first %d earlier", at.From)
		}
		cli.Fact(w, "attempt", text+", "+cmp.Or(at.Outcome, "not finished"))
	}
}

func outputFact(output string) string {
	switch output {
	case "confirmed":
		return "confirmed by the printer"
	case "sent":
		return "only sent: the printer has not confirmed every page"
	}
	return output
}

// inside names the jobs that have printed in the middle of a job.
func inside(j *api.Job) string {
	if j.MoreInside {
		return "pages of " + jobNames(j.Inside) + ", and more"
	}
	return "pages of " + jobNames(j.Inside)
}

// printed says how much of a job is out, over all copies.
func printed(j *api.Job) string {
	printed, all, what := progress(j)
	return fmt.Sprintf("%d of %d %s", printed, all, what)
}

// inSheets reports whether a job's units are sheets whose numbers are not those of its pages.
func inSheets(j *api.Job) bool {
	return j.Reordered || j.PerSheet > 1 || j.PerSheet == 1 && j.Units != j.Pages
}

// answerUnit says what the answer to a doubt counts.
func answerUnit(j *api.Job) string {
	what := "pages"
	switch {
	case inSheets(j):
		what = "sheets"
	case inLabelFormats(j):
		what = "label formats"
	case j.PerSheet == 0 && j.Units == 1 && j.Pages != 1:
		return "whole copies"
	}
	if j.Copies > 1 {
		what += " over all copies"
	}
	return what
}

// Doubt names the pages of which nobody knows whether they came out, and what to do about them.
func Doubt(j *api.Job) string {
	d := j.InDoubt
	unit := "page"
	if inLabelFormats(j) {
		unit = "label format"
	}
	text := fmt.Sprintf("copy %d, %s %d", d.Copy, unit, d.From)
	if d.To != d.From {
		text = fmt.Sprintf("copy %d, %ss %d to %d", d.Copy, unit, d.From, d.To)
	}
	if j.Units == 1 {
		text = fmt.Sprintf("copy %d", d.Copy)
	}
	if d.Last > (d.Copy-1)*j.Units+d.To {
		text += " and everything after it"
	}
	if first := (d.Copy-1)*j.Units + d.From; inSheets(j) {
		if text = fmt.Sprintf("sheet %d", first); d.Last > first {
			text = fmt.Sprintf("sheets %d to %d", first, d.Last)
		}
	}
	if d.Why != "" {
		text += " (" + d.Why + ")"
	}
	if j.State == "held" {
		text += fmt.Sprintf(" may or may not be printed: check the paper, then run printq job resolve %d", j.ID)
		if id := openDoubt(j); id != 0 {
			text += fmt.Sprintf(" --doubt %d", id)
		}
		text += fmt.Sprintf(" --printed N, where N counts %s (at least %d are out)", answerUnit(j), j.Printed)
		if inLabelFormats(j) || j.Format == format.ZPL && j.PerSheet == 0 && j.Units == 1 && j.Pages > 1 {
			text += fmt.Sprintf(". N does not count labels, of which a copy has %d. A format that is partly out prints all its labels again "+
				"if N leaves it out, and none of the missing ones if N includes it", j.Pages)
		}
		return text
	}
	if j.State == "canceled" {
		return text + " may or may not have come out"
	}
	return text + " may be missing or printed twice"
}

func newJobEventsCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "events ID", Short: "Print the log lines about a job",
		Long: `Print the log lines about a job, including who has read its document and reprinted it. They are found for as long as
the log keeps them.`,
		Example: "  printq job events 17", Args: cobra.ExactArgs(1),
		RunE: onJob(a, func(ctx context.Context, c *client.Client, id uint64) error {
			return getWithHistory(func(q url.Values) error {
				resp, err := c.Do(ctx, &client.Request{Method: http.MethodGet, Path: client.JobPath(id) + "/events", Query: q})
				if err != nil {
					return err
				}
				defer resp.Body.Close()
				_, err = io.Copy(a.JSONOut(), resp.Body)
				return err
			})
		}),
	}
}
