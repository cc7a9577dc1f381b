package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/http/api"
	"printq/http/client"
)

func (a *app) newPrinterShowCmd() *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show a printer, its settings and devices", Example: "  printq printer show office", Args: cobra.ExactArgs(1),
		RunE: a.onPrinter(func(ctx context.Context, c *client.Client, name string) error {
			p := new(api.Printer)
			if err := c.Get(ctx, client.PrinterPath(name), nil, p); err != nil {
				return err
			}
			return printOne(a, p, func(w io.Writer) { printerFacts(w, p) })
		}),
	}
}

func printerFacts(w io.Writer, p *api.Printer) {
	fact(w, "printer", p.Name)
	fact(w, "state", printerState(p))
	fact(w, "why", stoppedWhy(p))
	for _, n := range p.NeedsPerson {
		fact(w, "needs a person", needLine(n))
	}
	routeFacts(w, p)
	if !p.Accepting {
		fact(w, "new jobs", "refused: printq printer accept "+p.Name)
	}
	fact(w, "jobs", fmt.Sprintf("%d pending, %d held, %d processing, %d stopped", p.Pending, p.Held, p.Processing, p.Stopped))
	if p.Default {
		fact(w, "default", "yes")
	}
	fact(w, "info", p.Info)
	fact(w, "location", p.Location)
	for _, name := range slices.Sorted(maps.Keys(p.Offers)) {
		fact(w, "offer", name+"="+p.Offers[name])
	}
	for _, name := range slices.Sorted(maps.Keys(p.Defaults)) {
		fact(w, "default option", name+"="+p.Defaults[name])
	}
	for _, network := range p.Networks {
		if slices.Contains(p.PlainNetworks, network) {
			network += ", also by IPP without TLS"
		}
		fact(w, "open to", network)
	}
	fact(w, "in doubt", p.InDoubt)
	if len(p.Devices) > 1 {
		fact(w, "pool", p.Pool)
	}
	if p.TTL != "0s" {
		fact(w, "ttl", p.TTL)
	}
	if p.HoldForRelease != "" {
		fact(w, "holds jobs", "until their owners release them, for up to "+p.HoldForRelease)
	}
	if p.Keep == "1ns" {
		fact(w, "keep", "none")
	} else {
		fact(w, "keep", p.Keep)
	}
	fact(w, "retention", p.Retention)
	fact(w, "durability", p.Durability)
	fact(w, "etag", strings.Trim(p.ETag, `"`))
	for _, warning := range p.Warnings {
		fact(w, "warning", warning.Message)
	}
	for i := range p.Status {
		fmt.Fprintln(w)
		deviceFacts(w, &p.Status[i])
	}
}

func deviceFacts(w io.Writer, d *api.Device) {
	fact(w, "device", d.URI)
	if d.Reason != "" {
		fact(w, "problem", d.Detail+" ("+d.Reason+")")
	}
	if d.Job != 0 {
		fact(w, "job", fmt.Sprintf("%d, %d printed", d.Job, d.Printed))
	}
	conditionFacts(w, d.Condition)
	fact(w, "about", d.About)
	fact(w, "class", d.Class)
	fact(w, "promise", d.Promise)
	fact(w, "identity", d.Identity)
	if d.Token != [2]uint64{} {
		fact(w, "token", fmt.Sprintf("term %d, index %d", d.Token[0], d.Token[1]))
	}
}
