package uri

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// This file checks the addresses of printers as people type them. It looks nothing up.
//
// A mistyped IP address is a valid host name to a URL parser. It then fails only when it is looked up, or worse, some resolvers
// accept it: they read 10.0.1 as 10.0.0.1, and 010.0.0.1 as 8.0.0.1.

const maxName, maxLabel = 253, 63 // RFC 1035 §2.3.4

// ParseAddress splits HOST, HOST:PORT, [IPv6]:PORT or an IPv6 address with or without brackets. The port is 0 if there is none.
func ParseAddress(address string) (host string, port uint16, err error) {
	address = strings.TrimSpace(address)
	if host, port, err = split(address); err != nil {
		return "", 0, fmt.Errorf("bad address %.80q: %w", address, err)
	}
	return host, port, nil
}

func split(address string) (host string, port uint16, err error) {
	bare := address
	if strings.HasPrefix(address, "[") && strings.HasSuffix(address, "]") {
		bare = address[1 : len(address)-1]
	}
	host, number, err := net.SplitHostPort(address)
	switch {
	case strings.Contains(address, "/"):
		return "", 0, errors.New("write only the host, such as 10.0.0.9 or printer.example.org, without a scheme or a slash")
	case err != nil:
		return bare, 0, checkHost(bare)
	}
	n, err := strconv.ParseUint(number, 10, 16)
	if err != nil || n == 0 {
		return "", 0, fmt.Errorf("the port must be 1 to 65535, got %.20q", number)
	}
	return host, uint16(n), checkHost(host)
}

// HostOf returns the host and port of a device's URI, or "" if it has none.
func HostOf(device string) (host, port string) {
	u, err := url.Parse(Base(device))
	if err != nil || u.Scheme == "file" || u.Scheme == "tray" {
		return "", ""
	}
	return u.Hostname(), u.Port()
}

// CheckHost returns an error if the host of a device's URI is mistyped, or if the URI is only an address. It checks nothing else.
func CheckHost(uri string) error {
	if host, _ := HostOf(uri); host != "" {
		if err := checkHost(host); err != nil {
			return fmt.Errorf("bad address %.80q in the device URI: %w", host, err)
		}
		return nil
	}
	if uri == "" || strings.ContainsAny(uri, "/@?") {
		return nil
	}
	_, _, err := ParseAddress(uri)
	if err == nil {
		return fmt.Errorf("%s is not a device URI such as ipp://HOST/ipp/print or file:/dev/usb/lp0: if it is a printer's address, "+
			"printq printer add NAME %[1]s finds the URI", strings.TrimSpace(uri))
	} else if uri[0] < '0' || uri[0] > '9' {
		return nil // it may be meant as a URI, whose parser knows better
	}
	return err
}

func checkHost(host string) error {
	if ip, err := netip.ParseAddr(host); err == nil {
		return checkCharacters(strings.ReplaceAll(ip.Zone(), " ", "")) // Windows has spaces in the names of interfaces
	}
	switch {
	case host == "":
		return errors.New("the host is missing: write an IP address such as 10.0.0.9, or a name")
	case strings.Contains(host, ":"):
		return errors.New("it has colons, but is neither HOST:PORT nor an IPv6 address")
	case len(host) > maxName+1:
		return fmt.Errorf("a name has at most %d characters", maxName)
	}
	if err := checkCharacters(host); err != nil {
		return err
	}
	labels := strings.Split(strings.TrimSuffix(host, "."), ".")
	switch {
	case slices.Contains(labels, ""):
		return errors.New("it has a dot too many")
	case slices.ContainsFunc(labels, func(l string) bool { return len(l) > maxLabel }):
		return fmt.Errorf("a part of a name has at most %d characters", maxLabel)
	case looksNumeric(labels):
		return whyNoIPv4(labels)
	}
	return nil
}

func checkCharacters(host string) error {
	for _, r := range host {
		switch {
		case r == ',':
			return errors.New("it has a comma: the parts of an address are separated by dots")
		case unicode.IsSpace(r):
			return errors.New("it has a space")
		case !unicode.IsLetter(r) && !unicode.IsMark(r) && !strings.ContainsRune("0123456789.-_", r):
			return fmt.Errorf("it has the character %+q, which no address has", r)
		}
	}
	return nil
}

// lookalikes replaces the letters that are typed for digits.
var lookalikes = strings.NewReplacer("O", "0", "o", "0", "l", "1", "I", "1")

func isNumber(label string) bool { return strings.Trim(label, "0123456789") == "" }

// looksNumeric reports whether a host is meant as an IPv4 address. Names such as 3.ward.example and 10.0.0.9.example are not.
func looksNumeric(labels []string) bool {
	others := slices.DeleteFunc(slices.Clone(labels), isNumber)
	switch {
	case len(others) == 0:
		return true
	case len(labels) != 4:
		return false
	case len(others) == 1 && (len(others[0]) == 1 || strings.ContainsAny(others[0], "0123456789")):
		return true
	}
	return isNumber(lookalikes.Replace(strings.Join(others, "")))
}

func whyNoIPv4(labels []string) error {
	if len(labels) != 4 {
		return fmt.Errorf("an IP address has four numbers, as in 10.0.0.9, and this has %d", len(labels))
	}
	for _, label := range labels {
		letter := strings.IndexAny(label, "OolI")
		switch n, err := strconv.Atoi(label); {
		case letter >= 0 && isNumber(lookalikes.Replace(label)):
			return fmt.Errorf("%s has the letter %c in place of the digit %s", label, label[letter], lookalikes.Replace(label[letter:letter+1]))
		case !isNumber(label):
			return fmt.Errorf("%s is not a number", label)
		case err != nil || n > 255:
			return fmt.Errorf("the numbers of an IP address are 0 to 255, got %s", label)
		case label != strconv.Itoa(n):
			return fmt.Errorf("%s has a leading zero, which some systems read as octal: write %d", label, n)
		}
	}
	return errors.New("it has a dot too many")
}
