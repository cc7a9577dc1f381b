package jobs

import (
	"fmt"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
)

func newJobMoveCmd(a *cli.App) *cobra.Command {
	action := &jobAction{name: "move"}
	c := newJobActionCmd(a, action, "Move jobs to another printer")
	c.Use += " --to PRINTER"
	c.Long = `Move jobs to another printer. A job that is printing stops first.

A partly printed job continues there after the pages that are out. If pages are in doubt, the job waits at the new printer for
printq job resolve. With --start-over, all of it prints again.

If the old printer confirms nothing, the command first asks how many pages printed. Without a terminal, or with --all, the job
continues after the pages that were sent, with a warning that names them.

With --all, the jobs are those that the printer has now. Jobs in doubt stay, and without --force so do those that have begun
to print. The command names them, and exits with 5. To let another printer stand in for a while, see printq printer redirect.

Use --force if the old printer does not answer. The job then prints again from its beginning, or from where it was last
continued. If you keep the paper that is out, add --rest. A job that is in doubt already keeps its question.`
	c.Example = "  printq job move 17 18 --to backup --why 'out of toner'\n  printq job move --all -p ward3 --to ward4"
	c.Flags().StringVar(&action.to, "to", "", "move the jobs to `PRINTER`")
	c.Flags().BoolVar(&action.force, "force", false, "do not wait for the old printer, and print the job again")
	c.Flags().BoolVar(&action.over, "start-over", false, "print from the beginning, even if pages are out")
	c.Flags().BoolVar(&action.rest, "rest", false, "with --force: print only the rest, and ask what came out")
	c.MarkFlagsMutuallyExclusive("rest", "start-over")
	c.Flags().BoolVar(&action.all, "all", false, "move all jobs of --printer")
	c.Flags().StringVarP(&action.printer, "printer", "p", "", "with --all: the `PRINTER` that has the jobs")
	action.whose.register(c, "--all")
	return c
}

// warnMoved names the moved jobs that wait for an answer.
func warnMoved(a *cli.App, jobs ...api.Job) {
	for _, j := range jobs {
		if j.Reason == "in-doubt" {
			fmt.Fprintf(a.Stderr, "printq: job %d goes on once you have said what came out: printq job show %[1]d has the question\n", j.ID)
		}
	}
}
