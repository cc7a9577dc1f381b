package queue

import (
	"cmp"
	"net/netip"
	"net/url"
	"path"
	"strings"

	"printq/internal/winpath"
)

// An address identifies the device that a URI refers to. Its fields normalize the URI to different degrees, so that the method overlaps
// can recognize different spellings of the same device.
type address struct {
	// location is the URI without its query: scheme and host in lower case, the path cleaned.
	location string
	// member is the only member that can reach the device, because the device is a file or a port on that member's host. It is empty if
	// all members can reach the device.
	member string
	// service is the location without the differences that only concern how to connect: the user name, an omitted default port, and the
	// choice among the IPP schemes.
	service string
	// endpoint is the service with its path decoded, and its IP address in one spelling.
	endpoint string
	// site is the name of the device's site, or empty. If it is set, location, service and endpoint have the site as a prefix.
	site string
}

// overlaps reports whether a and b may be the same device. An address without a member overlaps the same address on any member. Equal
// services match from fleetVersion on, and equal endpoints from outageVersion on.
func (a address) overlaps(b address, version uint32) bool {
	same := a.location == b.location || version >= fleetVersion && a.service == b.service || version >= outageVersion && a.endpoint == b.endpoint
	return same && a.sharesMember(b)
}

// sharesMember reports whether some member reaches both a and b.
func (a address) sharesMember(b address) bool {
	return a.member == b.member || a.member == "" || b.member == ""
}

// windowsPortOwner returns another device of d's site that may use the Windows port at which d has answered, or nil. The configured
// URIs cannot show this, because /COM3 and /com3 are one port on Windows but two files on Linux. The address in an answer can: an agent
// reports a Windows port as a file: URI, and a file as a path.
func (s *State) windowsPortOwner(d *device, answeredAt string) (owner *device) {
	port := winpath.OfURI(answeredAt)
	if port == "" || s.version < ownerVersion {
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

// DeviceEndpoint returns a normalized form of a device's URI, which is the same for all spellings of the URI but differs between sites.
// It also returns the only member that can reach the device, or "" if all members can.
func DeviceEndpoint(uri string) (endpoint, member string, err error) {
	at, err := addressOf(uri)
	return at.endpoint, at.member, err
}

// protocols maps the URI scheme of a network device to its protocol and default port.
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

// canonicalHost returns a single spelling for each IP address. It maps 127.0.0.1 and ::1 to "localhost". It does the same for 0.0.0.0
// and ::, because dialing those reaches the local host.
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

// addressOf parses a device's URI. Of the query, only member=N and site=NAME become part of the address. addressOf does not check that
// the scheme is supported.
func addressOf(uri string) (address, error) {
	at, err := plainAddressOf(uri)
	if site := SiteOf(uri); err == nil && site != "" {
		prefix := "@" + site + " " // no scheme begins with "@", so this cannot collide with an address without a site
		at = address{prefix + at.location, at.member, prefix + at.service, prefix + at.endpoint, site}
	}
	return at, err
}

// plainAddressOf is addressOf without regard to sites, as before siteVersion.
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
		endpoint = host + ":9100/" // the same printer's plain port; no version check, as no URI has tls before dailyVersion
	}
	return address{location, memberOf(query), service, endpoint, ""}, nil
}

// memberOf returns the value of the query's member option, without leading zeros. As in the device drivers, the last value wins.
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
