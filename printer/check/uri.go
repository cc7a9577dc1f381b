package check

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"printq/printer/codec/dialect"
	"printq/printer/language"
	"printq/printer/uri"
)

// parseURI returns the scheme and the options of a device that can be checked. All schemes of IPP are returned as ipp.
func parseURI(device string) (scheme string, options url.Values, err error) {
	u, err := uri.Parse(device)
	switch u.Scheme {
	case "socket", "file":
	case "ipp", "ipps", "http", "https":
		u.Scheme = overIPP.Name
	default:
		return "", nil, fmt.Errorf("%w: the check is for socket:, file: and IPP devices", ErrUnsupported)
	}
	if err != nil {
		return "", nil, fmt.Errorf("%w: its device has invalid options", ErrUnsupported)
	}
	if speaks := spoken(u.Options, nil); len(speaks) == 1 {
		if l := language.Named(speaks[0]); l.Roll() && l.Dialect == "" {
			return "", nil, fmt.Errorf("%w: printq has no queries for %s (if the printer also knows ZPL, use speaks=zpl)", ErrUnsupported, l.Title)
		}
	}
	return u.Scheme, u.Options, nil
}

// spoken returns what is known of a printer's languages, the surest first.
func spoken(options url.Values, known []string) (speaks []string) {
	names := slices.Concat([]string{options.Get("status")}, strings.Split(options.Get("speaks"), ","), known)
	if pjl := strings.ToLower(options.Get("pjl")); pjl == "on" || pjl == "oneway" || pjl == "listed" {
		names = append(names, "pjl")
	}
	for _, name := range names {
		if name = cmp.Or(language.Named(name).Keyword, name); name != "" {
			speaks = append(speaks, name)
		}
	}
	return speaks
}

// asksQL reports whether the queries are those of a Brother QL. It cannot print them, and needs them to know its roll.
func asksQL(options url.Values) bool {
	return strings.EqualFold(options.Get("status"), dialect.QL.Name)
}

// WithoutStatus returns a URI that names the same language as one with the option status, but sends no queries.
// Any other URI is returned as it is.
func WithoutStatus(uri string) string {
	_, options, err := parseURI(uri)
	if err != nil || !options.Has("status") || asksQL(options) {
		return uri
	}
	j := judge{Record: Record{Language: strings.ToLower(options.Get("status"))}}
	return Verdict{Options: j.withoutQueries()}.URI(uri)
}

// URI returns a printer's URI with the options of the verdict. All else stays as it was written.
func (v Verdict) URI(current string) string {
	status, changesStatus := v.Options["status"]
	if len(v.Options) == 0 || changesStatus && status == "" && uri.Has(current, "tls") { // tls=on needs status
		return current
	}
	wanted := v.changes(current)
	asks := status != "" || !changesStatus && uri.Has(current, "status")
	if count, judged := wanted["count"]; judged && count == "" && asks && uri.Has(current, "count") {
		wanted["count"] = "off" // without the option, detection would turn the counter on again
	}
	for _, name := range slices.Concat([]string{"status", "speaks", "pjl", "confirm", "count", "snmp", "poll", "class", "jobs"}, uri.Names(current)) {
		if value, changed := wanted[name]; value != "" {
			current = uri.With(current, name, value)
		} else if changed {
			current = uri.Without(current, name)
		}
	}
	return current
}

// changes returns the options of the verdict without those that a URI has in other words, or by default.
func (v Verdict) changes(current string) map[string]string {
	u, _ := uri.Parse(current)
	had := u.Options
	wanted := maps.Clone(v.Options)
	socket := u.Scheme == "socket"
	switch pjl := strings.ToLower(had.Get("pjl")); {
	case wanted["pjl"] == pjl, wanted["pjl"] == "on" && socket && (pjl == "" || pjl == "auto"):
		delete(wanted, "pjl")
	case wanted["status"] != "", wanted["speaks"] != "": // both imply pjl=off
		wanted["pjl"] = ""
	}
	sameDialect := func(name string) bool { return language.Named(name).Dialect == wanted["speaks"] } // Star has two languages
	if slices.ContainsFunc(spoken(url.Values{"speaks": had["speaks"]}, nil), sameDialect) {
		delete(wanted, "speaks")
	}
	if wanted["status"] == "zpl" && !had.Has("status") {
		wanted["poll"] = "" // it was off because the printer might have printed the query
	}
	if had.Get("window") == "1" || strings.EqualFold(had.Get("count"), "on") { // the owner has bounded the labels in flight
		delete(wanted, "window")
	}
	if !socket {
		delete(wanted, "snmp")
		delete(wanted, "poll")
	}
	return wanted
}

// URI returns the URI of the checked device without its status options. The address is a placeholder, because a record has none.
func (r Record) URI() string {
	device := map[string]string{"socket": "socket://HOST", "file": "file:PATH", "ipp": "ipp://HOST/PATH"}[r.Device]
	if r.StarPRNT {
		return uri.With(device, "speaks", "starprnt")
	}
	return device
}
