package jobs

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
)

func newJobMoveCmd(a *cli.App) *cobra.Command {
	action := &jobAction{name: "move"}
	c := newJobActionCmd(a, action, "Move jobs to another printer")
	c.Use += " --to PRINTER"
	c.Long = `Move jobs to another printer. A job that is printing stops first.

A job that was printing or has failed starts again at page 1, or where it was last continued, so pages can come out at both
printers. To print only the rest of a job, hold it, move it, and release it.

With --all, the jobs are those that the printer has now. Jobs in doubt stay, and without --force so do those that have begun
to print. The command names them, and exits with 5. To let another printer stand in for a while, see printq printer redirect.

Use --force if the old printer does not answer. Pages that it may have printed are then recorded as in doubt.`
	c.Example = "  printq job move 17 18 --to backup --why 'out of toner'\n  printq job move --all -p ward3 --to ward4"
	c.Flags().StringVar(&action.to, "to", "", "move the jobs to `PRINTER`")
	c.Flags().BoolVar(&action.force, "force", false, "do not wait for the old printer")
	c.Flags().BoolVar(&action.all, "all", false, "move all jobs of --printer")
	c.Flags().StringVarP(&action.printer, "printer", "p", "", "with --all: the `PRINTER` that has the jobs")
	action.whose.register(c, "--all")
	return c
}

// warnMoved names the jobs of which a move may print pages twice.
func warnMoved(a *cli.App, jobs ...api.Job) {
	for _, j := range jobs {
		if j.Stopping == "move" || slices.ContainsFunc(j.Warnings, func(w api.Warning) bool { return w.Code == "printed-again" }) {
			fmt.Fprintf(a.Stderr, "printq: job %d had begun to print, so some of it may come out at both printers\n", j.ID)
		}
	}
}
