package printers

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

func newPrinterAdoptCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	var key string
	var all bool
	c := &cobra.Command{
		Use: "adopt NAME...", Short: "Resume printing on a device that was replaced, or was used by another cluster",
		Long: `Allow printq to use a printer again after its device was replaced or used by another cluster, or
after you restored a backup. printq status lists the printers that must be adopted. First make sure
that it is the right device, and that no other cluster still prints on it.

Adopting also makes printq try a page, label or receipt counter again that it had stopped trusting.
First make sure that no other computer prints there. It also makes printq detect the printer again,
and accept a new TLS key.

--all adopts only the printers that are waiting for adoption, and tries their counters again too.
To try the counter of any other printer again, name that printer.`,
		Example: "  printq printer adopt office\n  printq printer adopt --all",
		Args: func(c *cobra.Command, args []string) error {
			if all {
				return cobra.NoArgs(c, args)
			}
			return cobra.MinimumNArgs(1)(c, args)
		},
		RunE: func(cmd *cobra.Command, names []string) error {
			c, err := a.Client()
			if err != nil {
				return err
			}
			var before api.Printers
			if err := c.Get(cmd.Context(), "/v1/printers", nil, &before); err != nil {
				return err
			}
			if all {
				names = toAdopt(before.Printers)
			}
			if noted := cli.GivenFor(cmd); all && len(names) > 1 && slices.Contains(names, noted) {
				return cli.Usage("--for is only a note for the log, and selects no printer: name the printers instead of --all")
			}
			key := cmp.Or(key, rand.Text()) // each printer keeps its own keys
			printers, err := cli.ForEach(a, names, func(name string) (p api.Printer, err error) {
				r := &client.Request{Method: http.MethodPost, Path: client.PrinterPath(name) + "/adopt", Key: key, Repeatable: true}
				err = c.Call(cmd.Context(), r, cause, &p)
				return p, err
			})
			if len(printers) == 0 && err != nil {
				return err
			}
			err = cmp.Or(printPrinters(a, printers...), err)
			explainAdoption(a, before.Printers, printers, all)
			return err
		},
	}
	c.Flags().BoolVar(&all, "all", false, "adopt all printers that are waiting for adoption, such as after a restore")
	cli.KeyFlag(c, &key)
	a.CauseFlags(c, &cause)
	return c
}

// toAdopt returns the printers that wait to be adopted.
func toAdopt(printers []api.Printer) (names []string) {
	for _, p := range printers {
		if awaitsAdoption(&p) {
			names = append(names, p.Name)
		}
	}
	return names
}

// awaitsAdoption reports whether a printer waits to be adopted. It need not have a device, nor print on those that it has.
func awaitsAdoption(p *api.Printer) bool {
	return p.ToAdopt == p.Name || slices.ContainsFunc(p.Status, func(d api.Device) bool { return d.Stopped })
}

// explainAdoption says what the table does not show: what became of distrusted counters and changed keys, and whether there was nothing to do.
func explainAdoption(a *cli.App, before, adopted []api.Printer, all bool) {
	for _, p := range before {
		isAdopted := slices.ContainsFunc(adopted, func(q api.Printer) bool { return q.Name == p.Name })
		distrusted := slices.ContainsFunc(p.Status, func(d api.Device) bool { return strings.Contains(d.About, queue.DistrustWords) })
		var note string
		switch {
		case isAdopted && distrusted:
			note = "its counter was distrusted, and will be tested again"
		case isAdopted && slices.ContainsFunc(p.Status, func(d api.Device) bool { return d.Reason == queue.KeyChanged }):
			note = "its new key will be accepted"
		case awaitsAdoption(&p):
			continue
		case isAdopted:
			note = "it was not waiting for adoption, and will be detected again"
		case all && distrusted:
			note = "--all skips its distrusted counter; once nothing else prints there, run printq printer adopt " + cli.ShellWord(p.Name)
		default:
			continue
		}
		fmt.Fprintln(a.Stderr, cli.Printable("printq: "+p.Name+": "+note))
	}
	if all && len(adopted) == 0 {
		fmt.Fprintln(a.Stderr, "printq: no printer is waiting for adoption")
	}
}
