package printers

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/device"
	"printq/printer/printersetting"
	"printq/printer/uri"
	"printq/queue"
)

func newPrinterShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show a printer, its settings and devices", Example: "  printq printer show office", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, c *client.Client, name string) error {
			p := new(api.Printer)
			if err := c.Get(ctx, client.PrinterPath(name), nil, p); err != nil {
				return err
			}
			return cli.PrintOne(a, p, func(w io.Writer) { printerFacts(w, p, localMember(ctx, a, c)) })
		}),
	}
}

// printerFacts describes a printer. local is the result of localMember.
func printerFacts(w io.Writer, p *api.Printer, local string) {
	cli.Fact(w, "printer", p.Name)
	cli.Fact(w, "state", printerState(p))
	cli.Fact(w, "why", StoppedWhy(p))
	if p.Reason != queue.RestartNeeded || p.PrintsAt != "" { // otherwise each device has its own step
		cli.Fact(w, "next step", Cure(p))
	}
	for _, n := range p.NeedsPerson {
		if !ofQueue(n) || Cure(p) == "" && p.Reason != queue.Reserved { // otherwise it repeats the lines above
			cli.Fact(w, "needs a person", needLine(n))
		}
	}
	routeFacts(w, p)
	if !p.Accepting {
		cli.Fact(w, "new jobs", "refused: printq printer accept "+p.Name)
	}
	cli.Fact(w, "jobs", fmt.Sprintf("%d pending, %d held, %d processing, %d stopped", p.Pending, p.Held, p.Processing, p.Stopped))
	if p.Default {
		cli.Fact(w, "default", "yes")
	}
	settingFacts(w, p)
	cli.Fact(w, "message", p.OperatorMessage)
	cli.Fact(w, "etag", strings.Trim(p.ETag, `"`))
	for _, warning := range p.Warnings {
		cli.Fact(w, "warning", warning.Message)
	}
	for i := range p.Status {
		fmt.Fprintln(w)
		deviceFacts(w, &p.Status[i])
		cli.Fact(w, "next step", queue.RestartStep(p.Name, p.Status[i].AwaitsRestart))
		cli.Fact(w, "checked", lastCheck(p, &p.Status[i]))
		cli.Fact(w, "advice", countAdvice(p, &p.Status[i]))
		cli.Fact(w, "advice", usbAdvice(p, p.Status[i].URI, local))
	}
}

// shownFirst are the settings whose lines come first. The others follow in the order of the table.
var shownFirst = []string{"info", "location", "offers", "defaults", "networks", "in_doubt", "pool", "ttl", "hold_for_release"}

func settingFacts(w io.Writer, p *api.Printer) {
	for _, name := range shownFirst {
		settingLines(w, printersetting.Find(name), p)
	}
	for _, s := range printersetting.Table {
		if s.Label != "" && !slices.Contains(shownFirst, s.Name) {
			settingLines(w, s, p)
		}
	}
}

func settingLines(w io.Writer, s *printersetting.Setting, p *api.Printer) {
	for _, text := range s.Texts(p) {
		switch {
		case s.Name == "pool" && len(p.Devices) < 2:
			continue
		case s.Name == "networks" && slices.Contains(p.PlainNetworks, text):
			text += ", also by IPP without TLS"
		case s.Name == "hold_for_release" && text != "":
			text = "until their owners release them, for up to " + text
		}
		cli.Fact(w, s.Label, text)
	}
}

func deviceFacts(w io.Writer, d *api.Device) {
	cli.Fact(w, "device", d.URI)
	cli.Fact(w, "driven as", d.EffectiveURI)
	if d.Reason != "" {
		source := "reported by the printer"
		if d.Reason == queue.Drawing {
			source = "a page is slow to render"
		}
		cli.Fact(w, "problem", cmp.Or(d.Detail, queue.Trouble(d.Reason), source)+" ("+d.Reason+")")
	}
	if d.Job != 0 {
		verb := "printed"
		switch device.Promise(d.PromiseKeyword) {
		case device.PromiseRelayed, device.PromiseWatched, device.PromiseSent:
			verb = "sent"
		}
		cli.Fact(w, "job", fmt.Sprintf("%d, %d %s", d.Job, d.Printed, verb))
	}
	for _, id := range d.Following {
		cli.Fact(w, "then job", id)
	}
	conditionFacts(w, d.Condition)
	cli.Fact(w, "about", d.About)
	cli.Fact(w, "class", d.Class)
	cli.Fact(w, "promise", cmp.Or(device.Promise(d.PromiseKeyword).Given(d.About).SummaryAt(d.URI), d.Promise))
	cli.Fact(w, "identity", d.Identity)
}

// lastCheck says when a device was last checked, and with what result. It is empty if the device cannot be checked.
func lastCheck(p *api.Printer, d *api.Device) string {
	c := d.LastCheck
	if c == nil {
		return ""
	}
	command := "printq printer check " + cli.ShellWord(cmp.Or(p.AliasOf, p.Name))
	if c.Time.IsZero() {
		return "never: " + command + " tests whether its reports can be trusted"
	}
	text := c.Time.Local().Format("2006-01-02 15:04") + ", " + c.Result
	if c.Result == "incomplete" {
		text += ": nothing was bad, but some steps did not run or showed nothing; run " + command + `, and answer "Turn the printer on" with all`
	}
	if len(c.Problems) > 0 {
		text += ": " + strings.Join(c.Problems, ", ")
		if c.Promise != "" && confirms(d.PromiseKeyword) && !confirms(c.Promise) {
			text += "; the check does not support the promise above: use the device URI that it recommended"
		}
	}
	return text
}

// confirms reports whether jobs are confirmed under the promise with this keyword.
func confirms(keyword string) bool {
	return device.ComparePromises(device.Promise(keyword), device.PromiseConfirmed) <= 0
}

// countAdvice recommends count=on where printq cannot find out whether a printer has a counter. It is empty for any other device.
func countAdvice(p *api.Printer, d *api.Device) string {
	const gain = "If this is a Zebra with a label count, count=on confirms its jobs, and far fewer are in doubt after a failure: "
	switch effective := cmp.Or(d.EffectiveURI, d.URI); {
	case uri.Has(effective, "count"), uri.Has(effective, "unit"):
		return ""
	case uri.Scheme(d.URI) == "file" && strings.EqualFold(uri.Get(d.URI, "status"), "zpl"):
		return gain + editCommand(p, d.URI, uri.With(d.URI, "count", "on"))
	case uri.Scheme(d.URI) == "head" && strings.HasSuffix(d.About, device.UncountedLabels):
		// Without adoption, the leader keeps what it has learned of the device from before the agent's restart.
		return gain + "add it to the print agent's --device, and restart the agent. When the printer has no jobs, run printq printer adopt " + cli.ShellWord(p.Name)
	}
	return cutCountAdvice(p, d.URI, d.URI, d.PromiseKeyword)
}

// cutCountAdvice is countAdvice for receipts. Its command replaces the device old by proposed with count=on.
func cutCountAdvice(p *api.Printer, old, proposed, keyword string) string {
	if !strings.EqualFold(uri.Get(proposed, "status"), "escpos") || uri.Has(proposed, "count") || uri.Has(proposed, "unit") {
		return ""
	}
	command := editCommand(p, old, uri.With(proposed, "count", "on"))
	switch {
	case keyword != device.PromiseConfirmed.Keyword() && keyword != device.PromiseExact.Keyword():
		return ""
	case uri.Has(proposed, "site"):
		return "If this printer is made by Epson, count=on can confirm a receipt that would be in doubt after a crash of the agent: " + command
	}
	return "If this printer is made by Epson, count=on can confirm a receipt that would be in doubt after a failover: " + command
}
