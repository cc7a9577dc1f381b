package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"printq/http/api"
	"printq/internal/texts"
	"printq/internal/winpath"
	"printq/printer/printersetting"
	"printq/printer/uri"
	"printq/queue"
)

// AtSite returns the URI of a device at a site. A path such as /dev/usb/lp0 or COM3 stands for its file: URI. Without a site, nothing changes.
func AtSite(device, site string) (string, error) {
	switch named := queue.SiteOf(device); {
	case site == "", named == site:
		return device, nil
	case named != "":
		return "", fmt.Errorf("the device names the site %.64s, but the site is given as %s: leave out one of them", named, site)
	case strings.HasPrefix(device, "/"):
		device = "file:" + device
	case isWindowsDevice(device):
		device = winpath.ToURI(device)
	}
	return uri.With(device, "site", site), nil
}

// socketAt returns the URI of a raw TCP printer at an address, as an example for messages.
func socketAt(address, site string) string {
	uri, _ := AtSite("socket://"+Authority(address), site) // an address names no site
	return uri
}

// IsAddress reports whether a device is given by a bare address, and not by a URI or, at a site, a path.
func IsAddress(device, site string) bool {
	return isBare(device) && winpath.OfURI(device) == "" && (site == "" || !strings.HasPrefix(device, "/") && !isWindowsDevice(device))
}

// isWindowsDevice reports whether a text is the name or the URI of a Windows port or file.
func isWindowsDevice(text string) bool { return winpath.OfURI(winpath.ToURI(text)) != "" }

// LeavesSite reports whether a printer at a site gets only devices that are at none, as when the site was forgotten.
func LeavesSite(old, devices []string) bool {
	hasSite := func(uri string) bool { return queue.SiteOf(uri) != "" }
	return len(old) > 0 && hasSite(old[0]) && len(devices) > 0 && !slices.ContainsFunc(devices, hasSite)
}

// UsesSites reports whether a row names a site in the column site.
func (l *List) UsesSites() bool {
	return slices.ContainsFunc(l.Rows, func(r *Row) bool { return r.Cells[siteColumn] != "" })
}

// CheckSites refuses the rows that name another site than these. Ignoring the cell would make the members dial its address.
// Many lists have such a column for the building, so it is ignored in a file in which no cell resembles the name of a site.
func (l *List) CheckSites(sites []api.Site) {
	meant, first := map[string]bool{}, map[string]*Row{} // by file
	for _, r := range l.Rows {
		if cell := r.Cells[siteColumn]; cell != "" && !meant[r.File] {
			first[r.File] = cmp.Or(first[r.File], r)
			meant[r.File] = slices.ContainsFunc(sites, func(s api.Site) bool { return resembles(cell, s.Name) })
		}
	}
	for _, r := range l.Rows {
		if first[r.File] == nil || meant[r.File] {
			continue
		}
		delete(r.Cells, siteColumn)
		if r == first[r.File] {
			l.warn(r.Place, "the column site is ignored, because it names no site of this cluster: see printq site add")
		}
	}
	exists := map[string]bool{"": true}
	for _, s := range sites {
		exists[s.Name] = true
	}
	for _, r := range l.taken() {
		if !exists[r.site(nil)] {
			l.refuse(r, "there is no site %.64q: add it with printq site add, or rename the column site if it means something else", r.Cells[siteColumn])
		}
	}
}

// resembles reports whether a cell is the name of a site, that name mistyped, or that of another site with only another number.
func resembles(cell, site string) bool {
	letters := func(name string) string {
		return strings.Join(strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) }), "")
	}
	cell, site = letters(cell), letters(site)
	return cell == site || len(site) > 3 && len(cell) <= len(site)+2 && texts.Distance(cell, site) <= 2
}

// site returns where the addresses of a row are. Without the column, that is where its printer has its first device.
func (r *Row) site(devices []string) string {
	if name, given := r.Cells[siteColumn]; given || len(devices) == 0 {
		return strings.ToLower(name)
	}
	return queue.SiteOf(devices[0])
}

// putAtSite gives a row its devices, at a site if one is named.
func (l *List) putAtSite(r *Row, site string, uris []string) {
	for i := range uris {
		var err error
		if uris[i], err = AtSite(uris[i], site); err != nil {
			l.refuse(r, "%v", err)
			return
		}
	}
	r.Cells[deviceColumn] = strings.Join(uris, " ")
}

// placeDevices applies the column site to a row without addresses. Its printer has the devices own.
func (l *List) placeDevices(r *Row, own []string) {
	site := r.site(nil)
	switch _, hasDevices := r.Cells[deviceColumn]; {
	case site == "" && r.site(own) != "" && LeavesSite(own, printersetting.SplitDevices(r.Cells[deviceColumn])):
		l.warn(r.Place, "it moves from the site %s to the members' own network: if that is not meant, add a column site", r.site(own))
	case site == "":
	case r.Cells[deviceColumn] != "":
		l.putAtSite(r, site, printersetting.SplitDevices(r.Cells[deviceColumn]))
	case !hasDevices && slices.ContainsFunc(own, func(uri string) bool { return queue.SiteOf(uri) != site }):
		l.refuse(r, "it is not at the site %s: to move it there, give its address in a column device", site)
	}
}
