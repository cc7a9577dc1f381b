package fleet

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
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
	attached   = "it is attached to the CUPS server: run printq head there, and use head://HOST"
	discovered = "it has no fixed address: look it up with ippfind, and use ipp://HOST/ipp/print"
)

// networkURI matches the scheme, user information, host, path and query of a URI. A password may contain anything.
var networkURI = regexp.MustCompile(`(?i)^(socket|lpd|ipps?|https?)://(?:([^/]*|[^/:\[]*:\d*[^/\d].*)@)?([^/?]+)([^?]*)\??(.*)$`)

var hasPort = regexp.MustCompile(`:\d+$`)

// driverLanguage matches the name of a driver for a language that printers cannot be asked about.
var driverLanguage = regexp.MustCompile(`(?i)\b(ZPL|EPL|TSPL)2?\b`)

// deviceOf translates the DeviceURI of a queue. No error or warning contains its password.
func (l *List) deviceOf(q *cupsQueue) (string, error) {
	m := networkURI.FindStringSubmatch(q.uri)
	if m == nil {
		return "", backendError(q.uri)
	}
	scheme, userinfo, host, path := strings.ToLower(m[1]), m[2], m[3], strings.ReplaceAll(m[4], "@", "%40")
	if strings.Contains(host, "._tcp") { // the name of a DNS-SD service
		return "", errors.New(discovered)
	}
	encrypted, noSNMP := l.backendOptions(q, m[5])
	switch scheme {
	case "socket":
		return "socket://" + host + l.streamOptions(q, noSNMP), nil
	case "lpd":
		return "lpd://" + host + path + l.streamOptions(q, noSNMP), nil
	}
	if encrypted && scheme == "http" && !hasPort.MatchString(host) {
		host += ":80"
	}
	if encrypted {
		scheme = strings.TrimSuffix(scheme, "s") + "s"
	}
	user, _, hasPassword := strings.Cut(userinfo, ":")
	if hasPassword {
		l.warn(q.Place, "the password in its URI is not imported: put it into the file of printq serve --device-secrets")
	}
	if user != "" {
		host = user + "@" + host
	}
	return scheme + "://" + host + path, nil
}

// backendOptions reads the query of a URI, whose options CUPS separates by & or +.
func (l *List) backendOptions(q *cupsQueue, query string) (encrypted, noSNMP bool) {
	for option := range strings.FieldsFuncSeq(strings.ToLower(query), func(r rune) bool { return r == '&' || r == '+' }) {
		switch name, value, _ := strings.Cut(option, "="); {
		case option == "encryption=always", option == "encryption=required":
			encrypted = true
		case name == "snmp":
			noSNMP = value != "" && !isYes(value)
		default:
			l.warn(q.Place, "the option %.32q in its URI is left out", name)
		}
	}
	return encrypted, noSNMP
}

// streamOptions returns the query for a device that does not list its languages.
func (l *List) streamOptions(q *cupsQueue, noSNMP bool) string {
	var options []string
	if language := driverLanguage.FindStringSubmatch(q.model); language != nil {
		options = append(options, "speaks="+strings.ToLower(language[1]))
	} else if q.model != "" {
		l.warn(q.Place, "the driver %.80q is not imported: if printq cannot ask the printer for its language, add ?speaks= to the device", q.model)
	}
	if noSNMP {
		options = append(options, "snmp=off")
	}
	return strings.TrimSuffix("?"+strings.Join(options, "&"), "?")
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
