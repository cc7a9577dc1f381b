package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/http/api"
	"printq/printer/language"
	"printq/printer/printersetting"
	"printq/printer/uri"
	"printq/queue"
)

// endpoint is equal for all spellings of a device.
func endpoint(uri string) string {
	at, member, err := queue.DeviceEndpoint(uri)
	if err != nil {
		return uri // the server says what is wrong with it
	}
	return at + " " + member
}

// A claim is a row with the devices that it names.
type claim struct {
	*Row
	uris []string
}

// shareDevices makes aliases of rows whose devices another row has, since a device belongs to one printer.
func (l *List) shareDevices(current map[string]*api.Printer) {
	var claims []*claim
	for _, r := range l.taken() {
		if uris := printersetting.SplitDevices(r.Cells[deviceColumn]); len(uris) > 0 && r.Cells[aliasColumn] == "" {
			claims = append(claims, &claim{r, uris})
		}
	}
	// A pool comes before its parts. Among equals, a printer keeps the devices that it has, and one that is paused would
	// stop its aliases.
	rank := func(c *claim) int {
		if p := current[c.Name]; p != nil && len(p.Devices) > 0 && endpoint(p.Devices[0]) == endpoint(c.uris[0]) {
			return 0
		} else if !isYes(c.Cells["paused"]) {
			return 1
		}
		return 2
	}
	slices.SortStableFunc(claims, func(a, b *claim) int { return cmp.Or(len(b.uris)-len(a.uris), rank(a)-rank(b)) })
	owners := map[string]*claim{}
	for _, c := range claims {
		if i := slices.IndexFunc(c.uris, func(uri string) bool { return owners[endpoint(uri)] != nil }); i >= 0 {
			l.share(c, owners[endpoint(c.uris[i])])
			continue
		}
		for _, uri := range c.uris {
			owners[endpoint(uri)] = c
		}
	}
}

// share makes c an alias of the owner of one of its devices, or refuses it.
func (l *List) share(c, owner *claim) {
	uris := slices.Clone(owner.uris)
	for _, uri := range c.uris {
		i := slices.IndexFunc(uris, func(other string) bool { return endpoint(other) == endpoint(uri) })
		if i < 0 || len(c.uris) < len(uris) && !owner.isClass {
			l.refuse(c.Row, "it shares only some devices with %s (line %d), and a device belongs to one printer", owner.Name, owner.Line)
			return
		}
		var err error
		if uris[i], err = withOptions(uris[i], uri); err != nil {
			l.refuse(c.Row, "%s (line %d) has the same device with other options: %v", owner.Name, owner.Line, err)
			return
		}
		if usesTLS(uri) && !usesTLS(uris[i]) {
			l.warn(c.Place, "its jobs will be sent without TLS, as those of %s: to prevent that, make the URIs equal", owner.Name)
		}
	}
	if len(c.uris) < len(uris) {
		l.warn(c.Place, "it becomes an alias of the pool %s, so its jobs may come out of any device of that class: to prevent that, leave the class out", owner.Name)
	} else {
		l.warn(c.Place, "it has the same device as another row, and becomes an alias of that printer")
	}
	owner.uris, owner.Cells[deviceColumn] = uris, strings.Join(uris, " ")
	c.Cells[deviceColumn], c.Cells[aliasColumn] = "", owner.Name
}

// fromDriver says where the options come from that an import adds to the URI of a CUPS queue.
var fromDriver = map[string]string{"dpi": " (in CUPS, the option Resolution)", "speaks": " (in CUPS, the driver)"}

// allForSheets reports whether a list has only languages of office printers, which one printer may all have.
func allForSheets(list string) bool {
	return !slices.ContainsFunc(strings.Split(list, ","), func(name string) bool {
		l := language.Named(name)
		return l.Paper != language.Sheets || l.RenderedAs != ""
	})
}

// withLanguages adds to a list of languages those that only another one has.
func withLanguages(list, other string) string {
	for language := range strings.SplitSeq(other, ",") {
		if !slices.Contains(strings.Split(list, ","), language) {
			list += "," + language
		}
	}
	return list
}

// withOptions adds to a URI the options that only another one has. It returns an error if they give one different values,
// except for office languages, which add up.
func withOptions(device, other string) (string, error) {
	for _, name := range uri.Names(other) {
		switch ours, theirs := uri.Get(device, name), uri.Get(other, name); {
		case !uri.Has(device, name):
			device = uri.With(device, name, theirs)
		case ours == theirs:
		case name == "speaks" && allForSheets(ours+","+theirs):
			device = uri.With(device, name, withLanguages(ours, theirs))
		default:
			return device, fmt.Errorf("%.32s=%.64s there, but %.32s=%.64s here%s. A device has only one: correct the one that is wrong", name, ours, name, theirs, fromDriver[name])
		}
	}
	return device, nil
}
