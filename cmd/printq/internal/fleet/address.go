package fleet

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"printq/http/api"
	"printq/internal/texts"
	"printq/printer/printersetting"
	"printq/printer/uri"
	"printq/queue"
)

// resolveAddresses gives rows the devices that their addresses or Windows ports stand for. An address says less than a URI, so
// one at which a printer of the list has a device means that device, and is not asked again.
func (l *List) resolveAddresses(current map[string]*api.Printer, detect Detector) error {
	byHost := map[siteHost][]string{}
	for _, r := range l.taken() {
		for _, uri := range cmp.Or(current[r.Name], newPrinter()).Devices {
			at := siteHost{queue.SiteOf(uri), hostOf(uri)}
			byHost[at] = append(byHost[at], uri)
		}
	}
	l.preferDrivers()
	var wishes []wish
	for _, r := range l.taken() {
		w, err := wishOf(r)
		p := current[r.Name]
		var own []string
		if p != nil {
			own = cmp.Or(current[p.AliasOf], p).Devices
		}
		w.site = r.site(own)
		switch {
		case len(w.places) == 0 && err == nil:
			l.placeDevices(r, own)
		case p != nil && r.Cells[deviceColumn] == "": // only the column device changes a device
			l.keepDevices(w, p)
		case err != nil:
			l.refuse(r, "%v", err)
		case r.rollDriver != "":
			if stored := known(w.address(w.places[0]), w.site, own, byHost); stored != "" || p != nil {
				r.Cells[deviceColumn] = withQueriesOf(stored, w.places[0])
				l.placeDevices(r, own)
			} else {
				wishes = append(wishes, w)
			}
		case r.rawSocket:
			r.Cells[deviceColumn] = cmp.Or(known(w.address(w.places[0]), w.site, own, byHost), w.places[0])
			l.placeDevices(r, own)
		default:
			for i, place := range w.places {
				if address := w.address(place); address != "" {
					w.places[i] = cmp.Or(known(address, w.site, own, byHost), place)
				}
			}
			if p != nil && p.AliasOf != "" && slices.Equal(w.places, own) {
				r.Cells[deviceColumn], r.Cells[aliasColumn] = "", p.AliasOf
			} else {
				wishes = append(wishes, w)
			}
		}
	}
	return l.grant(wishes, detect)
}

// preferDrivers keeps a raw queue from being detected if another row describes its device. Both then share that row's device.
func (l *List) preferDrivers() {
	described := map[string]bool{}
	for _, r := range l.taken() {
		if !r.rawSocket {
			described[endpoint(r.Cells[deviceColumn])] = true
		}
	}
	for _, r := range l.taken() {
		r.rawSocket = r.rawSocket && !described[endpoint(r.Cells[deviceColumn])]
	}
}

// A siteHost is a name or an IP address at a site, or on the members' network. Every shop may have the same addresses.
type siteHost struct{ site, name string }

// addressCell matches a cell of the column device that is meant as addresses: it has no scheme and no path.
var addressCell = texts.LazyRegexp(`^[^/]*\.[^/]*$|^[\d:[][^/]*$|^[^/]*::[^/]*$`)

// wishOf returns a wish without places if the row names its devices by URIs, or has none.
func wishOf(r *Row) (w wish, err error) {
	w.Row = r
	switch {
	case r.Cells[aliasColumn] != "", isWindowsDevice(r.Cells[deviceColumn]):
	case r.rollDriver != "", r.rawSocket:
		w.places = []string{r.Cells[deviceColumn]}
	case addressCell().MatchString(r.Cells[deviceColumn]):
		w.places, err = placesAt(strings.Join(strings.Fields(r.Cells[deviceColumn]), ","))
	case r.Cells[addressColumn] != "":
		w.places, err = placesAt(r.Cells[addressColumn])
		w.guess = "it is taken for a raw TCP printer, socket://: for IPP, LPD or a language, give the URI in a column device"
	case r.Cells[portColumn] != "":
		w.places, err = placesOfPorts(r.Cells[portColumn])
		w.ports = true
		w.guess = "the name of its port is taken for the address of a raw TCP printer, socket://, but the port may have another address or use LPR: " +
			"the PowerShell command in printq printers apply --help exports what is set"
	}
	return w, err
}

// keepDevices makes a row name the devices that its printer has, so that other rows with that address become its aliases.
func (l *List) keepDevices(w wish, p *api.Printer) {
	r := w.Row
	if p.AliasOf != "" {
		r.Cells[aliasColumn] = p.AliasOf // an empty cell would leave it with neither
		return
	}
	r.Cells[deviceColumn] = printersetting.Find("devices").Cell(p)
	for _, uri := range w.places {
		if !slices.ContainsFunc(p.Devices, func(has string) bool { return hostOf(has) == hostOf(uri) && queue.SiteOf(has) == w.site }) {
			l.warn(r.Place, "it has another address than in the file, and keeps its device: change that in a column device, or with printq printer edit")
			return
		}
	}
}

// hostOf returns the host of a URI or a bare address.
func hostOf(place string) string {
	if isBare(place) {
		place = "//" + place
	}
	u, err := url.Parse(place)
	if err != nil {
		return place
	}
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil {
		return ip.String()
	}
	return strings.ToLower(u.Hostname())
}

// hostName matches a name in DNS with an optional port. Its last label has a letter, unlike that of a mistyped IP address.
var hostName = texts.LazyRegexp(`^([\w-]+\.)*[A-Za-z][\w-]*\.?(:\d+)?$`)

var leadingZero = texts.LazyRegexp(`\b0\d`)

// placesAt returns the IP addresses, host names or URIs in a cell.
func placesAt(cell string) (places []string, err error) {
	if !isBare(cell) {
		return printersetting.SplitDevices(cell), nil
	}
	for _, host := range strings.FieldsFunc(cell, func(r rune) bool { return r == ',' || r == ';' }) {
		host = strings.TrimSpace(host)
		_, notIP := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(host, "["), "]"))
		_, notWithPort := netip.ParseAddrPort(host)
		if notIP != nil && notWithPort != nil && !(hostName().MatchString(host) && strings.Contains(host, ".")) { // such as DHCP or none
			if _, _, err := uri.ParseAddress(host); err != nil && leadingZero().MatchString(host) { // it looks right, so say why it is not
				return nil, err
			}
			return nil, fmt.Errorf("%.64q is neither an IP address, such as 10.0.0.7, nor a full host name", host)
		}
		places = append(places, Authority(host))
	}
	return places, nil
}

// Authority returns an address as it is written in a URI.
func Authority(address string) string {
	if ip, err := netip.ParseAddr(address); err == nil && ip.Is6() {
		return "[" + address + "]"
	}
	return address
}
