package fleet

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"

	"printq/http/api"
	"printq/printer/device"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/uri"
	"printq/queue"
)

// A Finding is what is at an address, or in Err why the cluster has refused to look.
type Finding struct {
	Detection *api.Detection
	Err       error
}

// A Detector returns a finding for each address.
type Detector func([]api.Detect) ([]Finding, error)

// device returns the URI that was found, or why there is none. The causes name no address, so that equal ones are shown once.
func (f Finding) device() (uri, cause string) {
	switch d := f.Detection; {
	case f.Err != nil:
		return "", f.Err.Error()
	case d == nil:
		return "", "its address was not asked"
	case d.Device != "":
		return DeviceOf(d), ""
	case d.InUse:
		return "", cmp.Or(d.UsedBy, "another printer") + " prints at its address already"
	case d.Ask != "":
		return "", "the printer at its address does not tell its language"
	case d.Found:
		return "", strings.TrimSuffix(d.Summary, ".")
	}
	return "", "no printer answers at its address"
}

// DeviceOf returns the URI to store for the printer that was detected, or "".
func DeviceOf(d *api.Detection) string {
	if i := slices.IndexFunc(d.Candidates, func(c api.Candidate) bool { return c.Device == d.Device }); i >= 0 {
		return cmp.Or(d.Candidates[i].ShortDevice, d.Device)
	}
	return d.Device
}

// A wish is a row whose devices are not all known yet. Each of its places is a URI or a bare address.
type wish struct {
	*Row
	places []string
	// site is where its addresses are; empty: on the members' network.
	site string
	// guess is the warning for an address that is taken for socket://. Without one, such a row is refused.
	guess string
	// ports says that its places are ports of Windows.
	ports bool
}

// address returns what detection is asked about a place, or "". The URI of a raw port of Windows, or of a raw queue of CUPS, says no
// more than its address.
func (w wish) address(place string) string {
	if isBare(place) {
		return place
	}
	onlyAddress := w.rawSocket || w.ports && place == uri.Base(place)
	if u, err := url.Parse(place); err == nil && u.Scheme == "socket" && (w.rollDriver != "" || onlyAddress) {
		return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), uri.DefaultPort(u.Scheme)))
	}
	return ""
}

func isBare(place string) bool { return !strings.Contains(place, ":/") }

// grant gives rows the devices at their addresses. Each address is asked once.
func (l *List) grant(wishes []wish, detect Detector) error {
	var questions []api.Detect
	findings := map[siteHost]Finding{}
	for _, w := range wishes {
		for _, place := range w.places {
			at := siteHost{w.site, w.address(place)}
			if _, asked := findings[at]; at.name != "" && !asked && uri.Get(place, "snmp") != "off" { // detection uses SNMP
				findings[at], questions = Finding{}, append(questions, api.Detect{Address: at.name, Printer: w.Name, Site: w.site})
			}
		}
	}
	if detect != nil && len(questions) > 0 {
		answers, err := detect(questions)
		if err != nil {
			return err
		}
		for i, q := range questions {
			findings[siteHost{q.Site, q.Address}] = answers[i]
		}
	}
	for _, w := range wishes {
		l.grantOne(w, findings)
	}
	return nil
}

func (l *List) grantOne(w wish, findings map[siteHost]Finding) {
	var uris []string
	for _, place := range w.places {
		found := findings[siteHost{w.site, w.address(place)}]
		uri, cause := found.device()
		kind := language.KindNamed(w.Cells[kindColumn])
		switch {
		case w.rollDriver != "":
			uri = l.withFinding(w.Row, place, found.Detection)
		case uri != "":
			uri = l.withModel(w.Row, uri, cmp.Or(found.Detection.Languages...))
		case kind != nil && AsksPerson(found.Detection):
			uri = l.ofKind(found.Detection, *kind)
		case !isBare(place):
			uri = l.withDriver(w.Row, place)
		case w.guess == "" && found.Detection != nil && found.Detection.InUse:
			l.refuse(w.Row, "%s: to share its device, name that printer in alias_of instead", cause)
			return
		case w.guess == "" && IsStar(found.Detection):
			l.refuse(w.Row, "%s: it is a Star printer, so add a column kind with star, or with starprnt for an mC-Print, mPOP or TSP100IV", cause)
			return
		case w.guess == "" && found.Detection != nil && found.Detection.Ask != "":
			l.refuse(w.Row, "%s: add a column kind with %s", cause, KindNames())
			return
		case w.guess == "":
			l.refuse(w.Row, "%s: write a device URI instead, such as %s", cause, socketAt(place, w.site))
			return
		default:
			uri = l.withDriver(w.Row, "socket://"+place)
			l.warn(w.Place, "%s, so %s", cause, w.guess)
		}
		if !hasAutoWindow(place) && found.Detection != nil && hasAutoWindow(found.Detection.Device) {
			l.note(w.Row, device.AutoWindow)
		}
		uris = append(uris, uri)
	}
	l.putAtSite(w.Row, w.site, uris)
}

func hasAutoWindow(device string) bool { return strings.EqualFold(uri.Get(device, "window"), "auto") }

// AsksPerson reports whether a port is open, and only a person knows what is behind it. d may be nil.
func AsksPerson(d *api.Detection) bool { return d != nil && d.Ask != "" && len(d.Candidates) > 0 }

// IsStar reports whether detection has found a Star printer, but not its language. d may be nil.
func IsStar(d *api.Detection) bool {
	return d != nil && d.Ask != "" && strings.HasPrefix(d.Model, "Star ")
}

// withQuirks adds the options that a model needs to a device.
func (l *List) withQuirks(r *Row, device, model, speaks string) string {
	device, notes := quirk.Apply(device, model, speaks)
	for _, note := range notes {
		l.note(r, note)
	}
	return device
}

// note turns a sentence into a warning.
func (l *List) note(r *Row, sentence string) {
	l.warn(r.Place, "%s", strings.ToLower(sentence[:1])+strings.TrimSuffix(sentence[1:], "."))
}

// isAt reports whether a device has the host of a bare address, and its port if it names one.
func isAt(device, address string) bool {
	u, err := url.Parse(device)
	port := (&url.URL{Host: address}).Port()
	return err == nil && hostOf(device) == hostOf(address) && (port == "" || port == cmp.Or(u.Port(), uri.DefaultPort(u.Scheme)))
}

// known returns the device that a printer of the list has at an address already, or "". The row's own devices come first.
// That of another printer counts only if it is the one device there, on the port that is named or usual: a print server has many.
func known(address, site string, own []string, byHost map[siteHost][]string) string {
	elsewhere := func(uri string) bool { return !isAt(uri, address) || queue.SiteOf(uri) != site }
	if mine := slices.DeleteFunc(slices.Clone(own), elsewhere); len(mine) > 0 {
		return mine[0]
	}
	if others := slices.DeleteFunc(slices.Clone(byHost[siteHost{site, hostOf(address)}]), elsewhere); len(others) == 1 {
		u, _ := url.Parse(others[0]) // isAt has parsed it
		if usual := uri.DefaultPort(u.Scheme); usual != "" && u.Scheme != "head" && (u.Port() == "" || u.Port() == usual || strings.HasSuffix(address, ":"+u.Port())) {
			return others[0]
		}
	}
	return ""
}
