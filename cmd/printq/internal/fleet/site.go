package fleet

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"printq/http/api"
	"printq/internal/printersetting"
	"printq/queue"
)

// AtSite returns the URI of a device at a site. A path such as /dev/usb/lp0 stands for its file: URI. Without a site, nothing changes.
func AtSite(uri, site string) (string, error) {
	switch named := queue.SiteOf(uri); {
	case site == "", named == site:
		return uri, nil
	case named != "":
		return "", fmt.Errorf("the device names the site %.64s, but the site is given as %s: leave out one of them", named, site)
	case strings.HasPrefix(uri, "/"):
		uri = "file:" + uri
	}
	separator := "?"
	if strings.Contains(uri, "?") {
		separator = "&"
	}
	return uri + separator + "site=" + url.QueryEscape(site), nil
}

// SocketAt returns the URI of a raw TCP printer at an address, as an example for messages.
func SocketAt(address, site string) string {
	uri, _ := AtSite("socket://"+Authority(address), site) // an address names no site
	return uri
}

// IsAddress reports whether a device is given by a bare address, and not by a URI or, at a site, a path.
func IsAddress(device, site string) bool {
	return isBare(device) && (site == "" || !strings.HasPrefix(device, "/"))
}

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
// In a cluster without sites the column is ignored: many lists have one for the building.
func (l *List) CheckSites(sites []api.Site) {
	if len(sites) == 0 && len(l.Rows) > 0 {
		l.warn(l.Rows[0].Place, "the column site is ignored, because the cluster has no sites: see printq site add")
		for _, r := range l.Rows {
			delete(r.Cells, siteColumn)
		}
		return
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
