package jobs

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

// A jobAction is a command that needs only jobs, and takes many of them.
type jobAction struct {
	name  string
	cause api.Cause
	key   string
	at    string // only of a release
	over  bool   // of a release or move: start over
	to    string // only of a move
	rest  bool   // only of a forced move
	force bool   // not of a release
	only  bool   // only of a cancel
	// With all, the jobs are those of the printer. With restored, they are those of the printer, or of all printers, that a
	// restore has held and that selects accepts.
	all, restored bool
	printer       string
	whose         whose
	selects       func(*api.Job) bool
}

func newJobHoldCmd(a *cli.App) *cobra.Command {
	action := &jobAction{name: "hold"}
	c := newJobActionCmd(a, action, "Hold jobs until they are released")
	c.Long = `Hold jobs until they are released. A job that is printing stops after the pages that its printer has.

printq job release then prints the rest.

Use --force if its printer does not answer. Pages that the printer may have printed are then in doubt. After printq job resolve,
the rest prints at any device that works.`
	action.forceFlag(c)
	return c
}

func newJobCancelCmd(a *cli.App) *cobra.Command {
	action := &jobAction{name: "cancel", selects: func(*api.Job) bool { return true }}
	c := newJobActionCmd(a, action, "Cancel jobs; one that is printing stops after the pages that its printer has")
	c.Long = `Cancel jobs. A job that is printing stops after the pages that its printer has.

With --all, the jobs are those that the printer has now, including those in doubt. Jobs that arrive later are left alone:
printq printer reject refuses them.

Use --force if the printer does not answer. The job ends at once, and pages that the printer may have printed are recorded as in doubt.`
	action.forceFlag(c)
	c.Flags().BoolVar(&action.only, "only", false, "leave the other documents that were sent in the same job")
	action.restoredFlags(c, "cancel all jobs that are still held after a restore")
	c.Flags().BoolVar(&action.all, "all", false, "cancel all jobs of --printer")
	c.Flags().Lookup("printer").Usage = "with --all or --restored: only jobs of `PRINTER`"
	action.whose.register(c, "--all or --restored")
	c.MarkFlagsMutuallyExclusive("all", "restored")
	c.Example += "\n  printq job cancel --all -p ward3\n  printq job cancel --all -p ward3 --user ana"
	return c
}

func newJobReleaseCmd(a *cli.App) *cobra.Command {
	var unconfirmed bool
	action := &jobAction{name: "release", selects: func(j *api.Job) bool {
		r := j.Restored
		switch r.Finding {
		case queue.Printed.String():
			return true
		case queue.NotPrinted.String():
			return !r.WasHeld
		case queue.Unknown.String():
			return (unconfirmed || !j.ReleaseBy.IsZero()) && !r.WasHeld // one that returns to its owner does not print
		case queue.Unanswered.String():
			return unconfirmed && !r.WasHeld
		}
		return false
	}}
	c := newJobActionCmd(a, action, "Release held jobs")
	c.Long = `Release held jobs.

A partly printed job continues after the pages that are out. With --start-over, it prints them again. One that a restore
finds partly printed needs --start-over, or a count with printq job resolve.

If its printer confirms nothing, the command first asks how many pages printed. Without a terminal, the job continues after
the pages that were sent, with a warning that names them.

A job that waits for its owner at a printer needs --at, which says where it is to come out. Its owner may name any printer
at which they may print. An operator names the job's own printer, and moves it first if necessary.

After a restore, --restored takes the jobs about which the printers are sure: those that did not print go on, and those that
did are completed without printing. Jobs that are released at the printer return to their owners. It leaves those that were
held before, and those that are partly printed.`
	action.restoredFlags(c, "release the jobs that a restore has held, if no page can print twice")
	action.whose.register(c, "--restored")
	c.Example += "\n  printq job release 17 --at ward4"
	c.Flags().StringVar(&action.at, "at", "", "print jobs that wait for their owner at `PRINTER`, now")
	c.Flags().BoolVar(&action.over, "start-over", false, "print from the beginning, even if pages are out")
	c.MarkFlagsMutuallyExclusive("at", "restored")
	c.MarkFlagsMutuallyExclusive("start-over", "restored")
	c.Flags().BoolVar(&unconfirmed, "unconfirmed", false, "with --restored: also jobs whose printer cannot say; they may print twice")
	return c
}

func (x *jobAction) forceFlag(c *cobra.Command) {
	c.Flags().BoolVar(&x.force, "force", false, "do not wait for the printer")
}

func (x *jobAction) request(id uint64, key string) *client.Request {
	return &client.Request{Method: http.MethodPost, Path: client.JobPath(id) + "/" + x.name, Key: key, Repeatable: true}
}

// body returns the body of the request.
func (x *jobAction) body() any {
	if x.to != "" {
		return api.Move{Printer: x.to, Force: x.force, StartOver: x.over, Rest: x.rest, Cause: x.cause}
	}
	if x.force || x.only {
		return api.Cancel{Only: x.only, Stop: api.Stop{Force: x.force, Cause: x.cause}}
	}
	return api.Release{At: x.at, StartOver: x.over, Cause: x.cause}
}

func (x *jobAction) restoredFlags(c *cobra.Command, help string) {
	c.Flags().BoolVar(&x.restored, "restored", false, help)
	c.Flags().StringVarP(&x.printer, "printer", "p", "", "with --restored: only jobs of `PRINTER`")
}

func newJobActionCmd(a *cli.App, x *jobAction, short string) *cobra.Command {
	c := &cobra.Command{
		Use: x.name + " ID...", Short: short, Example: "  printq job " + x.name + " 17 18 --why 'wrong paper'",
		Args: func(c *cobra.Command, args []string) error {
			switch {
			case x.restored:
				return cobra.NoArgs(c, args)
			case x.all, x.printer != "": // RunE says what is missing
				return nil
			}
			return cobra.MinimumNArgs(1)(c, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case x.name == "move" && x.to == "":
				return cli.Usage("--to is missing: name the printer to move the job to; printq printers lists them")
			case x.all && len(args) > 0:
				return cli.Usage("give either --all or the ids of jobs")
			case x.printer != "" && !x.all && !x.restored && cmd.Flags().Lookup("all") != nil:
				return cli.Usage("--printer needs --all, which means all its jobs")
			case x.all && x.printer == "":
				return cli.Usage("--all needs --printer: name the printer whose jobs are meant")
			case !x.restored && !x.all && (x.printer != "" || cmd.Flags().Changed("unconfirmed")):
				return cli.Usage("--printer and --unconfirmed need --restored")
			}
			if err := x.whose.parse(cmd, x.all || x.restored); err != nil {
				return err
			}
			ids := make([]uint64, len(args))
			for i, arg := range args {
				var err error
				if ids[i], err = parseJobID(arg); err != nil {
					return err
				}
			}
			return a.WithClient(func(ctx context.Context, c *client.Client) error { return act(ctx, a, c, x, ids) })(cmd, nil)
		},
	}
	cli.KeyFlag(c, &x.key)
	a.CauseFlags(c, &x.cause)
	return c
}

func act(ctx context.Context, a *cli.App, c *client.Client, x *jobAction, ids []uint64) (err error) {
	if x.restored {
		if ids, err = restoredJobs(ctx, a, c, x); err != nil {
			return err
		}
	}
	key := cmp.Or(x.key, rand.Text()) // each job keeps its own keys
	if x.all {
		return actOnAll(ctx, a, c, x, key)
	}
	jobs, err := cli.ForEach(a, ids, func(id uint64) (api.Job, error) { return x.send(ctx, a, c, id, key) })
	if len(jobs) == 0 && err != nil {
		return err
	}
	defer reportParts(ctx, a, c, jobs...)
	defer warnStopping(a, jobs...)
	if x.to != "" {
		defer warnMoved(a, jobs...)
	}
	if x.force {
		defer warnForced(a, jobs...)
	}
	return cmp.Or(PrintJobs(a, jobs...), err)
}

// restoredJobs returns the restored jobs that an action selects, oldest first.
func restoredJobs(ctx context.Context, a *cli.App, c *client.Client, x *jobAction) (ids []uint64, err error) {
	q := url.Values{"state": {"held"}}
	if x.printer != "" {
		q.Set("printer", x.printer)
	}
	held, err := x.whose.list(ctx, a, c, q)
	if err != nil {
		return nil, err
	}
	left := 0
	for _, j := range slices.Backward(held) {
		switch {
		case j.Restored == nil:
		case x.selects(&j):
			ids = append(ids, j.ID)
		default:
			left++
		}
	}
	if left > 0 {
		fmt.Fprintf(a.Stderr, "printq: restored jobs that stay held: %d; printq jobs --state held says why\n", left)
	}
	return ids, nil
}
