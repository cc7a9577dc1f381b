package jobs

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newJobResolveCmd(a *cli.App) *cobra.Command {
	var body api.Resolve
	var cameOut, printed, from uint32
	var key, missing string
	c := &cobra.Command{
		Use: "resolve ID --came-out N", Short: "Say how much of a job in doubt came out",
		Long: `Say how much of a job in doubt came out, so that the rest can print.

A job is in doubt when the printer cannot say what it has printed. Wait until the printer has stopped. If it is out of paper,
refill it first: what it has in its memory still comes out. Then count this job's complete labels, receipts, pages or sheets,
over all copies. printq job show says what to count. Throw away a last one that is torn or incomplete, and do not count it.

A document that printq cannot split into pages counts as one, and only if all of it came out, including every copy that the
application or driver put into the file. For a job of one such document, answer 1 if nothing is missing, or 0 to print it all again.

Some batches print only as a whole, such as labels with serial numbers. If only part of one came out, --partial says whether
to print all of it again, or to leave out its rest. To print nothing more, use printq job cancel.

Jobs of one label or page can be in doubt together, and any of them may be the one that is missing. Look for each. Then give
all their ids, and name those that are missing or incomplete with --missing. They print again, in their order.

The answer is for the doubt that --doubt names (printq job show has its id), or else for the one that the job has now.
If the job has another doubt by the time the answer arrives, nothing is changed.`,
		Example: `  printq job resolve 17 --came-out 12                      # 12 came out: go on with number 13
  printq job resolve 17 --came-out 12 --partial reprint    # begin the batch of number 13 again
  printq job resolve 17 18 19 --missing 17,19              # of these three jobs, only 18 came out`,
		Args: cobra.MinimumNArgs(1),
	}
	c.Flags().Uint32Var(&cameOut, "came-out", 0, "`N` labels, receipts, pages or sheets came out complete, over all copies; print the rest")
	c.Flags().StringVar(&body.Partial, "partial", "", "`WHAT` to do with a batch that is partly out and prints only as a whole: reprint or skip")
	c.Flags().Uint64Var(&body.Doubt, "doubt", 0, "answer only the doubt with this `ID` (default the present one)")
	c.Flags().StringVar(&missing, "missing", "", "the `IDS` of those jobs to print again, with commas, or none or all; the others came out")
	cli.KeyFlag(c, &key)
	a.CauseFlags(c, &body.Cause)
	c.Flags().Uint32Var(&printed, "printed", 0, "superseded by --came-out: `N` units came out, where a ZPL format with all its labels is one")
	c.Flags().Uint32Var(&from, "reprint-from", 0, "superseded by --came-out: print unit `N`, counted over all copies, and all that follow")
	c.Flags().BoolVar(&body.Done, "done", false, "superseded by --came-out: everything came out; cancels the job if part of it was never sent")
	c.Flags().SortFlags = false // the superseded ones come last
	one := onJob(a, func(ctx context.Context, cl *client.Client, id uint64) error {
		given := 0
		for _, name := range []string{"came-out", "printed", "reprint-from", "done"} {
			if c.Flags().Changed(name) {
				given++
			}
		}
		if given != 1 {
			return cli.Usage("want one answer, such as --came-out N: printq job show %d says what to count", id)
		}
		if c.Flags().Changed("came-out") {
			body.CameOut = &cameOut
		}
		if c.Flags().Changed("printed") {
			body.Printed = &printed
		}
		if c.Flags().Changed("reprint-from") {
			body.ReprintFrom = &from
		}
		return resolve(ctx, a, cl, id, key, body)
	})
	c.RunE = func(c *cobra.Command, args []string) error {
		switch group := c.Flags().Changed("missing"); {
		case group && slices.ContainsFunc([]string{"came-out", "printed", "reprint-from", "done", "partial", "doubt", "key"}, c.Flags().Changed):
			return cli.Usage("--missing goes with no other answer, and not with --doubt or --key")
		case group:
			return resolveTogether(c.Context(), a, args, missing, body.Cause)
		case len(args) > 1:
			return cli.Usage("several jobs need --missing, with the ids of those that did not come out, or none or all")
		}
		return one(c, args)
	}
	return c
}

// resolve sends an answer. One that names no doubt is for the job's present one.
func resolve(ctx context.Context, a *cli.App, c *client.Client, id uint64, key string, body api.Resolve) error {
	var job api.Job
	if body.Doubt == 0 || body.CameOut != nil {
		if err := c.Get(ctx, client.JobPath(id), nil, &job); err != nil {
			return err
		}
	}
	body.Doubt = cmp.Or(body.Doubt, openDoubt(&job))
	err := PostJob(ctx, a, c, client.Request{Path: client.JobPath(id) + "/resolve", Key: key, Repeatable: body.Doubt != 0}, body)
	if err == nil && body.CameOut != nil && job.State == "held" && body.Doubt == openDoubt(&job) { // otherwise it was a retry
		warnRepeated(a, &job, *body.CameOut)
	}
	return err
}

// warnRepeated says what prints again if a count is below the job's recorded progress.
func warnRepeated(a *cli.App, before *api.Job, cameOut uint32) {
	if g := progressOf(before); cameOut < g.Out {
		g.AtLeast, g.AtMost = cameOut, g.Out
		fmt.Fprintf(a.Stderr, "printq: job %d had %d recorded as out, so it prints %s again\n", before.ID, g.Out, g.InDoubt())
	}
}

// openDoubt returns the id of the doubt that waits for an answer; 0 if there is none, or the cluster gives no ids.
func openDoubt(j *api.Job) uint64 {
	if j.Reason != "in-doubt" || j.InDoubt == nil {
		return 0
	}
	return j.InDoubt.ID
}
