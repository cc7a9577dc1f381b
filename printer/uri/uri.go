// Package uri reads and edits device URIs, SCHEME:ADDRESS?NAME=VALUE&NAME=VALUE. It does not know which schemes and options are
// valid: package printer does.
//
// If an option is repeated, the last value wins. URIs are stored and shown as they were typed, so an edit keeps the spelling and
// order of all other options.
package uri

import (
	"net/url"
	"strings"
)

// A URI is a device URI in its parts.
type URI struct {
	Scheme  string     // in lower case
	Address string     // between the colon and the question mark, not decoded
	Options url.Values // one value each; never nil
}

// Parse splits a URI. If an option is malformed, it returns all other parts with the error.
func Parse(device string) (URI, error) {
	base, query, _ := strings.Cut(device, "?")
	_, address, _ := strings.Cut(base, ":")
	options, err := url.ParseQuery(query)
	for name, values := range options {
		options[name] = values[len(values)-1:]
	}
	return URI{Scheme(device), address, options}, err
}

// String returns the URI with its options sorted by name.
func (u URI) String() string { return join(u.Scheme+":"+u.Address, u.Options.Encode()) }

// Scheme returns the scheme in lower case.
func Scheme(device string) string {
	scheme, _, _ := strings.Cut(device, ":")
	return strings.ToLower(scheme)
}

// Base returns a URI without its options.
func Base(device string) string {
	base, _, _ := strings.Cut(device, "?")
	return base
}

// Get returns the value of an option, or "".
func Get(device, name string) string {
	u, _ := Parse(device)
	return u.Options.Get(name)
}

// Has reports whether a URI has an option.
func Has(device, name string) bool {
	u, _ := Parse(device)
	return u.Options.Has(name)
}

// Names returns the names of the options in the order in which they are written.
func Names(device string) (names []string) {
	for _, option := range written(device) {
		names = append(names, nameOf(option))
	}
	return names
}

// With sets an option where the URI has it, or else at the end.
func With(device, name, value string) string {
	return replace(device, name, url.QueryEscape(name)+"="+strings.ReplaceAll(url.QueryEscape(value), "%2C", ","))
}

// WithAll sets options that are given as NAME=VALUE, not encoded.
func WithAll(device string, options ...string) string {
	for _, option := range options {
		name, value, _ := strings.Cut(option, "=")
		device = With(device, name, value)
	}
	return device
}

// Without removes options.
func Without(device string, names ...string) string {
	for _, name := range names {
		device = replace(device, name, "")
	}
	return device
}

// replace puts one option, or none, in the place of all that have the name.
func replace(device, name, replacement string) string {
	var options []string
	for _, option := range append(written(device), url.QueryEscape(name)) {
		if nameOf(option) == name {
			option, replacement = replacement, ""
		}
		if option != "" {
			options = append(options, option)
		}
	}
	return join(Base(device), strings.Join(options, "&"))
}

func written(device string) []string {
	_, query, _ := strings.Cut(device, "?")
	return strings.FieldsFunc(query, func(r rune) bool { return r == '&' })
}

func nameOf(option string) string {
	name, _, _ := strings.Cut(option, "=")
	name, _ = url.QueryUnescape(name) // Parse reports the error
	return name
}

func join(base, query string) string {
	if query == "" {
		return base
	}
	return base + "?" + query
}

var ports = map[string]string{"socket": "9100", "lpd": "515", "ipp": "631", "ipps": "631", "http": "80", "https": "443", "head": "8634"}

// DefaultPort returns the port of a URI that names none, or "" if the scheme is not that of a network device.
func DefaultPort(scheme string) string { return ports[scheme] }

// IsIPP reports whether a scheme is one of IPP.
func IsIPP(scheme string) bool {
	return scheme == "ipp" || scheme == "ipps" || scheme == "http" || scheme == "https"
}

// Redact returns what of a URI may be in a message. A user, or an option that does not exist, may be a password in the
// wrong place.
func Redact(device string) string {
	if scheme, _, _ := strings.Cut(device, ":"); strings.Contains(device, "@") {
		return scheme + ":…"
	}
	if base := Base(device); base != device {
		return base + "?…"
	}
	return device
}
