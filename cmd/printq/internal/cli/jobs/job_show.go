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
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

func newJobShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "show ID", Short: "Show a job, and what to do if it is stuck", Example: "  printq job show 17\n  printq job show 17 -o json", Args: cobra.ExactArgs(1),
		RunE: onJob(a, func(ctx context.Context, c *client.Client, id uint64) error {
			job := new(api.Job)
			if err := c.Get(ctx, client.JobPath(id), withHistory(), job); err != nil {
				return err
			}
			return cli.PrintOne(a, job, func(w io.Writer) {
				jobFacts(w, job, whereabouts(ctx, c, job))
				questionFacts(ctx, c, w, job)
			})
		}),
	}
}

// withHistory returns the query that also finds a job past its retention.
func withHistory() url.Values { return url.Values{"history": {"true"}} }

func jobFacts(w io.Writer, j *api.Job, at places) {
	cli.Fact(w, "job", j.ID)
	cli.Fact(w, "printer", j.Printer)
	cli.Fact(w, "comes out at", j.PrintsAt)
	cli.Fact(w, "state", j.State)
	waitFacts(w, j)
	for _, warning := range j.Warnings {
		cli.Fact(w, "warning", warning.Message)
		cli.Fact(w, "its code", warning.Code) // by which the manual lists it
	}
	if len(j.Inside) > 0 {
		cli.Fact(w, "inside", inside(j))
	}
	cli.Fact(w, "name", j.Name)
	cli.Fact(w, "key", j.Key)
	cli.Fact(w, "user", userFact(j))
	cli.Fact(w, "owner", j.Owner)
	cli.Fact(w, "owner name", j.OwnerName)
	cli.Fact(w, "sent from", at.sender)
	cli.Fact(w, "document", fmt.Sprintf("%s, %d bytes", cli.OrDash(j.Format), j.Bytes))
	if j.Pages > 0 {
		cli.Fact(w, "pages", pagesOf(j))
	}
	cli.Fact(w, "copies", copiesOf(j))
	cli.Fact(w, "printed", recorded(j, printed(j)))
	cli.Fact(w, "output", outputFact(j))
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
		cli.Fact(w, "reprinted by", at.by)
	}
	cli.Fact(w, "original key", j.OfKey)
	cli.Fact(w, "submitted", j.Submitted.Time.Format(time.RFC3339))
	if !j.Ended.IsZero() {
		cli.Fact(w, "ended", j.Ended.Format(time.RFC3339))
	}
	for _, reprint := range at.reprints {
		cli.Fact(w, "reprint", reprint)
	}
	if j.FromLog {
		cli.Fact(w, "known from", fmt.Sprintf("the audit log; printq job events %d says what came out", j.ID))
	}
	attemptFacts(w, j, at)
}

// waitFacts says why a job does not print, what to do first, and what else is possible.
func waitFacts(w io.Writer, j *api.Job) {
	cause, alternative := splitAtStep(why(j), j.NextStep)
	cli.Fact(w, "why", cause)
	cli.Fact(w, "next step", j.NextStep)
	cli.Fact(w, "or", alternative)
	if j.InDoubt != nil && (j.Reason != "in-doubt" || j.Waits == "") {
		cli.Fact(w, "in doubt", Doubt(j))
	} else if j.InDoubt != nil { // the cause has named the last doubt
		cli.Fact(w, "in doubt", strings.TrimPrefix(earlierDoubts(j), "; "))
	}
	if j.Reserved != 0 && j.State == "held" {
		cli.Fact(w, "meanwhile", fmt.Sprintf("other jobs wait for this one: printq job step-aside %d lets them go first", j.ID))
	}
}

// splitAtStep returns what a sentence says before and after its next step. Without a step, all of it is the cause.
func splitAtStep(sentence, step string) (cause, alternative string) {
	before, after, found := strings.Cut(sentence, step)
	if step == "" || !found {
		return sentence, ""
	}
	cause = strings.TrimRight(before, ":; ")
	if strings.HasPrefix(after, " (") { // the keyword of a device's reason
		keyword, rest, _ := strings.Cut(after, ")")
		cause, after = cause+keyword+")", rest
	}
	return cause, strings.TrimPrefix(strings.TrimLeft(after, ",; "), "or ")
}

// attemptFacts names the device that got the job. After several attempts or a move, it says where each attempt printed what.
func attemptFacts(w io.Writer, j *api.Job, at places) {
	g, verb := progressOf(j), "printed"
	if j.Output == "sent" {
		verb = "sent"
	}
	for i, a := range j.Attempts {
		p := cmp.Or(at.parts[a.Number], &part{from: piecesOut(j, a.From, nil), to: piecesOut(j, a.Printed, nil)})
		if len(j.Attempts) == 1 && (p.printer == "" || p.printer == cmp.Or(j.PrintsAt, j.Printer)) {
			cli.Fact(w, "device", at.device(a.Device))
			return
		}
		text := strings.TrimSuffix(fmt.Sprintf("%d at %s", i+1, p.printer), " at ") + " on device " + at.device(a.Device)
		switch {
		case p.to == p.from+1:
			text += fmt.Sprintf(": %s %d %s", g.Unit, p.to, verb)
		case p.to > p.from:
			text += fmt.Sprintf(": %s %d to %d %s", g.Units(), p.from+1, p.to, verb)
		}
		cli.Fact(w, "attempt", text+", "+cmp.Or(a.Outcome, "not finished"))
	}
}

func outputFact(j *api.Job) string {
	switch {
	case j.Output == "confirmed":
		return outputCell(j) + " by the printer"
	case j.Output == "sent" && j.State == "canceled":
		return "only sent: what the printer had received before the cancel may still come out"
	case j.Output == "sent":
		return "only sent: the printer has not confirmed every page"
	}
	return j.Output
}

// inside names the jobs that have printed in the middle of a job.
func inside(j *api.Job) string {
	text := "pages of " + jobNames(j.Inside)
	if j.MoreInside {
		text += ", and more"
	}
	if openDoubt(j) != 0 && j.Reserved != 0 { // those jobs were in the printer with it, and may be in doubt, too
		return "perhaps " + text
	}
	return text
}

// printed says how much of a job is out, over all copies.
func printed(j *api.Job) string {
	printed, all, what := progress(j)
	if n := progressOf(j).Uncertain; n > 0 {
		what += fmt.Sprintf(", of which %d were skipped in doubt and may be missing", n)
	}
	if n := progressOf(j).LeftOut; n > 0 {
		what += fmt.Sprintf("; another %d left out", n)
	}
	return fmt.Sprintf("%d of %d %s", printed, all, what)
}

// Doubt names the paper of which nobody knows whether it came out, and what to do about it.
func Doubt(j *api.Job) string {
	if j.Reason == "in-doubt" && j.Waits != "" {
		return strings.TrimPrefix(j.Waits, "in doubt, ")
	}
	text := progressOf(j).InDoubt()
	if j.InDoubt.Why != "" {
		text += " (" + j.InDoubt.Why + ")"
	}
	if j.State == "canceled" {
		return text + " may or may not have come out" + earlierDoubts(j)
	}
	return text + " may be missing or printed twice" + earlierDoubts(j)
}

// earlierDoubts returns a clause about the doubts before j.InDoubt, if there were any.
func earlierDoubts(j *api.Job) string {
	if j.InDoubt.Earlier == nil {
		return ""
	}
	g := progressOf(j)
	for _, r := range *j.InDoubt.Earlier {
		g.Earlier = append(g.Earlier, queue.Range(r))
	}
	return "; from earlier attempts, " + g.InDoubtEarlier() + " may be missing or printed twice"
}

func newJobEventsCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "events ID", Short: "Show a job's history from the audit log",
		Long: `Show a job's lines in the audit log, including who downloaded or reprinted its document. The history
is available for as long as the audit log keeps those lines.`,
		Example: "  printq job events 17", Args: cobra.ExactArgs(1),
		RunE: onJob(a, func(ctx context.Context, c *client.Client, id uint64) error {
			resp, err := c.Do(ctx, &client.Request{Method: http.MethodGet, Path: client.JobPath(id) + "/events", Query: withHistory()})
			if err != nil {
				return err
			}
			defer resp.Body.Close()
			_, err = io.Copy(a.JSONOut(), resp.Body)
			return err
		}),
	}
}
