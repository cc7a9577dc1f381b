// Package winpath recognizes the names of Windows ports and files. It gives the same results on every system, because members
// on Linux handle the devices of agents on Windows.
//
// The state machine compares devices with this package, so a change to its results needs a new cluster version.
package winpath

import (
	"net/url"
	"path"
	"regexp"
	"strings"
)

// USB is the folder of all USB printers. A printer is USB/VID-PID, or USB/VID-PID/SERIAL.
const USB = "/usb"

// AtSocket is the prefix of a USB socket's code. That code replaces the serial number in a printer's name.
const AtSocket = "/AT-"

var (
	usb  = regexp.MustCompile(`^/USB/[0-9A-F]{4}-[0-9A-F]{4}(/[\w-]+)?$`)
	com  = regexp.MustCompile(`^/COM[1-9]\d{0,3}:?$`)
	file = regexp.MustCompile(`^/[A-Za-z]:/.`)
)

// Clean returns the standard spelling of a port or an absolute path, such as /COM3, /usb/04B8-0202 or /C:/labels/out.zpl.
// It returns "" for any other name.
func Clean(name string) string {
	name = path.Clean("/" + strings.ReplaceAll(name, `\`, "/"))
	switch upper := strings.ToUpper(name); {
	case usb.MatchString(upper):
		return USB + upper[len(USB):]
	case com.MatchString(upper):
		return strings.TrimSuffix(upper, ":")
	case file.MatchString(name):
		return name
	}
	return ""
}

// IsPort reports whether a result of Clean names a port.
func IsPort(clean string) bool { return clean != "" && !file.MatchString(clean) }

// IsUSB reports whether a result of Clean names a USB printer.
func IsUSB(clean string) bool { return strings.HasPrefix(clean, USB) }

// OfURI is like Clean for the path of a file: URI. It returns "" for any other URI.
func OfURI(uri string) string {
	base, _, _ := strings.Cut(uri, "?")
	scheme, address, _ := strings.Cut(base, ":")
	name, err := url.PathUnescape(address)
	if err != nil || !strings.EqualFold(scheme, "file") {
		return ""
	}
	return Clean(name)
}

// ToURI turns a name with optional URI options, such as com3:?baud=9600, into a file: URI. Any other text is returned unchanged.
func ToURI(typed string) string {
	name, _, _ := strings.Cut(typed, "?")
	if clean := Clean(name); clean != "" {
		return "file:" + (&url.URL{Path: clean}).EscapedPath() + typed[len(name):]
	}
	return typed
}

// Overlap reports whether two results of Clean may name the same device. USB printers of one model are known to differ only if both
// are named by serial number, or both by socket.
func Overlap(a, b string) bool {
	const model = len(USB + "/0000-0000")
	if IsUSB(a) && IsUSB(b) && a[:model] == b[:model] {
		return a == b || min(len(a), len(b)) == model || strings.Contains(a, AtSocket) != strings.Contains(b, AtSocket)
	}
	return a != "" && strings.EqualFold(a, b)
}
