package queue

import (
	"cmp"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"printq/internal/device/winpath"
)

// An address says which device a URI means. Two URIs that differ only in spelling have the same address.
type address struct {
	// location is the URI without its query: scheme and host in lower case, the path cleaned.
	location string
	// member is the only member that reaches the device, because it is a file or a port of that member's host; empty:
	// all do.
	member string
	// service is the location without what only says how to get there: the user, a default port, and which of the schemes
	// of IPP is used.
	service string
	// endpoint is the service with its path decoded, and its IP address in one spelling.
	endpoint string
	// site is the site that the device is at; empty: none. The location, service and endpoint then begin with it.
	site string
}

// overlaps reports whether a and b may be the same device: a location that all members reach is also that of each one.
// Services count from FleetVersion on, and endpoints from OutageVersion on.
func (a address) overlaps(b address, version uint32) bool {
	same := a.location == b.location || version >= FleetVersion && a.service == b.service || version >= OutageVersion && a.endpoint == b.endpoint
	return same && a.sharesMember(b)
}

// sharesMember reports whether some member reaches both a and b.
func (a address) sharesMember(b address) bool {
	return a.member == b.member || a.member == "" || b.member == ""
}

// windowsPortOwner returns another device that may have answered at the same Windows port as d, or nil. URIs cannot tell, because /COM3
// and /com3 are two files on Linux. An agent reports the address of a Windows port as a file: URI, and that of a file as a path.
func (s *State) windowsPortOwner(d *device, answeredAt string) (owner *device) {
	port := winpath.OfURI(answeredAt)
	if port == "" || s.version < OwnerVersion {
		return nil
	}
	for _, other := range s.atSite[d.address.site] {
		hasPort := other != d && other.Reason != "identity-in-use" && winpath.Overlap(port, winpath.OfURI(other.Address))
		if hasPort && (owner == nil || other.Id < owner.Id) {
			owner = other
		}
	}
	return owner
}

// DeviceEndpoint returns a text that is equal for all spellings of a device's URI and differs between sites, and the only
// member that reaches the device, or "" if all do.
func DeviceEndpoint(uri string) (endpoint, member string, err error) {
	at, err := addressOf(uri)
	return at.endpoint, at.member, err
}

// protocols holds what each scheme of a network device speaks, and its default port.
var protocols = map[string]struct{ name, port string }{
	"ipp": {"ipp", "631"}, "ipps": {"ipp", "631"}, "http": {"ipp", "80"}, "https": {"ipp", "443"},
	"lpd": {"lpd", "515"}, "socket": {"socket", "9100"}, "head": {"head", "8634"},
}

// serviceOf returns the service and the endpoint of a location. Equal services have equal endpoints.
func serviceOf(location string) (service, endpoint string) {
	scheme, rest, _ := strings.Cut(location, "://")
	protocol, known := protocols[scheme]
	if !known {
		scheme, name, _ := strings.Cut(location, ":")
		return location, scheme + ":" + decodePath(name)
	}
	host, resource, _ := strings.Cut(rest, "/")
	host, port := host[strings.LastIndexByte(host, '@')+1:], ""
	if i := strings.LastIndexByte(host, ':'); i > strings.LastIndexByte(host, ']') {
		host, port = host[:i], strings.TrimLeft(host[i+1:], "0")
	}
	host, port = strings.TrimSuffix(host, "."), ":"+cmp.Or(port, protocol.port)
	return protocol.name + "://" + host + port + "/" + resource, protocol.name + "://" + canonicalHost(host) + port + decodePath("/"+resource)
}

// decodePath returns a path without percent-encoding, cleaned.
func decodePath(name string) string {
	if decoded, err := url.PathUnescape(name); err == nil { // a malformed path is refused where devices are opened
		name = decoded
	}
	return path.Clean(name)
}

// canonicalHost returns one spelling for each IP address. All that localhost may stand for count as one, and so do the
// unspecified addresses, which lead there when they are dialed.
func canonicalHost(host string) string {
	ip, err := netip.ParseAddr(strings.Trim(host, "[]"))
	switch ip = ip.Unmap(); {
	case err != nil:
		return host
	case ip.IsUnspecified(), ip == netip.IPv6Loopback(), ip == netip.AddrFrom4([4]byte{127, 0, 0, 1}):
		return "localhost"
	case ip.Is6():
		return "[" + ip.String() + "]"
	}
	return ip.String()
}

// devicesVersion returns the cluster version from which all members can drive the devices; 0: any. Apply takes every
// scheme and option, so requests are checked before they are proposed.
func devicesVersion(uris []string) (version uint32) {
	for _, uri := range uris {
		scheme, rest, _ := strings.Cut(uri, ":")
		address, query, _ := strings.Cut(rest, "?")
		options, _ := url.ParseQuery(query)                                    // a malformed query is refused where devices are opened
		relative := !strings.HasPrefix(strings.TrimPrefix(address, "//"), "/") // older members accept only absolute paths
		switch {
		case lastOption(query, "render") == "always", options.Has("tls"):
			version = max(version, DailyVersion)
		case options.Has("jobs"), options.Has("rewrite"), options.Has("waiteof"), namesLanguage(options, ownerLanguages),
			options.Has("site") && winpath.OfURI(uri) != "" && relative:
			version = max(version, OwnerVersion)
		case strings.EqualFold(lastOption(query, "images"), "columns"), strings.EqualFold(lastOption(query, "pjl"), "listed"), slidesLabels(query),
			options.Has("jpeg"), options.Has("streams"):
			version = max(version, PaperVersion)
		case options.Has("window") && slices.Contains([]string{"ipp", "ipps", "http", "https"}, strings.ToLower(scheme)):
			version = max(version, PaperVersion)
		case options.Has("site"):
			version = max(version, SiteVersion)
		case options.Has("confirm"), options.Has("count"), slices.ContainsFunc(options["status"], isNewStatus):
			version = max(version, ConfirmVersion)
		case strings.EqualFold(scheme, "lpd") && (options.Has("reserve") || hasUnusualQueue(address)):
			version = max(version, SessionVersion)
		case options.Has("images"):
			version = max(version, ClientVersion)
		case slices.Contains([]string{"http", "https", "lpd"}, strings.ToLower(scheme)) || options.Has("poll") || options.Has("snmp"):
			version = max(version, FleetVersion)
		}
	}
	return version
}

func isNewStatus(language string) bool { return !strings.EqualFold(language, "zpl") }

// hasUnusualQueue reports whether //HOST/QUEUE names a queue that is empty or has spaces.
func hasUnusualQueue(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Path != "" && (strings.Trim(u.Path, "/") == "" || strings.Contains(u.Path, " "))
}

// addressOf parses a device's URI. Of its query only member=N and site=NAME count; which schemes exist is not checked here.
func addressOf(uri string) (address, error) {
	at, err := plainAddressOf(uri)
	if site := SiteOf(uri); err == nil && site != "" {
		prefix := "@" + site + " " // no scheme begins like this
		at = address{prefix + at.location, at.member, prefix + at.service, prefix + at.endpoint, site}
	}
	return at, err
}

// plainAddressOf is addressOf without regard to sites, as before SiteVersion.
func plainAddressOf(uri string) (address, error) {
	scheme, rest, found := strings.Cut(uri, ":")
	if !found || !isScheme(scheme) {
		return address{}, refuse("device-uri", uri)
	}
	if len(uri) > MaxText || strings.ContainsFunc(uri, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return address{}, refuse("device-text", uri, MaxText)
	}
	rest, query, _ := strings.Cut(rest, "?")
	host := ""
	if after, ok := strings.CutPrefix(rest, "//"); ok {
		i := strings.IndexByte(after, '/')
		if i < 0 {
			i = len(after)
		}
		host, rest = strings.ToLower(after[:i]), after[i:]
	}
	if host == "" && rest == "" {
		return address{}, refuse("device-uri", uri)
	}
	if host != "" {
		host = "//" + host
		rest = "/" + rest
	}
	location := strings.ToLower(scheme) + ":" + host + path.Clean(rest)
	service, endpoint := serviceOf(location)
	if host, ok := strings.CutSuffix(endpoint, ":9143/"); ok && strings.HasPrefix(host, "socket:") && lastOption(query, "tls") != "" {
		endpoint = host + ":9100/" // the same printer; no URI has the option tls before DailyVersion
	}
	return address{location, memberOf(query), service, endpoint, ""}, nil
}

// memberOf returns the last member=N of a query, as the devices read it, without leading zeros.
func memberOf(query string) string { return strings.TrimLeft(lastOption(query, "member"), "0") }

// SiteOf returns the site that a device is at: the last site=NAME of its URI, or "" if it has none.
func SiteOf(uri string) string {
	_, query, _ := strings.Cut(uri, "?")
	return lastOption(query, "site")
}

func lastOption(query, name string) string {
	options, _ := url.ParseQuery(query) // a malformed query is refused where devices are opened
	values := options[name]
	if len(values) == 0 {
		return ""
	}
	return values[len(values)-1]
}

func isScheme(s string) bool {
	for i, c := range []byte(strings.ToLower(s)) {
		letter := c >= 'a' && c <= 'z'
		if !letter && (i == 0 || !strings.ContainsRune("0123456789+.-", rune(c))) {
			return false
		}
	}
	return s != ""
}

// slidesLabels reports whether a query has a window that older versions refuse.
func slidesLabels(query string) bool {
	window := lastOption(query, "window")
	size, _ := strconv.Atoi(window)
	return strings.EqualFold(window, "auto") || size > 1 && strings.EqualFold(lastOption(query, "count"), "on")
}
