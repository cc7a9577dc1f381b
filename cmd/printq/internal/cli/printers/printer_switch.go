package printers

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

// newPrinterSwitchCmd makes pause, resume, reject or accept, which take several printers.
func newPrinterSwitchCmd(a *cli.App, verb, short string) *cobra.Command {
	var body api.Resume // only resume sets more than the cause
	var key string
	pausing := verb == "pause" || verb == "resume"
	cmd := &cobra.Command{
		Use: verb + " NAME...", Short: short, Long: short + ". NAME can be a pattern such as ward4-*.",
		Example: "  printq printer " + verb + " office 'ward4-*'", Args: cobra.MinimumNArgs(1),
	}
	cmd.RunE = a.WithClient(func(ctx context.Context, c *client.Client) error {
		names, err := expand(ctx, c, cmd.Flags().Args())
		if err != nil {
			return err
		}
		var changes []change
		changed, err := cli.ForEach(a, names, func(name string) (p api.Printer, err error) {
			r := &client.Request{Method: http.MethodPost, Path: client.PrinterPath(name) + "/" + verb, Repeatable: true}
			if pausing {
				r.Key = cmp.Or(key, rand.Text()) // each printer keeps its own keys
			}
			if err = c.Call(ctx, r, body, &p); err == nil && !pausing {
				changes = append(changes, change{&p, []string{"accepting"}})
			}
			return p, err
		})
		if len(changed) == 0 {
			return err
		}
		warnAliases(ctx, a, c, changes...)
		return cmp.Or(printPrinters(a, changed...), err)
	})
	if pausing {
		cli.KeyFlag(cmd, &key)
	}
	a.CauseFlags(cmd, &body.Cause)
	if verb == "resume" {
		cmd.Flags().Uint64Var(&body.Restarted, "restarted", 0, "instead of ending a pause, confirm that you have turned a device off and on; printq printer show gives the `NUMBER`")
	}
	if verb == "pause" {
		cmd.Flag("why").Usage = "record `REASON` in the audit log, and show it to everyone who can see the printer"
	}
	return cmd
}

// expand replaces patterns by the names that they match, and returns each name once. A pattern that matches none is an error.
func expand(ctx context.Context, c *client.Client, args []string) (names []string, err error) {
	var list api.Printers
	for _, arg := range args {
		if !strings.HasSuffix(arg, "*") {
			names = append(names, arg)
			continue
		}
		if list.Printers == nil {
			if err := c.Get(ctx, "/v1/printers", nil, &list); err != nil {
				return nil, err
			}
		}
		before := len(names)
		for _, p := range list.Printers {
			if queue.Matches(arg, p.Name) {
				names = append(names, p.Name)
			}
		}
		if len(names) == before {
			return nil, &api.Problem{Type: api.ProblemNoPrinter, Status: http.StatusNotFound, Title: "No such printer", Detail: "none matches " + arg}
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}
