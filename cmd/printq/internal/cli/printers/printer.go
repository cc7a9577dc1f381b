// Package printers has the commands that list and change printers, one at a time or from files.
package printers

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/jobs"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/wait"
)

func PrinterCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{Use: "printer", Short: "Add, show or change a printer"}
	cli.AddGroup(c, cli.EveryDay,
		cli.AsList(PrintersCmd(a)), newPrinterShowCmd(a), newPrinterAddCmd(a), newPrinterEditCmd(a), newPrinterTestCmd(a), newPrinterRedirectCmd(a),
		newPrinterSwitchCmd(a, "pause", "Pause printing after the current job"),
		newPrinterSwitchCmd(a, "resume", "Resume printing after a pause"),
	)
	cli.AddGroup(c, cli.LessOften,
		newPrinterSwitchCmd(a, "reject", "Refuse new jobs, but keep printing queued jobs"),
		newPrinterSwitchCmd(a, "accept", "Accept new jobs again"),
		newPrinterActionCmd(a, "default", http.MethodPost, "/default", "Set the default printer"),
		newPrinterAllowCmd(a), newPrinterAdoptCmd(a), newPrinterRenameCmd(a), newPrinterCheckCmd(a),
		newPrinterActionCmd(a, "rm", http.MethodDelete, "", "Remove a printer that has no unfinished jobs, and any roles for that printer alone"),
	)
	cli.AddGroup(c, "Mostly superseded by add and edit:", newPrinterSetCmd(a), newPrinterDescribeCmd(a))
	return c
}

// newPrinterActionCmd makes a command for an action that needs only the printer.
func newPrinterActionCmd(a *cli.App, name, method, suffix, short string) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: name + " NAME", Short: short, Example: "  printq printer " + name + " office", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, c *client.Client, printer string) error {
			r := &client.Request{Method: method, Path: client.PrinterPath(printer) + suffix, Repeatable: method == http.MethodPost}
			return changePrinter(ctx, a, c, r, cause)
		}),
	}
	a.CauseFlags(c, &cause)
	return c
}

func newPrinterTestCmd(a *cli.App) *cobra.Command {
	var key string
	var cause api.Cause
	c := &cobra.Command{
		Use: "test NAME", Short: "Print a test page", Example: "  printq printer test office", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, c *client.Client, name string) error {
			err := jobs.PostJob(ctx, a, c, client.Request{Path: client.PrinterPath(name) + "/test", Key: key, Repeatable: true}, cause)
			if err == nil {
				warnLanguage(ctx, a, c, name)
			}
			return err
		}),
	}
	cli.KeyFlag(c, &key)
	a.CauseFlags(c, &cause)
	return c
}

// warnLanguage warns if a printer that prints the test page would hold a PDF. That shows only once a new device has been asked, which
// takes three seconds if it is silent.
func warnLanguage(ctx context.Context, a *cli.App, c *client.Client, name string) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	for {
		var p api.Printer
		if c.Get(ctx, client.PrinterPath(name), nil, &p) != nil { // the page is submitted in any case
			return
		}
		warnings := slices.DeleteFunc(p.Warnings, func(w api.Warning) bool { return w.Code != "language-unknown" })
		if len(warnings) > 0 || !p.Unchecked || wait.Sleep(ctx, 250*time.Millisecond) != nil {
			a.Warn("printer "+p.Name, warnings)
			return
		}
	}
}

// changePrinter makes a request and prints the printer that it returns. Removing a printer returns none. settings
// names those that the request sets.
func changePrinter(ctx context.Context, a *cli.App, c *client.Client, r *client.Request, body any, settings ...string) error {
	if r.Method == http.MethodDelete {
		return c.Call(ctx, r, body, nil)
	}
	var p api.Printer
	if err := c.Call(ctx, r, body, &p); err != nil {
		return err
	}
	if r.Method == http.MethodPut || r.Method == http.MethodPatch {
		a.Warn("printer "+p.Name, p.Warnings)
	}
	warnAliases(ctx, a, c, change{&p, settings})
	return printPrinters(a, p)
}
