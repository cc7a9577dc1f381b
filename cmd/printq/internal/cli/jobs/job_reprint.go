package jobs

import (
	"cmp"
	"context"
	"crypto/rand"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newJobReprintCmd(a *cli.App) *cobra.Command {
	var body api.Reprint
	var key string
	var which selector
	c := &cobra.Command{
		Use: "reprint ID...", Short: "Print a job's document again, as a new job",
		Long: `Print a job's document again, as a new job. By default, printq keeps the document of a finished job
for one hour. To change that time, use printq printer edit --keep.

Use --labels or --pages to print only a part of each job. A reprint of such a reprint prints
the same part.

Use --under to reprint an order or a wave in its original order, and --starting to begin in the
middle. That takes the completed jobs, but neither canceled jobs nor earlier reprints.

You can reprint your own jobs. If the printer has the setting --reprint-by operators, its operators
can also reprint other people's jobs, but only on that printer.`,
		Example: `  printq job reprint 17 --pages 2-3 --to backup
  printq job reprint 18 --labels 17 --priority 90
  printq job reprint --under w7 -p pack1 --starting w7/1120`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if !which.describes() && body.Printer == "" {
				body.Printer, which.Printer = which.Printer, ""
			}
			ids, err := which.parse(cmd, args, false)
			if err != nil {
				return err
			}
			if len(ids) != 1 && (body.From > 1 || body.FromLabel > 0) {
				return cli.Usage("--from and --from-label take one job: for several jobs, use --labels or --pages")
			}
			return a.WithClient(func(ctx context.Context, c *client.Client) error {
				if len(ids) == 1 {
					return reprintOne(ctx, a, c, ids[0], key, body)
				}
				many := api.Action{To: body.Printer, Priority: body.Priority, Labels: body.Labels, Pages: body.Pages, Cause: body.Cause}
				key := cmp.Or(key, rand.Text())
				if which.describes() {
					return which.act(ctx, a, c, "reprint", key, many)
				}
				jobs, err := actOnNamed(ctx, a, c, "reprint", key, many, ids)
				return cmp.Or(printJobs(a, jobs...), err)
			})(cmd, nil)
		},
	}
	c.Flags().Uint32Var(&body.From, "from", 1, "start at page or sheet `N`; in ZPL, at format N with all its labels")
	c.Flags().Uint32Var(&body.FromLabel, "from-label", 0, "start at label `N`, like --labels N-")
	c.Flags().StringVar(&body.Labels, "labels", "", "print only this `RANGE` of labels, such as 17, 17-19 or 8-, counting across all quantities and copies")
	c.Flags().StringVar(&body.Pages, "pages", "", "print only this `RANGE` of the document's pages, once, such as 2, 2-3 or 8-")
	c.Flags().Uint32Var(&body.Priority, "priority", 0, "give the new job priority `N`, from 1 to 100, instead of the old job's")
	c.MarkFlagsMutuallyExclusive("labels", "pages", "from", "from-label")
	c.Flags().StringVar(&body.Printer, "to", "", "print on `PRINTER` instead of the job's own printer")
	which.register(c, "reprint")
	c.Flags().Lookup("printer").Usage += "; with ids: like --to"
	cli.KeyFlag(c, &key)
	a.CauseFlags(c, &body.Cause)
	return c
}

func reprintOne(ctx context.Context, a *cli.App, c *client.Client, id uint64, key string, body api.Reprint) error {
	if err := checkFrom(ctx, a, c, id, body.From); err != nil {
		return err
	}
	err := PostJob(ctx, a, c, client.Request{Path: client.JobPath(id) + "/reprint", Key: key, Repeatable: true}, body)
	return explainEnded(ctx, c, id, err)
}

// checkFrom keeps a person at a terminal from giving --from the number of a label, where it counts formats with quantities.
// Programs rely on that meaning, so it stays everywhere else.
func checkFrom(ctx context.Context, a *cli.App, c *client.Client, id uint64, from uint32) error {
	var j api.Job
	if from <= 1 || !a.Terminal {
		return nil
	}
	if err := c.Get(ctx, client.JobPath(id), nil, &j); err != nil {
		return err
	}
	if g := progressOf(&j); g.Unit == "label" && g.LeftOut == 0 && uint64(g.Total) != units(&j) {
		return cli.Usage("job %d has quantities, and --from would count its formats: choose among its %d labels with --labels", id, g.Total)
	}
	return nil
}
