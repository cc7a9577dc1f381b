package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/node/audit"
)

// PeriodFlags are --since and --until of the commands that search jobs and the log.
type PeriodFlags struct{ since, until string }

// Register adds the flags. what begins their help texts, as in "list only jobs submitted".
func (f *PeriodFlags) Register(c *cobra.Command, what string) {
	c.Flags().StringVar(&f.since, "since", "", what+" from `TIME` on: "+audit.PeriodForms)
	c.Flags().StringVar(&f.until, "until", "", what+" before `TIME`")
}

// Parse reads the flags in the local time zone.
func (f *PeriodFlags) Parse() (audit.Period, error) {
	p, err := audit.ParsePeriod(f.since, f.until, time.Now())
	if err != nil {
		return p, cli.Usage("--%v", err)
	}
	return p, nil
}

// NotePrinter names the printers whose jobs a search for a name or pattern leaves out, or says that it selects no printer. That is
// no error: a printer that was removed still has its history.
func NotePrinter(ctx context.Context, a *cli.App, c *client.Client, name string) {
	noteLeftOut(a, selectable(ctx, a, c, name), name, "")
}

// noteLeftOut names the aliases of the selected printers, and the printers that are redirected to them. advice ends each note.
func noteLeftOut(a *cli.App, printers []api.Printer, name, advice string) {
	const why = ": a job belongs to the name that it was sent to"
	a.NoteAliases(printers, name, "note: this leaves out %s"+why+advice, nil)
	var redirected []string
	for _, p := range printers {
		if p.PrintsAt != "" && cli.Selects(name, p.PrintsAt) && !cli.Selects(name, p.Name) && (p.AliasOf == "" || !cli.Selects(name, p.AliasOf)) {
			redirected = append(redirected, p.Name)
		}
	}
	if len(redirected) > 0 {
		fmt.Fprintln(a.Stderr, cli.Printable("printq: note: this leaves out what is redirected from "+cli.FirstNames(redirected, 10)+why+advice))
	}
}

// selectable returns all printers if a name or pattern selects any. If it selects none, it says so.
func selectable(ctx context.Context, a *cli.App, c *client.Client, name string) []api.Printer {
	var list api.Printers
	if name == "" || c.Get(ctx, "/v1/printers", nil, &list) != nil {
		return nil
	}
	if slices.ContainsFunc(list.Printers, func(p api.Printer) bool { return cli.Selects(name, p.Name) }) {
		return list.Printers
	}
	if strings.ContainsAny(name, "*?") {
		fmt.Fprintf(a.Stderr, "printq: no printer matches %q now: a pattern is the start of a name, followed by *\n", name)
		return nil
	}
	fmt.Fprintf(a.Stderr, "printq: no printer is called %q now: printq printers lists them\n", name)
	return nil
}
