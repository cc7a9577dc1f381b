package fleet

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"printq/internal/texts"
	"printq/printer/uri"
)

// otherBackends says what to do instead, for the backends of CUPS whose URIs name no address that a member can use.
var otherBackends = map[string]string{
	"usb":           attached,
	"parallel":      attached,
	"serial":        attached,
	"dnssd":         discovered,
	"mdns":          discovered,
	"implicitclass": discovered,
	"smb":           "printq does not print to Windows shares: give the queue the printer's own address, or lpd://SERVER/QUEUE",
	"file":          "the queue has no printer",
}

const (
	attached   = "it is attached to the CUPS server: make that computer a site with printq site add, and add the printer with printq printer add --site"
	discovered = "it has no fixed address: look it up with ippfind, and use ipp://HOST/ipp/print"
)

// networkURI matches the scheme, user information, host, path and query of a URI. A password may contain anything.
var networkURI = texts.LazyRegexp(`(?i)^(socket|lpd|ipps?|https?)://(?:([^/]*|[^/:\[]*:\d*[^/\d].*)@)?([^/?]+)([^?]*)\??(.*)$`)

var hasPort = texts.LazyRegexp(`:\d+$`)

// deviceOf translates the DeviceURI of a queue. No error or warning contains its password.
func (l *List) deviceOf(q *cupsQueue) (string, error) {
	m := networkURI().FindStringSubmatch(q.uri)
	if m == nil {
		return "", backendError(q.uri)
	}
	scheme := strings.ToLower(m[1])
	userinfo := m[2]
	host := m[3]
	path := strings.ReplaceAll(m[4], "@", "%40")
	if strings.Contains(host, "._tcp") { // the name of a DNS-SD service
		return "", errors.New(discovered)
	}
	o := l.backendOptions(q, scheme, m[5])
	switch scheme {
	case "socket":
		q.rawSocket = q.model == ""
		return l.streamDevice(q, "socket://"+host, o), nil
	case "lpd":
		if userinfo != "" {
			l.warn(q.Place, "the user in its URI is not imported: the server sees the user of each job")
		}
		if o.reserve == "" {
			l.warn(q.Place, "CUPS connects from a privileged port, and printq does not: if the server refuses its jobs, add reserve=any to the device")
		}
		return l.streamDevice(q, "lpd://"+host+cmp.Or(strings.ReplaceAll(path, " ", "%20"), "/"), o), nil
	}
	if o.encrypted && scheme == "http" && !hasPort().MatchString(host) {
		host += ":80"
	}
	if o.encrypted || strings.HasSuffix(host, ":443") { // CUPS always uses TLS on that port (cups/http.c)
		scheme = strings.TrimSuffix(scheme, "s") + "s"
	}
	user, _, hasPassword := strings.Cut(userinfo, ":")
	if usesTLS(scheme+":") && user != "" {
		l.warn(q.Place, "CUPS accepts a self-signed certificate, and printq does not: jobs then wait until the device has the pin= that printq printer show names")
	}
	if hasPassword {
		l.warn(q.Place, "the password in its URI is not imported: put it into the file of printq serve --device-secrets")
	}
	if user != "" {
		host = user + "@" + host
	}
	return scheme + "://" + host + path, nil
}

func (q *cupsQueue) isIPP() bool {
	return !strings.HasPrefix(q.Cells[deviceColumn], "socket:") && !strings.HasPrefix(q.Cells[deviceColumn], "lpd:")
}

func usesTLS(device string) bool {
	scheme := uri.Scheme(device)
	return scheme == "ipps" || scheme == "https"
}

// A backend holds those options of a CUPS backend that are imported.
type backend struct {
	encrypted, noSNMP bool
	reserve           string // of lpd; empty: not given
}

// backendOptions reads the query of a URI, whose options CUPS separates by & or +.
func (l *List) backendOptions(q *cupsQueue, scheme, query string) (o backend) {
	for option := range strings.FieldsFuncSeq(strings.ToLower(query), func(r rune) bool { return r == '&' || r == '+' }) {
		switch name, value, _ := strings.Cut(option, "="); {
		case scheme != "socket" && scheme != "lpd" && (option == "encryption=always" || option == "encryption=required"):
			o.encrypted = true
		case name == "snmp":
			o.noSNMP = value != "" && !isYes(value)
		case name == "reserve" && scheme == "lpd":
			o.reserve = reserveOf(value)
		default:
			l.warn(q.Place, "the option %.32q in its URI is left out", name)
		}
	}
	return o
}

// reserveOf reads the option reserve as CUPS does (backend/lpd.c).
func reserveOf(value string) string {
	switch value {
	case "", "on", "yes", "true", "rfc1179":
		return "rfc1179"
	case "any":
		return value
	}
	return "none"
}

// streamDevice returns a socket: or lpd: device, with the options for its driver and its backend.
func (l *List) streamDevice(q *cupsQueue, address string, o backend) string {
	if qlDriver().MatchString(q.model) && uri.Scheme(address) == "socket" && !o.noSNMP {
		q.speaks = "ql"
		return uri.With(address, "status", "ql")
	}
	options := l.languageOptions(q, uri.Scheme(address) == "socket")
	if kindOf(q.model) != nil && uri.Scheme(address) == "socket" {
		q.rollDriver = q.model
	}
	if o.noSNMP {
		options = append(options, "snmp=off")
	}
	if o.reserve != "" && o.reserve != "none" {
		options = append(options, "reserve="+o.reserve)
	}
	return uri.WithAll(address, options...)
}

func backendError(uri string) error {
	scheme, _, found := strings.Cut(uri, ":")
	switch advice, known := otherBackends[strings.ToLower(scheme)]; {
	case !found:
		return errors.New("the queue has no DeviceURI")
	case known:
		return fmt.Errorf("a %s: device cannot be imported: %s", scheme, advice)
	}
	return fmt.Errorf("the backend %.32q cannot be imported: give the queue a socket://, ipp:// or lpd:// address", scheme)
}
