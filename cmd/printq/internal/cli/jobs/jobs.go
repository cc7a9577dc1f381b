package jobs

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/node/audit"
	"printq/queue"
)

// jobColumns are the first columns of every table of jobs. Scripts rely on their order.
var jobColumns = []cli.Column[api.Job]{
	{Name: "ID", Value: func(j *api.Job) any { return j.ID }},
	{Name: "PRINTER", Value: func(j *api.Job) any { return j.Printer }},
	{Name: "STATE", Value: func(j *api.Job) any { return j.State }},
	{Name: "PRINTED", Value: func(j *api.Job) any {
		printed, all, _ := progress(j)
		return recorded(j, fmt.Sprintf("%d/%d", printed, all))
	}},
	{Name: "COPIES", Value: func(j *api.Job) any { return copiesOf(j) }},
	{Name: "PRIORITY", Value: func(j *api.Job) any { return j.Priority }},
	{Name: "USER", Value: func(j *api.Job) any { return senderCell(j) }},
	{Name: "NAME", Value: func(j *api.Job) any { return j.Name }},
	{Name: "WHY", Value: func(j *api.Job) any { return whyAndWarnings(j) }},
}

// searchColumns follow them in printq jobs. The time has no space, since scripts split the table there.
var searchColumns = []cli.Column[api.Job]{
	{Name: "SUBMITTED", Value: func(j *api.Job) any { return localTime(j.Submitted.Time, "2006-01-02T15:04") }},
	{Name: "KEY", Value: func(j *api.Job) any { return cmp.Or(j.OfKey, j.Key) }},
}

// orderColumns come after all others in a search by key, which asks what became of an order.
var orderColumns = []cli.Column[api.Job]{
	{Name: "AT", Value: func(j *api.Job) any { return cmp.Or(j.PrintsAt, j.Printer) }},
	{Name: "ENDED", Value: func(j *api.Job) any { return localTime(j.Ended, "2006-01-02T15:04") }},
	{Name: "REPRINT-OF", Value: ofCell},
}

func ofCell(j *api.Job) any {
	if j.Of == 0 {
		return ""
	}
	return j.Of
}

// lastColumns end every table of jobs. A new column goes at the end of these.
var lastColumns = []cli.Column[api.Job]{
	{Name: "OUTPUT", Value: func(j *api.Job) any { return outputCell(j) }},
}

// outputCell returns the job's output. "confirmed" alone would suggest that all of a held or canceled job has printed.
func outputCell(j *api.Job) string {
	switch {
	case j.Output != "confirmed", j.State == "completed":
		return j.Output
	case j.FromLog: // it has no counts
		return "partly confirmed"
	}
	printed, all, _ := progress(j)
	return fmt.Sprintf("%d of %d confirmed", printed, all)
}

// recorded returns a value that only the record of a job has, or nothing for a job from the log.
func recorded(j *api.Job, value any) any {
	if j.FromLog {
		return ""
	}
	return value
}

func printJobs(a *cli.App, jobs ...api.Job) error {
	return cli.PrintList(a, jobs, slices.Concat(jobColumns, lastColumns))
}

// PrintBriefly is printJobs for a list, in which one long WHY would widen every row. If there are more columns, they replace lastColumns.
func PrintBriefly(a *cli.App, jobs []api.Job, more ...cli.Column[api.Job]) error {
	if more == nil {
		more = lastColumns
	}
	columns := slices.Concat(jobColumns, more)
	at := slices.IndexFunc(columns, func(c cli.Column[api.Job]) bool { return c.Name == "WHY" })
	columns[at].Value = func(j *api.Job) any { return briefWhy(*j) }
	return cli.PrintList(a, jobs, columns)
}

// A list has the whole sentence up to the length maxWhy. Otherwise it has the summary, and the next step up to the length maxStep.
const maxWhy, maxStep = 50, 40

func briefWhy(j api.Job) string {
	if len(j.Waits) > maxWhy && j.WaitSummary != "" {
		j.Waits = j.WaitSummary
		switch {
		case j.NextStep != "" && len(j.NextStep) <= maxStep:
			j.Waits += ": " + j.NextStep
		case len(j.Warnings) == 0 && (len(j.Remedies) > 0 || j.NeedsPerson != ""):
			j.Waits += fmt.Sprint(": printq job show ", j.ID)
		}
	}
	return whyAndWarnings(&j)
}

// units is what a job prints in all copies: pages, or whole documents if their pages cannot be printed one by one.
func units(j *api.Job) uint64 { return uint64(j.Units) * uint64(j.Copies) }

// why says why a job does not print, or why it ended. It is empty if the state says it all.
func why(j *api.Job) string {
	switch {
	case stoppedAs[j.Stopping] != "":
		return strings.TrimSuffix("not "+stoppedAs[j.Stopping]+" yet; "+j.Waits, "; ")
	case j.Waits != "":
		return j.Waits
	case j.State == "processing" || j.State == "completed":
		return ""
	case j.Reason == queue.ReleaseExpired:
		return "nobody released it in time"
	}
	return j.Reason
}

// whyAndWarnings is why, with the doubt that a job has ended in, and a pointer to its warnings, which are too long for a table.
func whyAndWarnings(j *api.Job) string {
	text := why(j)
	if j.InDoubt != nil && api.Ended(j.State) {
		if g := progressOf(j); g.AtMost > g.Out {
			text += "; " + g.InDoubt() + " may have come out"
		} else {
			text += "; " + g.InDoubt() + " may be missing or printed twice"
		}
		text += earlierDoubts(j)
	}
	if len(j.Warnings) > 0 {
		text += fmt.Sprint("; has warnings: printq job show ", j.ID)
	}
	return strings.TrimPrefix(text, "; ")
}

// jobsFlags are the flags of printq jobs.
type jobsFlags struct {
	printer, site, state string
	user, person, owner  string
	find, words, key     string
	starting, ids        string
	period               PeriodFlags
	history, related     bool
	limit                int
}

func JobsCmd(a *cli.App) *cobra.Command {
	var f jobsFlags
	c := &cobra.Command{
		Use: "jobs [ID...]", Short: "List jobs, newest first, and why they are waiting", SuggestFor: []string{"ls", "lpq", "lpstat", "queue"},
		Long: `List jobs, newest first. Use -o csv for a spreadsheet. Dates and times are in local time.

Finished jobs are listed for their printer's retention period, which is 24 hours by default. To find
older jobs in the audit log, use --since, --until or --history.

  USER      The verified owner. An unverified name from the sender follows in parentheses, as in
            ana(bob?), or just (bob?) if the client did not sign in.
  PRINTED   The number of pages. Counts sheets if a sheet holds several pages, or copies if the
            page count is unknown.
  KEY       The idempotency key, unless printq generated the key. A reprint shows its original's key.
  OUTPUT    "confirmed" if the printer confirmed the pages, or "sent" if the pages were only sent
            and may not have printed. A job that has not completed shows a count, as in "5 of 20 confirmed".

With --key or --under, the list also says where each job came out (AT), when it ended, and which job
it reprints.`,
		Example: `  printq jobs -p office --state pending,held,processing,stopped
  printq jobs --user ada -o ndjson
  printq jobs --key order-1042 --history
  printq jobs --under w7 --starting w7/1042
  printq jobs --since 30d --find 'muller discharge'
  printq jobs --since yesterday --until today -p 'ward4-*' --limit 10000 -o csv`,
		RunE: func(c *cobra.Command, args []string) error {
			for _, name := range []string{"key", "under", "starting"} {
				if flag := c.Flag(name); flag.Changed && flag.Value.String() == "" { // a script with an unset variable must not get all jobs
					return cli.Usage("--%s is empty: give the idempotency key of the submit", name)
				}
			}
			for _, arg := range args {
				if _, err := parseJobID(arg); err != nil {
					return err
				}
			}
			f.ids = strings.Join(args, ",")
			return f.run(c.Context(), a)
		},
	}
	p := c.Flags()
	p.StringVarP(&f.printer, "printer", "p", "", "list only jobs for `PRINTER`, which may be a pattern such as ward4-*")
	p.BoolVar(&f.related, "related", false, "with --printer: include jobs that reach the printer through an alias or a redirect")
	p.StringVar(&f.site, "site", "", "list only jobs of the printers at the site `NAME`")
	p.StringVar(&f.state, "state", "", "list only jobs in one of `STATE,...`: pending, held, processing, stopped, completed, canceled, aborted")
	p.StringVar(&f.user, "user", "", "list only jobs of `USER`, verified or not; takes an exact user name, login or full name")
	p.StringVar(&f.person, "person", "", "like --user, but match everyone called `NAME`, ignoring case and accents")
	p.StringVar(&f.owner, "owner", "", "list only jobs with this verified `OWNER`: a token's name or a person's ID")
	p.StringVar(&f.find, "find", "", "list only jobs with all of these `WORDS` in their id, name, user or owner")
	p.StringVar(&f.words, "words", "", "like --find, but numbers in `WORDS` must match in full, so 42 does not match 1042")
	p.StringVar(&f.key, "key", "", "list only jobs whose idempotency key is `KEY` or begins with KEY and a slash, and their reprints")
	p.StringVar(&f.key, "under", "", "the same as --key `KEY`")
	p.StringVar(&f.starting, "starting", "", "leave out the jobs that were submitted before `JOB`, which is an ID or a key")
	f.period.Register(c, "list only jobs submitted")
	p.BoolVar(&f.history, "history", false, "include older finished jobs from the audit log")
	p.IntVar(&f.limit, "limit", 100, "list at most `N` jobs")
	return c
}

func (f *jobsFlags) run(ctx context.Context, a *cli.App) error {
	csv := a.Flags.TakeCSV()
	c, err := a.Client()
	if err != nil {
		return err
	}
	if f.limit < 1 {
		return cli.Usage("--limit must be at least 1, got %d", f.limit)
	}
	if f.related && f.printer == "" {
		return cli.Usage("--related needs --printer")
	}
	p, err := f.period.Parse()
	if err != nil {
		return err
	}
	q := f.query(p)
	list, err := listJobs(ctx, c, q, f.limit)
	if err != nil {
		return err
	}
	switch {
	case csv:
		err = writeCSV(a.Stdout, list.Jobs)
	case f.key != "":
		err = PrintBriefly(a, list.Jobs, slices.Concat(searchColumns, lastColumns, orderColumns)...)
	default:
		err = PrintBriefly(a, list.Jobs, slices.Concat(searchColumns, lastColumns)...)
	}
	if err != nil {
		return err
	}
	if printers := selectable(ctx, a, c, f.printer); !f.related {
		noteLeftOut(a, printers, f.printer, "; to list those, too, add --related")
	}
	switch {
	case q.Has("cursor"):
		fmt.Fprintf(a.Stderr, "printq: there are more jobs than these %d: raise --limit to list them\n", len(list.Jobs))
	case !q.Has("history"):
		if len(list.Jobs) == 0 && f.user+f.person+f.find+f.words+f.key+f.ids != "" {
			fmt.Fprintln(a.Stderr, "printq: to search older jobs, too, add --since or --history")
		}
	case list.KnownSince.IsZero():
		fmt.Fprintln(a.Stderr, "printq: finished jobs are known only for their printer's retention, until the cluster is upgraded: see printq status")
	case p.Since.Before(list.KnownSince):
		fmt.Fprintf(a.Stderr, "printq: the log knows finished jobs only since %s\n", localTime(list.KnownSince, "2006-01-02 15:04"))
	}
	return nil
}

func (f *jobsFlags) query(p audit.Period) url.Values {
	q := url.Values{}
	for name, value := range map[string]string{
		"printer": f.printer, "site": f.site, "state": f.state, "user": f.user, "person": f.person, "owner": f.owner, "find": f.find, "words": f.words,
		"with_key": f.key, "starting": f.starting, "jobs": f.ids,
	} {
		if value != "" {
			q.Set(name, value)
		}
	}
	p.AddTo(q)
	if f.related {
		q.Set("related", "true")
	}
	if f.history || !p.IsZero() {
		q.Set("history", "true")
	}
	if strings.HasSuffix(f.printer, "*") {
		q.Set("tz", "UTC") // a server that knows no patterns refuses this, instead of finding nothing
	}
	return q
}

// ListJobs reads up to limit jobs, page by page. It leaves a cursor in q if there are more.
func ListJobs(ctx context.Context, c *client.Client, q url.Values, limit int) ([]api.Job, error) {
	list, err := listJobs(ctx, c, q, limit)
	return list.Jobs, err
}

func listJobs(ctx context.Context, c *client.Client, q url.Values, limit int) (all api.Jobs, err error) {
	const pageSize = 1000
	for len(all.Jobs) < limit {
		q.Set("limit", strconv.Itoa(min(limit-len(all.Jobs), pageSize)))
		var page api.Jobs
		if err := c.Get(ctx, "/v1/jobs", q, &page); err != nil {
			return api.Jobs{}, err
		}
		all.Jobs, all.KnownSince = append(all.Jobs, page.Jobs...), page.KnownSince
		if page.Cursor == "" {
			q.Del("cursor")
			break
		}
		q.Set("cursor", page.Cursor)
	}
	return all, nil
}
