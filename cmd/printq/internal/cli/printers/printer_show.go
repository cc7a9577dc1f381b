package printers

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newPrinterShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show a printer, its settings and devices", Example: "  printq printer show office", Args: cobra.ExactArgs(1),
		RunE: onPrinter(a, func(ctx context.Context, c *client.Client, name string) error {
			p := new(api.Printer)
			if err := c.Get(ctx, client.PrinterPath(name), nil, p); err != nil {
				return err
			}
			return cli.PrintOne(a, p, func(w io.Writer) { printerFacts(w, p) })
		}),
	}
}

func printerFacts(w io.Writer, p *api.Printer) {
	cli.Fact(w, "printer", p.Name)
	cli.Fact(w, "state", printerState(p))
	cli.Fact(w, "why", StoppedWhy(p))
	for _, n := range p.NeedsPerson {
		cli.Fact(w, "needs a person", needLine(n))
	}
	routeFacts(w, p)
	if !p.Accepting {
		cli.Fact(w, "new jobs", "refused: printq printer accept "+p.Name)
	}
	cli.Fact(w, "jobs", fmt.Sprintf("%d pending, %d held, %d processing, %d stopped", p.Pending, p.Held, p.Processing, p.Stopped))
	if p.Default {
		cli.Fact(w, "default", "yes")
	}
	cli.Fact(w, "info", p.Info)
	cli.Fact(w, "location", p.Location)
	for _, name := range slices.Sorted(maps.Keys(p.Offers)) {
		cli.Fact(w, "offer", name+"="+p.Offers[name])
	}
	for _, name := range slices.Sorted(maps.Keys(p.Defaults)) {
		cli.Fact(w, "default option", name+"="+p.Defaults[name])
	}
	for _, network := range p.Networks {
		if slices.Contains(p.PlainNetworks, network) {
			network += ", also by IPP without TLS"
		}
		cli.Fact(w, "open to", network)
	}
	cli.Fact(w, "in doubt", p.InDoubt)
	if len(p.Devices) > 1 {
		cli.Fact(w, "pool", p.Pool)
	}
	if p.TTL != "0s" {
		cli.Fact(w, "ttl", p.TTL)
	}
	if p.HoldForRelease != "" {
		cli.Fact(w, "holds jobs", "until their owners release them, for up to "+p.HoldForRelease)
	}
	if p.Keep == "1ns" {
		cli.Fact(w, "keep", "none")
	} else {
		cli.Fact(w, "keep", p.Keep)
	}
	cli.Fact(w, "retention", p.Retention)
	cli.Fact(w, "durability", p.Durability)
	cli.Fact(w, "etag", strings.Trim(p.ETag, `"`))
	for _, warning := range p.Warnings {
		cli.Fact(w, "warning", warning.Message)
	}
	for i := range p.Status {
		fmt.Fprintln(w)
		deviceFacts(w, &p.Status[i])
	}
}

func deviceFacts(w io.Writer, d *api.Device) {
	cli.Fact(w, "device", d.URI)
	if d.Reason != "" {
		cli.Fact(w, "problem", d.Detail+" ("+d.Reason+")")
	}
	if d.Job != 0 {
		cli.Fact(w, "job", fmt.Sprintf("%d, %d printed", d.Job, d.Printed))
	}
	conditionFacts(w, d.Condition)
	cli.Fact(w, "about", d.About)
	cli.Fact(w, "class", d.Class)
	cli.Fact(w, "promise", d.Promise)
	cli.Fact(w, "identity", d.Identity)
	if d.Token != [2]uint64{} {
		cli.Fact(w, "token", fmt.Sprintf("term %d, index %d", d.Token[0], d.Token[1]))
	}
}
