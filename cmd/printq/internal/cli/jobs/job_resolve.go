package jobs

import (
	"context"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newJobResolveCmd(a *cli.App) *cobra.Command {
	var body api.Resolve
	var printed, from uint32
	var key string
	c := &cobra.Command{
		Use: "resolve ID --printed N|--reprint-from N|--done", Short: "Say which pages of a job in doubt came out",
		Long: `Say which pages of a job in doubt came out, so that it can go on.

A job is in doubt when the printer cannot say whether a page was printed. Look at the paper in its tray and count the
pages of this job, over all copies. Count sheets if they have several pages, as when both sides are printed, and whole copies
if the printer got the document in one piece: printq job show says which. At a printer that is out of paper, refill it
before you count: what it has in its memory still comes out.

In ZPL, count label formats (^XA to ^XZ), not labels. If a format makes several labels with ^PQ and only some came out,
leave it out of N to print all of them again, or include it to print none of the missing ones.

The answer is for the doubt that --doubt names (printq job show has its id), or else for the one that the job has now.
If the job has another doubt by the time the answer arrives, nothing is changed.`,
		Example: `  printq job resolve 17 --printed 12         # 12 pages came out: go on with page 13
  printq job resolve 17 --reprint-from 12    # page 12 is missing or spoiled: print it and all that follow
  printq job resolve 17 --done               # everything came out, or nobody needs the rest`,
		Args: cobra.ExactArgs(1),
	}
	c.Flags().Uint32Var(&printed, "printed", 0, "`N` pages or sheets came out, over all copies; print the rest")
	c.Flags().Uint32Var(&from, "reprint-from", 0, "print page or sheet `N`, counted over all copies, and all that follow")
	c.Flags().BoolVar(&body.Done, "done", false, "print nothing more; the job is completed")
	c.Flags().Uint64Var(&body.Doubt, "doubt", 0, "answer only the doubt with this `ID` (default the present one)")
	cli.KeyFlag(c, &key)
	a.CauseFlags(c, &body.Cause)
	c.RunE = onJob(a, func(ctx context.Context, cl *client.Client, id uint64) error {
		given := 0
		for _, name := range []string{"printed", "reprint-from", "done"} {
			if c.Flags().Changed(name) {
				given++
			}
		}
		if given != 1 {
			return cli.Usage("want exactly one of --printed N, --reprint-from N and --done")
		}
		if c.Flags().Changed("printed") {
			body.Printed = &printed
		}
		if c.Flags().Changed("reprint-from") {
			body.ReprintFrom = &from
		}
		if body.Doubt == 0 {
			var job api.Job
			if err := cl.Get(ctx, client.JobPath(id), nil, &job); err != nil {
				return err
			}
			body.Doubt = openDoubt(&job)
		}
		return PostJob(ctx, a, cl, client.Request{Path: client.JobPath(id) + "/resolve", Key: key, Repeatable: body.Doubt != 0}, body)
	})
	return c
}

// openDoubt returns the id of the doubt that waits for an answer; 0 if there is none, or the cluster gives no ids.
func openDoubt(j *api.Job) uint64 {
	if j.Reason != "in-doubt" || j.InDoubt == nil {
		return 0
	}
	return j.InDoubt.ID
}
