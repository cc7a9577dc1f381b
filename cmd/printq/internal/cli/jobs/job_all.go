package jobs

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

// A selector has the flags that describe jobs instead of naming them.
type selector struct {
	api.Selector
	whose whose
}

// register adds the flags. verb is the action.
func (s *selector) register(c *cobra.Command, verb string) {
	p := c.Flags()
	p.BoolVar(&s.All, "all", false, verb+" all jobs of --printer")
	p.StringVar(&s.Under, "under", "", verb+" the jobs whose keys are `KEY` or begin with KEY/")
	p.StringVar(&s.Starting, "starting", "", "with --all or --under: leave out the jobs that were submitted before `JOB`, which is an ID or a key")
	p.StringVarP(&s.Printer, "printer", "p", "", "with --all or --under: only jobs of `PRINTER`")
	s.whose.register(c, "--all or --under")
}

func (s *selector) describes() bool { return s.All || s.Under != "" }

// parse checks the flags, and returns the jobs that args name. restored says that the command has --restored.
func (s *selector) parse(c *cobra.Command, args []string, restored bool) (ids []uint64, err error) {
	for _, name := range []string{"under", "starting"} {
		if flag := c.Flags().Lookup(name); flag.Changed && flag.Value.String() == "" { // a script with an unset variable must not get more jobs
			return nil, cli.Usage("--%s is empty", name)
		}
	}
	switch many := s.describes() || restored; {
	case restored && len(args) > 0:
		return nil, cli.Usage("give either --restored or the ids of jobs")
	case many && len(args) > 0:
		return nil, cli.Usage("give either --all or --under, or the ids of jobs")
	case s.All && s.Printer == "":
		return nil, cli.Usage("--all needs --printer: name the printer whose jobs are meant")
	case !many && s.Printer != "":
		return nil, cli.Usage("--printer needs --all, which means all its jobs, or --under")
	case !s.describes() && s.Starting != "":
		return nil, cli.Usage("--starting needs --all or --under")
	case !many && len(args) == 0:
		return nil, cli.Usage("name the jobs: give their ids, --under KEY, or --all with --printer")
	}
	ids = make([]uint64, len(args))
	for i, arg := range args {
		if ids[i], err = parseJobID(arg); err != nil {
			return nil, err
		}
	}
	return ids, s.whose.parse(c, s.describes() || restored)
}

// actOnNamed carries out an action on some jobs, and reports those that are refused.
func actOnNamed(ctx context.Context, a *cli.App, c *client.Client, verb, key string, body api.Action, ids []uint64) (done []api.Job, failed error) {
	one := body
	one.Printer, one.To = body.To, "" // that is its name in the request for one job
	actOnOne := func(id uint64) (job api.Job, err error) {
		err = c.Call(ctx, &client.Request{Method: http.MethodPost, Path: client.JobPath(id) + "/" + verb, Key: key, Repeatable: true}, one, &job)
		return job, err
	}
	if len(ids) == 1 {
		return cli.ForEach(a, ids, actOnOne)
	}
	for body.Jobs = range slices.Chunk(ids, queue.MaxTogether) {
		results, err := c.Act(ctx, verb, key, body)
		if unknownRequest(err) && verb != "reprint" && done == nil {
			return cli.ForEach(a, ids, actOnOne)
		} else if err != nil {
			return done, err
		}
		for _, r := range results {
			if r.Problem == nil {
				done = append(done, *r.Job)
				continue
			}
			fmt.Fprintln(a.Stderr, "printq: "+cli.Printable(cli.OneLine(r.Problem)))
			failed = &cli.SilentError{Err: r.Problem}
		}
	}
	return done, failed
}

// act carries out an action on the jobs that the flags describe, prints them, and sums up the results.
func (s *selector) act(ctx context.Context, a *cli.App, c *client.Client, verb, key string, body api.Action) error {
	p, err := s.check(ctx, a, c, verb, body.To)
	if err != nil {
		return err
	}
	body.Selector = s.Selector
	if body.User = s.whose.user; verb == "cancel" && s.Under == "" && s.Starting == "" {
		body.Unstored = &api.Unstored{User: body.User} // raw jobs that wait for disk space, which no list shows
	}
	results, err := c.Act(ctx, verb, key, body)
	if body.Unstored != nil && unknownRequest(err) {
		results, err = s.cancelListed(ctx, a, c, key, body)
	}
	if err != nil {
		return err
	}
	sum := summary{verb: verb, startsOver: body.StartOver}
	for _, r := range results {
		sum.add(r)
	}
	printed := printJobs(a, sum.jobs...)
	for _, o := range sum.outcomes {
		fmt.Fprintf(a.Stderr, "printq: %s (%s): %s\n", cli.Counted(len(o.jobs), "job"), cli.FirstNames(o.jobs, mostNamed), cli.Printable(o.text))
	}
	if others := slices.Concat(p.Aliases, p.RedirectedFrom); len(others) > 0 {
		fmt.Fprintf(a.Stderr, "printq: jobs that were sent to %s also print there, and are left alone\n", cli.Printable(cli.FirstNames(others, mostNamed)))
	}
	fmt.Fprintf(a.Stderr, "%d of %s %s.\n", sum.done, cli.Counted(len(results), "job"), doneAs[verb])
	if len(results) == 0 && s.Under != "" { // probably a mistyped key
		return &api.Problem{Status: http.StatusNotFound, Detail: fmt.Sprintf("no job under the key %q can be %s: printq jobs --under shows their states", s.Under, doneAs[verb])}
	}
	return cmp.Or(printed, sum.failed)
}

// check returns the printer whose jobs are meant, which is zero if there is none. It refuses flags that are probably a mistake.
func (s *selector) check(ctx context.Context, a *cli.App, c *client.Client, verb, to string) (p api.Printer, err error) {
	q := url.Values{}
	if s.Printer != "" {
		if err := c.Get(ctx, client.PrinterPath(s.Printer), nil, &p); err != nil {
			return p, err
		}
		q.Set("printer", p.Name)
	}
	if verb == "move" && strings.EqualFold(to, p.Name) {
		return p, cli.Usage("the jobs are at %s already", p.Name)
	}
	if s.Under != "" {
		q.Set("under", s.Under)
	}
	if verb != "reprint" {
		q.Set("state", "pending,held,processing,stopped")
	}
	if s.whose != (whose{everybody: s.whose.everybody}) {
		_, err = s.whose.list(ctx, a, c, q)
	}
	return p, err
}

// mostNamed is how many jobs or printers one message names.
const mostNamed = 10

var doneAs = map[string]string{"cancel": "canceled", "hold": "held", "release": "released", "move": "moved", "reprint": "reprinted"}

// A summary collects the results of an action.
type summary struct {
	verb       string
	startsOver bool

	jobs     []api.Job
	done     int
	outcomes []*outcome // in the order in which they first occurred
	failed   error      // decides the exit code
}

// An outcome is something that people have to know of some jobs.
type outcome struct {
	kind, text string
	jobs       []string
}

func (s *summary) add(r api.BatchItem) {
	if p := r.Problem; p != nil {
		s.note(r.ID, p.Type+p.Code, s.explain(p))
		s.failed = &cli.SilentError{Err: p}
		return
	}
	j := cmp.Or(r.Job, new(api.Job))
	if r.Job != nil {
		s.jobs = append(s.jobs, *j)
	}
	if j.Stopping == "" || s.verb == "release" { // which takes effect when the hold does
		s.done++
	} else {
		s.note(r.ID, "stopping", "not "+doneAs[s.verb]+" until the printer has said what came out; if it is gone, add --force")
	}
	if j.Stopping == "cancel" {
		s.note(r.ID, "late", "the cancel may be too late for pages that the printer already has")
	} else if j.Stopping == "" && j.InDoubt != nil && s.verb == "cancel" {
		s.note(r.ID, "doubt", "pages are in doubt: look at the paper; if the printer has stopped with pages in its memory, switch it off and on before you refill it")
	} else if j.Stopping == "" && j.InDoubt != nil {
		s.note(r.ID, "doubt", "pages are in doubt: printq job show has the question")
	}
}

func (s *summary) explain(p *api.Problem) string {
	switch {
	case p.Code == "stays-in-doubt":
		return "not moved, because pages are in doubt: answer with printq job resolve, or name the job"
	case p.Code == "stays-begun" && s.startsOver: // --start-over excludes --rest
		return "not moved, because printing has begun: to move it anyway, name the job, or add --force"
	case p.Code == "stays-begun":
		return "not moved, because printing has begun: to move it anyway, name the job, or add --force --rest"
	case p.Code == "stays-held":
		return "not released, because printq itself has held it: see printq job show, and name the job to release it"
	}
	return "not " + doneAs[s.verb] + ": " + cli.OneLine(p)
}

// note adds a job to an outcome. The text is that of the first job.
func (s *summary) note(job uint64, kind, text string) {
	i := slices.IndexFunc(s.outcomes, func(o *outcome) bool { return o.kind == kind })
	if i < 0 {
		i, s.outcomes = len(s.outcomes), append(s.outcomes, &outcome{kind: kind, text: text})
	}
	s.outcomes[i].jobs = append(s.outcomes[i].jobs, fmt.Sprint(job))
}
