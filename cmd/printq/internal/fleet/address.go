package fleet

import (
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"printq/http/api"
	"printq/internal/printersetting"
)

// resolveAddresses gives new printers the devices that their addresses or Windows ports stand for. An address says less than
// a URI, so a printer that exists keeps its devices.
func (l *List) resolveAddresses(current map[string]*api.Printer) {
	for _, r := range l.taken() {
		address, port := r.Cells[addressColumn], r.Cells[portColumn]
		if address+port == "" || r.Cells[aliasColumn] != "" {
			continue
		}
		uris, note, err := devicesAt(address)
		if address == "" {
			uris, note, err = devicesOfPorts(port)
		}
		switch p := current[r.Name]; {
		case p != nil:
			l.keepDevices(r, p, uris)
		case err != nil:
			l.refuse(r, "%v", err)
		default:
			r.Cells[deviceColumn] = strings.Join(l.withDriver(r, uris), " ")
			if note != "" {
				l.warn(r.Place, "%s", note)
			}
		}
	}
}

// keepDevices makes a row name the devices that its printer has, so that other rows with that address become its aliases.
func (l *List) keepDevices(r *Row, p *api.Printer, uris []string) {
	if p.AliasOf != "" {
		r.Cells[aliasColumn] = p.AliasOf // an empty cell would leave it with neither
		return
	}
	r.Cells[deviceColumn] = printersetting.Find("devices").Cell(p)
	for _, uri := range uris {
		if !slices.ContainsFunc(p.Devices, func(has string) bool { return hostOf(has) == hostOf(uri) }) {
			l.warn(r.Place, "it has another address than in the file, and keeps its device: change that in a column device, or with printq printer edit")
			return
		}
	}
}

func hostOf(uri string) string {
	u, err := url.Parse(uri)
	if err != nil {
		return uri
	}
	return strings.ToLower(u.Hostname())
}

// hostName matches a name in DNS with an optional port. Its last label has a letter, unlike that of a mistyped IP address.
var hostName = regexp.MustCompile(`^([\w-]+\.)*[A-Za-z][\w-]*\.?(:\d+)?$`)

// devicesAt returns the devices for a cell with IP addresses, host names or URIs, and what to tell about them.
func devicesAt(cell string) (uris []string, note string, err error) {
	if strings.Contains(cell, ":/") {
		return printersetting.SplitDevices(cell), "", nil
	}
	for _, host := range strings.FieldsFunc(cell, func(r rune) bool { return r == ',' || r == ';' }) {
		host = strings.TrimSpace(host)
		ip, notIP := netip.ParseAddr(host)
		_, notWithPort := netip.ParseAddrPort(host)
		switch {
		case notIP == nil && ip.Is6():
			host = "[" + host + "]"
		case notIP != nil && notWithPort != nil && !(hostName.MatchString(host) && strings.Contains(host, ".")): // such as DHCP or none
			return nil, "", fmt.Errorf("%.64q is neither an IP address, such as 10.0.0.7, nor a full host name", host)
		}
		uris = append(uris, "socket://"+host)
	}
	return uris, "its address is taken for a raw TCP printer, socket://: for IPP or LPD, give the URI in a column device", nil
}
