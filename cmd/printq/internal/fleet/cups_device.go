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

// networkURI matches the scheme, user information, address and options of a URI. A password may contain anything.
var networkURI = regexp.MustCompile(`(?i)^(socket|lpd|ipps?|https?)://(?:([^/]*|[^/:\[]*:\d*[^/\d].*)@)?([^?]+)\??(.*)$`)

var hasPort = regexp.MustCompile(`:\d+$`)

// driverLanguage matches the name of a driver for a language that printers cannot be asked about.
var driverLanguage = regexp.MustCompile(`(?i)\b(ZPL|EPL|TSPL)2?\b`)

// deviceOf translates the DeviceURI of a queue. No error or warning contains its password.
func (l *List) deviceOf(q *cupsQueue) (string, error) {
	m := networkURI.FindStringSubmatch(q.uri)
	if m == nil {
		return "", backendError(q.uri)
	}
	scheme, address := strings.ToLower(m[1]), strings.ReplaceAll(m[3], "@", "%40")
	host, _, _ := strings.Cut(address, "/")
	if strings.Contains(host, "._tcp") { // the name of a DNS-SD service
		return "", errors.New(discovered)
	}
	isStream := scheme == "socket" || scheme == "lpd"
	if user, _, hasPassword := strings.Cut(m[2], ":"); !isStream && user != "" {
		if address = user + "@" + address; hasPassword {
			l.warn(q.Place, "the password in its URI is not imported: put it into the file of printq serve --device-secrets")
		}
	}
	for option := range strings.FieldsFuncSeq(strings.ToLower(m[4]), func(r rune) bool { return r == '&' || r == '+' }) {
		switch name, _, _ := strings.Cut(option, "="); {
		case option == "encryption=always", option == "encryption=required":
			if scheme == "http" && !hasPort.MatchString(host) {
				address = host + ":80" + address[len(host):]
			}
			if scheme == "ipp" || scheme == "http" {
				scheme += "s"
			}
		default:
			l.warn(q.Place, "the option %.32q in its URI is left out", name)
		}
	}
	if scheme == "socket" {
		address = host
	}
	uri := scheme + "://" + address
	switch language := driverLanguage.FindStringSubmatch(q.model); {
	case !isStream || q.model == "":
	case language != nil:
		uri += "?speaks=" + strings.ToLower(language[1])
	default:
		l.warn(q.Place, "the driver %.80q is not imported: if printq cannot ask the printer for its language, add ?speaks= to the device", q.model)
	}
	return uri, nil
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
