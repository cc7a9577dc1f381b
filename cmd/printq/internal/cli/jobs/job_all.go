package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

// A sweep cancels or moves the jobs that a printer has when it begins. All its requests have the same key, so that a failover
// repeats nothing.
type sweep struct {
	*jobAction
	a   *cli.App
	c   *client.Client
	key string

	done     []api.Job
	outcomes []*outcome      // in the order in which they first occurred
	staying  map[uint64]bool // by the first document of a job
	failed   error           // decides the exit code
}

// An outcome is something that people have to know of some jobs.
type outcome struct {
	kind, text string
	jobs       []string
}

// errStays is the failure of a sweep that has left jobs alone. It has the exit code of a conflict.
var errStays = &api.Problem{Status: http.StatusConflict, Detail: "jobs are left"}

func actOnAll(ctx context.Context, a *cli.App, c *client.Client, x *jobAction, key string) error {
	s := &sweep{jobAction: x, a: a, c: c, key: key, staying: map[uint64]bool{}}
	p, jobs, err := s.list(ctx)
	if err != nil {
		return err
	}
	if x.to == "" {
		if err := s.cancelUnstored(ctx, p.Name); err != nil {
			return err
		}
	}
	bar := a.NewBar("jobs", int64(len(jobs)))
	var canceled []api.BatchItem
	for i := 0; i < len(jobs) && err == nil; i++ {
		if i%cancelsAtOnce == 0 {
			canceled, err = s.cancelMany(ctx, p.Name, jobs[i:min(i+cancelsAtOnce, len(jobs))])
		}
		if n := i % cancelsAtOnce; n < len(canceled) && canceled[n].Job != nil {
			s.succeeded(*canceled[n].Job)
		} else if err == nil {
			err = s.take(ctx, &jobs[i])
		}
		if err != nil {
			err = fmt.Errorf("stopped at job %d, with %d more to do; run the command again to go on: %w", jobs[i].ID, len(jobs)-i-1, err)
		}
		bar.Set(int64(i+1), "")
	}
	bar.Done()
	printed := PrintJobs(a, s.done...)
	s.report(p, len(jobs))
	return cmp.Or(err, printed, s.failed)
}

// list returns the printer and its jobs. A move takes the oldest first, which keeps their order. A cancel takes the newest
// first, so that the printer does not begin one job after the other just before it is canceled.
func (s *sweep) list(ctx context.Context) (p *api.Printer, jobs []api.Job, err error) {
	p = new(api.Printer)
	if err := s.c.Get(ctx, client.PrinterPath(s.printer), nil, p); err != nil {
		return nil, nil, err
	}
	if s.to != "" {
		var to api.Printer
		if err := s.c.Get(ctx, client.PrinterPath(s.to), nil, &to); err != nil {
			return nil, nil, err
		}
		s.to = to.Name
		if to.Name == p.Name {
			return nil, nil, cli.Usage("the jobs are at %s already", p.Name)
		}
	}
	jobs, err = s.whose.list(ctx, s.a, s.c, url.Values{"printer": {p.Name}, "state": {"pending,held,processing,stopped"}})
	if s.to != "" {
		slices.Reverse(jobs)
	}
	return p, jobs, err
}

// cancelUnstored cancels the raw jobs that wait for disk space, which no list shows.
func (s *sweep) cancelUnstored(ctx context.Context, printer string) error {
	body := map[string]any{"printer": printer, "jobs": []uint64{}, "unstored": map[string]string{"user": s.whose.user}}
	return s.c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/jobs:cancel", Key: s.key, Repeatable: true}, body, new([]api.BatchItem))
}

const cancelsAtOnce = 1000

// cancelMany cancels jobs with one request, unless more than a plain cancel is asked. Those for which it returns no job are left to take, which finds out why.
func (s *sweep) cancelMany(ctx context.Context, printer string, jobs []api.Job) (results []api.BatchItem, err error) {
	if s.to != "" || s.only {
		return nil, nil
	}
	body := struct {
		Printer string   `json:"printer"`
		Jobs    []uint64 `json:"jobs"`
		api.Stop
	}{Printer: printer, Stop: api.Stop{Force: s.force, Cause: s.cause}}
	for i := range jobs {
		body.Jobs = append(body.Jobs, jobs[i].ID)
	}
	err = s.c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/jobs:cancel", Key: s.key, Repeatable: true}, body, &results)
	return results, err
}

// take acts on a job of the list, as it is by now. It returns only errors after which the other jobs would fail, too.
func (s *sweep) take(ctx context.Context, listed *api.Job) error {
	var j api.Job
	if err := s.c.Get(ctx, client.JobPath(listed.ID), nil, &j); err != nil {
		return s.refused(listed, err)
	}
	switch {
	case s.to == "" && j.State == "canceled", s.to != "" && (j.Printer == s.to || j.MoveTo == s.to): // with another document of its job
	case api.Ended(j.State), j.Printer != listed.Printer:
		s.note(&j, "gone", "ended or went elsewhere in the meantime")
		return nil
	case s.stays(&j):
		s.staying[cmp.Or(j.PartOf, j.ID)], s.failed = true, &cli.SilentError{Err: errStays}
		return nil
	default:
		var after api.Job
		if err := s.c.Call(ctx, s.request(j.ID, s.key), s.body(), &after); err != nil {
			return s.refused(&j, err)
		}
		j = after
	}
	s.succeeded(j)
	return nil
}

func (s *sweep) succeeded(j api.Job) {
	s.done = append(s.done, j)
	if j.Stopping != "" {
		s.note(&j, "stopping", "not "+stoppedAs[s.name]+" until the printer has said what came out; if it is gone, add --force")
		if j.Stopping == "cancel" {
			s.note(&j, "late", "the cancel may be too late for pages that the printer already has")
		}
	} else if j.InDoubt != nil {
		s.note(&j, "doubt", "pages are in doubt: look at the paper, and switch the printer off and on before you refill it")
	}
}

// stays reports whether move --all leaves a job at its printer, and notes why. A job that has begun stays, so that its pages
// do not end up at two printers.
func (s *sweep) stays(j *api.Job) bool {
	switch {
	case s.to == "":
		return false
	case s.staying[j.PartOf]: // a move takes all documents of a job
		s.note(j, "part", "not moved, because an earlier document of the same job is not")
	case j.InDoubt != nil && j.State == "held":
		s.note(j, "in-doubt", "not moved, because pages are in doubt: answer with printq job resolve, or name the job")
	case !s.force && (j.State == "processing" || j.Printed > j.Start):
		force := "--force --rest"
		if s.over { // --start-over excludes --rest
			force = "--force"
		}
		s.note(j, "begun", "not moved, because printing has begun: to move it anyway, name the job, or add "+force)
	default:
		return false
	}
	return true
}

// refused notes that the server has refused a job, and returns any other error.
func (s *sweep) refused(j *api.Job, err error) error {
	p, ok := errors.AsType[*api.Problem](err)
	switch {
	case !ok || p.Status >= 500 || p.Status == http.StatusUnauthorized:
		return err
	case p.Code == "job-ended", cli.ExitCode(err) == cli.ExitNotFound && p.Type != api.ProblemNoPrinter:
		s.note(j, "gone", "ended or went elsewhere in the meantime")
	default:
		s.note(j, p.Type+p.Code, "not "+stoppedAs[s.name]+": "+cli.OneLine(err))
		s.failed = &cli.SilentError{Err: err}
	}
	return nil
}

// note adds a job to an outcome. The text is that of the first job.
func (s *sweep) note(j *api.Job, kind, text string) {
	i := slices.IndexFunc(s.outcomes, func(o *outcome) bool { return o.kind == kind })
	if i < 0 {
		i, s.outcomes = len(s.outcomes), append(s.outcomes, &outcome{kind: kind, text: text})
	}
	s.outcomes[i].jobs = append(s.outcomes[i].jobs, fmt.Sprint(j.ID))
}

func (s *sweep) report(p *api.Printer, listed int) {
	const most = 10
	for _, o := range s.outcomes {
		fmt.Fprintf(s.a.Stderr, "printq: %s (%s): %s\n", cli.Counted(len(o.jobs), "job"), cli.FirstNames(o.jobs, most), cli.Printable(o.text))
	}
	if others := slices.Concat(p.Aliases, p.RedirectedFrom); len(others) > 0 {
		fmt.Fprintf(s.a.Stderr, "printq: jobs that were sent to %s also print there, and are left alone\n", cli.Printable(cli.FirstNames(others, most)))
	}
	done := len(slices.DeleteFunc(slices.Clone(s.done), func(j api.Job) bool { return j.Stopping != "" }))
	fmt.Fprintf(s.a.Stderr, "%d of %s %s.\n", done, cli.Counted(listed, "job"), stoppedAs[s.name])
}
