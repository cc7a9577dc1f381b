package jobs

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"slices"
	"strings"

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
	selector
	// With restored, the jobs are those of the printer, or of all printers, that a restore has held and that selects accepts.
	restored bool
	selects  func(*api.Job) bool
}

func newJobHoldCmd(a *cli.App) *cobra.Command {
	action := &jobAction{name: "hold"}
	c := newJobActionCmd(a, action, "Hold jobs until they are released")
	c.Long = `Hold jobs until you release them. A job that is printing stops after the pages that the printer has
already received. Run printq job release to print the rest.

Use --force if the printer does not respond. Pages that may have printed are then in doubt. After
you resolve the job with printq job resolve, the rest prints on any working device.`
	action.forceFlag(c)
	return c
}

func newJobCancelCmd(a *cli.App) *cobra.Command {
	action := &jobAction{name: "cancel", selects: func(*api.Job) bool { return true }}
	c := newJobActionCmd(a, action, "Cancel jobs")
	c.Long = `Cancel jobs. A job that is printing stops after the pages that the printer has already received.

Use --all to cancel all of a printer's current jobs, including jobs in doubt. Jobs that arrive later
are not affected. To refuse new jobs, run printq printer reject.

Use --force if the printer does not respond. The job ends immediately, and pages that may have
printed are recorded as in doubt.`
	action.forceFlag(c)
	c.Flags().BoolVar(&action.only, "only", false, "do not cancel the other documents that were submitted in the same job")
	action.restoredFlag(c, "cancel all jobs that are still held after a restore")
	c.Example += "\n  printq job cancel --under w7/1042\n  printq job cancel --all -p ward3\n  printq job cancel --all -p ward3 --user ana"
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
	c.Long = `Release held jobs so that they print, in their queue order. --all and --under release only the jobs
that a person has held. Name a job that printq itself has held, for example as a possible duplicate.

A partly printed job resumes after its last printed page. Use --start-over to print the whole job
again. If the printer cannot confirm pages, the command first asks you how many pages printed.
Without a terminal, the job resumes after the pages that were sent, and a warning lists those pages.

For a job that is waiting for secure release, choose the printer with --at. The job's owner can
choose any printer that they are allowed to use. An operator must give the job's own printer, and
can move the job first.

After you restore a backup, use --restored to release the jobs whose outcome the printers can
confirm:

  - Jobs that did not print are queued for printing.
  - Jobs that already printed are marked completed, and do not print again.
  - Secure release jobs wait for their owners again.
  - Jobs that were already held before the restore stay held.
  - Partly printed jobs stay held. Use printq job resolve, or release them by ID with --start-over.`
	action.restoredFlag(c, "release the jobs that are held after a restore, if no page can print twice")
	c.Example += "\n  printq job release 17 --at ward4"
	c.Flags().StringVar(&action.at, "at", "", "print secure release jobs on `PRINTER` now")
	c.Flags().BoolVar(&action.over, "start-over", false, "print from the beginning, even if some pages have already printed")
	c.MarkFlagsMutuallyExclusive("at", "restored")
	c.MarkFlagsMutuallyExclusive("start-over", "restored")
	c.Flags().BoolVar(&unconfirmed, "unconfirmed", false, "with --restored: also release jobs whose printer cannot confirm what it printed; they may print twice")
	return c
}

func (x *jobAction) forceFlag(c *cobra.Command) {
	c.Flags().BoolVar(&x.force, "force", false, "do not wait for the printer to respond")
}

func (x *jobAction) body() api.Action {
	return api.Action{To: x.to, At: x.at, Force: x.force, Only: x.only, Rest: x.rest, StartOver: x.over, Cause: x.cause}
}

func (x *jobAction) restoredFlag(c *cobra.Command, help string) {
	c.Flags().BoolVar(&x.restored, "restored", false, help)
	for _, name := range []string{"printer", "user", "everybody"} {
		flag := c.Flags().Lookup(name)
		flag.Usage = strings.Replace(flag.Usage, "--all or --under", "--all, --under or --restored", 1)
	}
	c.MarkFlagsMutuallyExclusive("all", "restored")
	c.MarkFlagsMutuallyExclusive("under", "restored")
}

func newJobActionCmd(a *cli.App, x *jobAction, short string) *cobra.Command {
	c := &cobra.Command{
		Use: x.name + " ID...", Short: short, Example: "  printq job " + x.name + " 17 18 --why 'wrong paper'",
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case x.name == "move" && x.to == "":
				return cli.Usage("--to is missing: name the printer to move the job to; printq printers lists them")
			case !x.restored && cmd.Flags().Changed("unconfirmed"):
				return cli.Usage("--unconfirmed needs --restored")
			}
			ids, err := x.parse(cmd, args, x.restored)
			if err != nil {
				return err
			}
			return a.WithClient(func(ctx context.Context, c *client.Client) error { return act(ctx, a, c, x, ids) })(cmd, nil)
		},
	}
	x.register(c, x.name)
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
	if x.describes() {
		return x.selector.act(ctx, a, c, x.name, key, x.body())
	}
	jobs, err := x.send(ctx, a, c, ids, key)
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
	return cmp.Or(printJobs(a, jobs...), err)
}

// restoredJobs returns the restored jobs that an action selects, oldest first.
func restoredJobs(ctx context.Context, a *cli.App, c *client.Client, x *jobAction) (ids []uint64, err error) {
	q := url.Values{"state": {"held"}}
	if x.Printer != "" {
		q.Set("printer", x.Printer)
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
