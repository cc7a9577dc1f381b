package ipp

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"printq/printer/internal/setting"
	"printq/printer/reach"
	"printq/printer/uri"
)

// An Address is a parsed device URI.
type Address struct {
	TLS bool
	// HTTP says that the URI has the scheme http or https. The printer is named so in requests, too, as CUPS does.
	HTTP bool
	Host string // with the port
	Path string // with the leading slash, still escaped
	// User and Password are for HTTP Basic authentication. Empty: none. The password is not part of the URI.
	User, Password string
	// Pin is the SHA-256 of the public key that the printer's certificate must have. Nil: the certificate must be
	// valid.
	Pin []byte
	// CA is a PEM file of certificates that are trusted instead of the system's. Empty: the system's.
	CA string
	// Blind says that the printer's list of jobs cannot be relied on.
	Blind bool
	// Plain asks for plain images in pages that are rendered as PostScript or PCL.
	Plain bool
	// Window is how many jobs of one sheet may be in the printer at once. 0 means 6.
	Window int

	encoding setting.Encoding
}

// Parse parses a device URI:
//
//	ipp://[USER@]HOST[:631]/PATH    without encryption
//	ipps://…                        TLS from the first byte
//	http://…, https://…             the same, but the default ports are 80 and 443
//
// The options are class=blind, images=plain and window=N, and with ipps also pin=SHA256 and ca=FILE.
func Parse(device string) (Address, error) {
	u, err := url.Parse(device)
	if err != nil {
		return Address{}, errors.New("not a valid URI: write ipp://HOST/ipp/print")
	}
	scheme := strings.ToLower(u.Scheme)
	a := Address{TLS: strings.HasSuffix(scheme, "s"), HTTP: strings.HasPrefix(scheme, "http"), Path: u.EscapedPath(), User: u.User.Username()}
	switch {
	case scheme != a.scheme():
		return a, errors.New("the scheme must be ipp, ipps, http or https")
	case u.Hostname() == "":
		return a, errors.New("no host: write ipp://HOST/ipp/print")
	case u.Fragment != "":
		return a, errors.New("a printer URI has no fragment (#…)")
	case len(device) > 1023:
		return a, errors.New("longer than 1023 bytes")
	}
	port := cmp.Or(u.Port(), uri.DefaultPort(scheme))
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return a, fmt.Errorf("port must be 1 to 65535, got %s", port)
	}
	a.Host, a.Path = net.JoinHostPort(u.Hostname(), port), cmp.Or(a.Path, "/")
	parts, err := uri.Parse(strings.TrimSuffix(device, "#"))
	if err != nil {
		return a, err
	}
	for name := range parts.Options {
		if err := a.option(name, parts.Options.Get(name)); err != nil {
			return a, err
		}
	}
	if !a.TLS && (a.Pin != nil || a.CA != "") {
		return a, errors.New("the options pin and ca require TLS: write ipps://")
	}
	return a, nil
}

func (a *Address) option(name, value string) (err error) {
	switch name {
	case "pin":
		if a.Pin, err = reach.ParsePin(value); err != nil {
			return err
		}
	case "ca":
		a.CA = value
		if value == "" {
			return errors.New("ca must name a file")
		}
	case "class":
		if a.Blind = value == "blind"; !a.Blind {
			return fmt.Errorf("class must be blind or left out, got %s", value)
		}
	case "images":
		if a.Plain = strings.EqualFold(value, "plain"); !a.Plain && !strings.EqualFold(value, "compact") {
			return fmt.Errorf("images must be compact or plain, got %s", value)
		}
	case "jpeg", "streams":
		if err := a.encoding.Set(name, value); err != nil {
			return fmt.Errorf("%s %w, got %s", name, err, value)
		}
	case "window":
		if a.Window, err = strconv.Atoi(value); err != nil || a.Window < 1 || a.Window > maxWindow {
			return fmt.Errorf("window must be 1 to %d, got %s", maxWindow, value)
		}
	default:
		return fmt.Errorf("unknown option %q: the options of an IPP printer are member, site, poll, render, images, jpeg, streams, window, jobs, pin, ca and class", name)
	}
	return nil
}

func (a *Address) scheme() string {
	scheme := "ipp"
	if a.HTTP {
		scheme = "http"
	}
	if a.TLS {
		scheme += "s"
	}
	return scheme
}

// printerURI returns the value of the printer-uri attribute. Printers compare it with their own URI, which leaves out
// the default port.
func (a *Address) printerURI() string {
	return a.scheme() + "://" + strings.TrimSuffix(a.Host, ":"+uri.DefaultPort(a.scheme())) + a.Path
}

// url returns the HTTP URL that requests are sent to.
func (a *Address) url() string {
	if a.TLS {
		return "https://" + a.Host + a.Path
	}
	return "http://" + a.Host + a.Path
}
