package jobs

import (
	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
)

func newJobMoveCmd(a *cli.App) *cobra.Command {
	action := &jobAction{name: "move"}
	c := newJobActionCmd(a, action, "Move jobs to another printer")
	c.Use += " --to PRINTER"
	c.Long = `Move jobs to another printer, where they start at page 1. A job that is printing stops first.

With --all, the jobs are those that the printer has now. Jobs in doubt stay, and without --force so do those that have begun
to print. The command names them, and exits with 5. To let another printer stand in for a while, see printq printer redirect.

Use --force if the old printer does not answer. Pages that it may have printed are then recorded as in doubt.`
	c.Example = "  printq job move 17 18 --to backup --why 'out of toner'\n  printq job move --all -p ward3 --to ward4"
	c.Flags().StringVar(&action.to, "to", "", "move the jobs to `PRINTER`")
	c.Flags().BoolVar(&action.force, "force", false, "do not wait for the old printer")
	c.Flags().BoolVar(&action.all, "all", false, "move all jobs of --printer")
	c.Flags().StringVarP(&action.printer, "printer", "p", "", "with --all: the `PRINTER` that has the jobs")
	return c
}
