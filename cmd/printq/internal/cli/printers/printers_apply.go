package printers

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/sites"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/printersetting"
)

// applyFlags are those of printq printers apply.
type applyFlags struct {
	dryRun, prune, skipInvalid, fixNames, noDetect bool
	cause                                          api.Cause
}

func newPrintersApplyCmd(a *cli.App) *cobra.Command {
	var f applyFlags
	c := &cobra.Command{
		Use: "apply FILE...", Short: "Create or update printers from a CSV file, or import them from CUPS or Windows",
		Long: `Create or update printers from a CSV file, or from the CUPS files printers.conf and classes.conf.
Use - to read from standard input. Add --dry-run to preview the changes.

The command checks all rows first. If any rows are invalid, it lists them and changes nothing. It
does not overwrite a printer that someone else changes in the meantime. If the command is
interrupted, run it again.

A CSV file starts with a header line, which has the column "name" and any of the columns below.

  - If a column is missing, that setting does not change.
  - An empty cell selects the default.
  - Use spaces to separate several values in a cell.
  - Rows with the same device become one printer and its aliases.

A device can be a plain address, such as 10.0.0.9. Unless the cluster already has a device at that
address, it detects the printer as printq printer add does. If detection fails, the row is refused.

A new printer's address can also come from an "IP Address" column or a Windows port name. If
detection fails for such an address, the command assumes socket:// and shows a warning.

The "site" column gives the remote site of a row's addresses, URIs and paths (see printq site). That
site's agent detects the printer. An empty cell means the members' own network. Without the column,
addresses refer to the printer's current site.

The columns "paper", "dpi" and "kind" work like the flags of printq printer edit, and override the
device URI. An empty cell changes nothing. A cell that cannot be used is ignored with a warning.

The other columns are:

` + columnHelp() + `

On a Windows print server, Get-Printer | Export-Csv writes a file that you can apply, but that file
has only port names. This PowerShell command also exports the addresses:

  ` + fleet.WindowsExport,
		Example: `  printq printers apply printers.csv --dry-run
  printq printers apply /etc/cups/printers.conf /etc/cups/classes.conf --skip-invalid`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, files []string) error { return applyPrinters(c.Context(), a, files, f) },
	}
	c.Flags().BoolVar(&f.dryRun, "dry-run", false, "check the files and show the differences, but change nothing")
	c.Flags().BoolVar(&f.noDetect, "no-detect", false, "do not contact devices to detect printers")
	c.Flags().BoolVar(&f.prune, "prune", false, "also remove printers that are not in the files")
	c.Flags().BoolVar(&f.skipInvalid, "skip-invalid", false, "skip invalid rows, and apply the rest")
	c.Flags().BoolVar(&f.fixNames, "fix-names", false, "remove accents from names, and replace spaces and symbols with hyphens; always done for files from Windows")
	a.CauseFlags(c, &f.cause)
	return c
}

func columnHelp() string {
	var help strings.Builder
	w := cli.NewTabWriter(&help)
	for _, s := range printersetting.Table {
		fmt.Fprintf(w, "  %s\t%s\n", s.Column, strings.ReplaceAll(s.Usage(), "`", ""))
	}
	_ = w.Flush() // to memory
	return strings.TrimSuffix(help.String(), "\n")
}

func applyPrinters(ctx context.Context, a *cli.App, files []string, f applyFlags) error {
	if f.prune && f.skipInvalid {
		return cli.Usage("--prune and --skip-invalid do not go together: a printer whose row cannot be read would be removed")
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	list := new(fleet.List)
	for _, file := range files {
		if err := readPrinters(a, list, file); err != nil {
			return err
		}
	}
	if f.fixNames {
		list.FixNames()
	}
	if f.prune && len(list.Rows) == 0 {
		return cli.Usage("the files name no printer, so --prune would remove all: nothing was changed")
	}
	plan, err := planPrinters(ctx, a, c, list, f)
	if err != nil {
		return err
	}
	refused := len(list.Problems) > 0 && !f.skipInvalid
	if err := showPlan(a, list, plan, !refused || f.dryRun); err != nil {
		return err
	}
	switch {
	case refused && f.prune:
		return cli.Usage("%s cannot be made, so nothing was changed", cli.Counted(len(list.Problems), "change"))
	case refused:
		return cli.Usage("%s cannot be taken, so nothing was changed: correct the file, or use --skip-invalid", cli.Counted(len(list.Problems), "row"))
	case f.dryRun:
		summarize(a, "Dry run, nothing was changed: %d to create, %d to change, %d to remove", list, plan)
		return nil
	}
	if err := carryOut(ctx, a, c, plan.Steps, f.cause); err != nil {
		return err
	}
	var changes []change
	for _, s := range plan.Steps {
		if s.Old != nil && s.New != nil {
			changes = append(changes, changeOf(s))
		}
	}
	warnAliases(ctx, a, c, changes...)
	summarize(a, "%d created, %d changed, %d removed", list, plan)
	return nil
}

func readPrinters(a *cli.App, list *fleet.List, file string) error {
	in := a.Stdin
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return err
		}
		defer f.Close()
		if info, err := f.Stat(); err == nil && info.IsDir() {
			return cli.Usage("%s is a directory: name a CSV file, or printers.conf and classes.conf of CUPS. PPD files are read from the folder ppd beside those", file)
		}
		in = f
	}
	if err := list.Read(file, in); err != nil {
		return cli.Usage("%v", err)
	}
	return nil
}

func planPrinters(ctx context.Context, a *cli.App, c *client.Client, list *fleet.List, f applyFlags) (*fleet.Plan, error) {
	var current api.Printers
	if err := c.Get(ctx, "/v1/printers", nil, &current); err != nil {
		return nil, err
	}
	if list.UsesSites() {
		all, err := sites.List(ctx, c)
		if err != nil {
			return nil, err
		}
		list.CheckSites(all)
	}
	var detector fleet.Detector
	if !f.noDetect {
		detector = func(all []api.Detect) ([]fleet.Finding, error) { return detectAll(ctx, a, c, all) }
	}
	return list.Plan(current.Printers, f.prune, detector, func(changes []api.PrinterChange) ([]api.PrinterCheck, error) {
		return checkChanges(ctx, c, changes)
	})
}

// checkChanges asks the server what would come of each change.
func checkChanges(ctx context.Context, c *client.Client, changes []api.PrinterChange) ([]api.PrinterCheck, error) {
	var answer api.PrinterChecks
	r := &client.Request{Method: http.MethodPost, Path: "/v1/printers:check", Repeatable: true}
	err := c.Call(ctx, r, api.PrinterChanges{Changes: changes}, &answer)
	if err == nil && len(answer.Checks) != len(changes) {
		err = fmt.Errorf("the cluster has checked %d of %d changes", len(answer.Checks), len(changes))
	}
	return answer.Checks, err
}
