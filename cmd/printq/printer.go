package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"

	"github.com/spf13/cobra"

	"printq/http/api"
	"printq/http/client"
)

func (a *app) newPrinterCmd() *cobra.Command {
	c := &cobra.Command{Use: "printer", Short: "Show or change a printer"}
	c.AddCommand(
		a.newPrinterShowCmd(), a.newPrinterSetCmd(), a.newPrinterEditCmd(), a.newPrinterDescribeCmd(), a.newPrinterTestCmd(), a.newPrinterAllowCmd(),
		a.newPrinterActionCmd("pause", http.MethodPost, "/pause", "Start no more jobs; the current one is finished"),
		a.newPrinterActionCmd("resume", http.MethodPost, "/resume", "Print again after a pause"),
		a.newPrinterActionCmd("reject", http.MethodPost, "/reject", "Refuse new jobs; those in the queue still print"),
		a.newPrinterActionCmd("accept", http.MethodPost, "/accept", "Accept new jobs again"),
		a.newPrinterActionCmd("default", http.MethodPost, "/default", "Make this the printer of clients that name none"),
		a.newPrinterRedirectCmd(), a.newPrinterAdoptCmd(),
		a.newPrinterActionCmd("rm", http.MethodDelete, "", "Remove a printer, and the roles for it alone"),
	)
	return c
}

// newPrinterActionCmd makes a command for an action that needs only the printer.
func (a *app) newPrinterActionCmd(name, method, suffix, short string) *cobra.Command {
	var cause api.Cause
	var key string
	keyed := name == "pause" || name == "resume"
	c := &cobra.Command{
		Use: name + " NAME", Short: short, Example: "  printq printer " + name + " office", Args: cobra.ExactArgs(1),
		RunE: a.onPrinter(func(ctx context.Context, c *client.Client, printer string) error {
			r := &client.Request{Method: method, Path: client.PrinterPath(printer) + suffix, Repeatable: method == http.MethodPost}
			if keyed {
				r.Key = cmp.Or(key, rand.Text())
			}
			return a.changePrinter(ctx, c, r, cause)
		}),
	}
	if keyed {
		keyFlag(c, &key)
	}
	a.causeFlags(c, &cause)
	return c
}

func (a *app) newPrinterTestCmd() *cobra.Command {
	var key string
	var cause api.Cause
	c := &cobra.Command{
		Use: "test NAME", Short: "Print a test page", Example: "  printq printer test office", Args: cobra.ExactArgs(1),
		RunE: a.onPrinter(func(ctx context.Context, c *client.Client, name string) error {
			return a.postJob(ctx, c, client.Request{Path: client.PrinterPath(name) + "/test", Key: key, Repeatable: true}, cause)
		}),
	}
	keyFlag(c, &key)
	a.causeFlags(c, &cause)
	return c
}

// onPrinter makes the RunE of a command whose argument is the name of a printer.
func (a *app) onPrinter(do func(ctx context.Context, c *client.Client, name string) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		cl, err := a.client()
		if err != nil {
			return err
		}
		return do(c.Context(), cl, args[0])
	}
}

// changePrinter makes a request and prints the printer that it returns. Removing a printer returns none.
func (a *app) changePrinter(ctx context.Context, c *client.Client, r *client.Request, body any) error {
	if r.Method == http.MethodDelete {
		return c.Call(ctx, r, body, nil)
	}
	var p api.Printer
	if err := c.Call(ctx, r, body, &p); err != nil {
		return err
	}
	if r.Method == http.MethodPut || r.Method == http.MethodPatch {
		a.warn("printer "+p.Name, p.Warnings)
	}
	return printPrinters(a, p)
}
