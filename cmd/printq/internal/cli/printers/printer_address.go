package printers

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/language"
	"printq/printer/uri"
	"printq/printer/uri/field"
	"printq/queue"
)

// withAddresses returns a printer's devices after the changes of --address, each of which is NEW or OLD=NEW.
func withAddresses(p *api.Printer, changes []string) ([]string, error) {
	switch {
	case p.AliasOf != "":
		return nil, cli.Usage("printer %s is an alias: change the device of %s instead", p.Name, p.AliasOf)
	case len(p.Devices) == 0:
		return nil, cli.Usage("printer %s has no device: set one with --device", p.Name)
	}
	devices, changed := slices.Clone(p.Devices), map[int]bool{}
	for _, address := range changes {
		old := ""
		if strings.Contains(uri.Base(address), "=") {
			old, address, _ = strings.Cut(address, "=")
		}
		i, err := deviceAt(p, old)
		if err != nil {
			return nil, err
		}
		if changed[i] {
			return nil, cli.Usage("--address is given twice for %s: to make a pool, repeat --device", field.Address(p.Devices[i]))
		}
		changed[i] = true
		if devices[i], err = field.WithAddress(devices[i], address); err != nil {
			return nil, cli.Usage("--address: %v", err)
		}
	}
	return devices, nil
}

// checkSecurePrinting refuses to move a receipt printer to an Epson that does not print what port 9100 gets.
// moved has the new URI of each device. An address that cannot be examined is accepted.
func checkSecurePrinting(ctx context.Context, c *client.Client, p *api.Printer, moved []string) error {
	for i, device := range moved {
		host, port := uri.HostOf(device)
		speaks := language.Named(cmp.Or(uri.Get(device, "status"), uri.Get(device, "speaks"))).Keyword
		if device == p.Devices[i] || uri.Scheme(device) != "socket" || cmp.Or(port, "9100") != "9100" || speaks != "escpos" {
			continue
		}
		switch d, err := detect(ctx, c, api.Detect{Address: net.JoinHostPort(host, "9100"), Printer: p.Name, Site: queue.SiteOf(device)}); {
		case err != nil, d.InUse:
		case d.Found && len(d.Candidates) == 0:
			return fmt.Errorf("nothing was changed: %s", cli.Printable(d.Summary))
		case uri.Has(d.Device, "tls") && uri.Get(d.Device, "status") == "escpos":
			if media := uri.Get(device, "media"); media != "" {
				d.Device = uri.With(d.Device, "media", media)
			}
			after := *p
			after.Devices = moved
			return fmt.Errorf("nothing was changed: %s is an Epson that answers with TLS. With Secure Printing, it does not print what port 9100 gets. Use %s",
				host, cli.Printable(editCommand(&after, device, d.Device)))
		}
	}
	return nil
}

// deviceAt returns the index of the only device with an address, which may lack its port and path. An empty address matches all.
func deviceAt(p *api.Printer, address string) (int, error) {
	var exact, partial []int
	var all []string
	for i, device := range p.Devices {
		all = append(all, field.Address(device))
		if all[i] == address {
			exact = append(exact, i)
		} else if moved, _ := field.WithAddress(device, address); address == "" || strings.EqualFold(moved, device) {
			partial = append(partial, i)
		}
	}
	switch {
	case len(exact) > 1: // at different sites or members
		return 0, cli.Usage("printer %s has several devices at %s: give all their URIs with --device", p.Name, address)
	case len(exact) == 1:
		return exact[0], nil
	case len(partial) == 1:
		return partial[0], nil
	}
	return 0, cli.Usage("say which device of printer %s to change: use --address OLD=NEW, where OLD is %s", p.Name, strings.Join(all, " or "))
}
