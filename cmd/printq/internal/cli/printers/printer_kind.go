package printers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/ticket"
	"printq/printer/uri"
	"printq/printer/uri/field"
)

func kindHelp() string {
	var lines []string
	for _, k := range language.Kinds {
		lines = append(lines, fmt.Sprintf("  %-8s %s", k.Name, k.Words))
	}
	return strings.Join(lines, "\n")
}

// mayBeZebra reports whether only the TLS port is open, and only a person knows whether a Zebra is behind it.
func mayBeZebra(d *api.Detection) bool {
	return d.Device == "" && len(d.Candidates) == 1 && uri.Has(d.Candidates[0].Device, "tls")
}

// completeDevice returns the URI with what the flags or the person say, and notes that in d, which is nil if a URI was given.
func completeDevice(ctx context.Context, a *cli.App, device string, d *api.Detection, f addFlags) (_ string, err error) {
	k, paper := language.KindNamed(f.kind), f.paper
	switch {
	case fleet.AsksPerson(d):
		device = uri.Base(d.Candidates[0].Device)
		if f.site != "" {
			device = uri.With(device, "site", f.site)
		}
		if k == nil {
			if !a.Interactive() && fleet.IsStar(d) {
				return "", cli.Usage("a Star printer answers at %s, but its language is not known, so nothing was added: add --kind star for %s, or --kind starprnt for %s",
					d.Address, language.KindNamed("star").Words, language.KindNamed("starprnt").Words)
			} else if !a.Interactive() {
				return "", cli.Usage("a printer answers at %s, but does not tell its language, so nothing was added: say what it is with --kind %s", d.Address, fleet.KindNames())
			}
			why := fmt.Sprintf("%s answers at %s, but does not tell its language.", cmp.Or(d.Model, "A printer"), d.Address)
			if k, paper, err = askKind(ctx, a, why, paper); err != nil {
				return "", err
			}
		}
		d.Languages = []string{k.Language}
	case k != nil && k.Name == "zebra" && d != nil && uri.Has(d.Device, "tls") && uri.Get(d.Device, "status") == "zpl": // it has the kind's options
		k = nil
	case k != nil && d != nil:
		fmt.Fprintln(a.Stderr, "printq: warning: --kind is not used, because the printer has told what it is")
		k = nil
	}
	if k == nil && paper == "" && f.dpi == "" {
		return device, nil
	}
	scheme := uri.Scheme(device)
	if !field.HasOptions(device) {
		return "", cli.Usage("%s knows its language and paper: leave out --kind, --paper and --dpi, and choose the paper with --default media=SIZE", device)
	}
	dpi, err := fleet.ParseDPI(f.dpi)
	if f.dpi != "" && err != nil {
		return "", cli.Usage("--dpi: %v", err)
	}
	withDPI := func(device string) string { return uri.With(device, "dpi", strconv.Itoa(dpi)) }
	if dpi > 0 { // so that no resolution is assumed
		device = withDPI(device)
	}
	if k != nil {
		options := k.Options(scheme)
		options = slices.DeleteFunc(options, func(o string) bool { return o == "rewrite=on" && uri.Has(device, "rewrite") })
		if uri.Has(device, k.Quiet) || uri.Has(device, "status") || k.Asked && (uri.Has(device, "count") || uri.Has(device, "unit")) { // the person has chosen the queries
			options = options[:1]
		}
		var notes []string
		device, notes = quirk.Apply(uri.WithAll(device, options...), cmp.Or(d, new(api.Detection)).Model, k.Language)
		if l := language.Named(k.Language); l.NeedsLabelSize() && !uri.Has(device, "dpi") && uri.Get(device, "status") != "zpl" { // a Zebra reports it
			notes = append(notes, fmt.Sprintf("Its resolution is not known, so %d dpi is assumed: if it has 300 dpi, labels come out too small until you set --dpi 300 with printq printer edit.", l.DPI))
		}
		for _, note := range notes {
			fmt.Fprintln(a.Stderr, note)
		}
	}
	if dpi > 0 {
		device = withDPI(device) // again, because a model's quirks can replace it
	}
	if dpi > 0 && d != nil {
		d.DPI = dpi
		changeDetection(d, "dpi", withDPI)
	}
	if paper == "" {
		return device, nil
	}
	if paper, err = fleet.ParsePaper(paper); err != nil {
		return "", cli.Usage("--paper: %v", err)
	}
	if d != nil {
		if width, ok := ticket.RollWidth(paper); ok && d.LabelLength > 0 {
			paper = fmt.Sprintf("%gx%gmm", float64(width)/100, d.LabelLength)
		}
		d.Media = paper
		changeDetection(d, "media", func(device string) string { return withPaper(device, paper) })
	}
	return withPaper(device, paper), nil
}

// withPaper returns a device with the given paper, which replaces the length that the printer has reported.
func withPaper(device, paper string) string {
	return uri.With(uri.Without(device, "length"), "media", paper)
}

// changeDetection sets an option in all URIs of a detection, and drops the sentences that ask for it.
func changeDetection(d *api.Detection, option string, with func(device string) string) {
	if d.Device != "" {
		d.Device = with(d.Device)
	}
	for i := range d.Candidates {
		if c := &d.Candidates[i]; field.HasOptions(c.Device) {
			sentences := slices.DeleteFunc(strings.SplitAfter(c.Note, ". "), func(s string) bool { return strings.Contains(s, " &"+option+"=") })
			c.Device, c.Note = with(c.Device), strings.TrimSpace(strings.Join(sentences, ""))
			if c.ShortDevice != "" {
				c.ShortDevice = with(c.ShortDevice)
			}
		}
	}
}

// askKind asks the person at the terminal what the printer is, and for the size of its labels unless that is given.
func askKind(ctx context.Context, a *cli.App, why, paper string) (k *language.Kind, _ string, err error) {
	fmt.Fprintln(a.Stderr, cli.Printable(why), "What is it?")
	for i, k := range language.Kinds {
		fmt.Fprintf(a.Stderr, " %2d  %s\n", i+1, k.Words)
	}
	fmt.Fprintln(a.Stderr, "Its manual or its configuration page names the language. With the wrong one, it prints nonsense.")
	err = a.Ask(ctx, "Number: ", "nothing was added", func(answer string) error {
		if n, _ := strconv.Atoi(answer); n >= 1 && n <= len(language.Kinds) {
			k = &language.Kinds[n-1]
		} else if k = language.KindNamed(answer); k == nil {
			return fmt.Errorf("want a number from 1 to %d", len(language.Kinds))
		}
		return nil
	})
	if err == nil && language.Named(k.Language).NeedsLabelSize() && paper == "" {
		err = a.Ask(ctx, "Width and height of a label, such as 100x50mm or 4x6in (Enter: the size of each page): ", "nothing was added", func(answer string) (err error) {
			paper = ""
			if answer != "" {
				paper, err = fleet.ParsePaper(answer)
			}
			return err
		})
	}
	return k, paper, err
}
