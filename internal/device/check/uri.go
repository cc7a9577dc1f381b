package check

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// parseURI returns the scheme and the options of a device that can be checked.
func parseURI(uri string) (scheme string, options url.Values, err error) {
	scheme, _, _ = strings.Cut(uri, ":")
	if scheme = strings.ToLower(scheme); scheme != "socket" && scheme != "file" {
		return "", nil, fmt.Errorf("%w: the check is for socket: and file: devices", ErrUnsupported)
	}
	_, query, _ := strings.Cut(uri, "?")
	if options, err = url.ParseQuery(query); err != nil {
		return "", nil, fmt.Errorf("%w: its device has invalid options", ErrUnsupported)
	}
	if speaks := spoken(options, nil); slices.Equal(speaks, []string{"epl"}) {
		return "", nil, fmt.Errorf("%w: printq has no queries for EPL (if the printer also knows ZPL, use speaks=zpl)", ErrUnsupported)
	}
	return scheme, options, nil
}

// otherNames are beginnings of what the option speaks accepts, in the order in which they are tried.
var otherNames = [][2]string{{"postscript", "ps"}, {"ps", "ps"}, {"pcl", "pcl"}, {"pxl", "pcl"}, {"zpl", "zpl"}, {"epl", "epl"}, {"tspl", "tspl"}, {"esc", "escpos"}}

// spoken returns what is known of a printer's languages, the surest first.
func spoken(options url.Values, known []string) (speaks []string) {
	names := slices.Concat([]string{options.Get("status")}, strings.Split(options.Get("speaks"), ","), known)
	if pjl := strings.ToLower(options.Get("pjl")); pjl == "on" || pjl == "oneway" {
		names = append(names, "pjl")
	}
	for _, name := range names {
		name = strings.ToLower(strings.TrimSpace(name))
		if i := slices.IndexFunc(otherNames, func(n [2]string) bool { return strings.HasPrefix(name, n[0]) }); i >= 0 {
			name = otherNames[i][1]
		}
		if name != "" {
			speaks = append(speaks, name)
		}
	}
	return speaks
}

// QueryWarning says which queries a URI has printq send without a job, and how to avoid them. It is empty if there are none.
func QueryWarning(uri string) string {
	scheme, options, err := parseURI(uri)
	if err != nil || scheme != "socket" {
		return ""
	}
	const risk = ", also without a job. A printer that does not know the query may print it: "
	speaks, pjl := spoken(options, nil), strings.ToLower(options.Get("pjl"))
	thermal := len(speaks) > 0 && slices.Contains([]string{"zpl", "epl", "tspl", "escpos"}, speaks[0])
	switch {
	case options.Has("status"):
		return "printq asks this printer for its state" + risk + "to avoid that, use " + WithoutStatus(uri)
	case pjl == "on", pjl == "auto":
		return "printq asks this printer in PJL" + risk + "to avoid that, use pjl=off"
	case pjl == "" && !thermal:
		return "printq asks this printer in PJL" + risk + "to avoid that, add pjl=off to the URI"
	case slices.Equal(speaks, []string{"zpl"}) && !options.Has("poll"):
		return "printq polls this printer with ~HS" + risk + "to avoid that, add poll=off to the URI"
	}
	return ""
}

// WithoutStatus returns a URI that names the same language as one with the option status, but sends no queries.
// Any other URI is returned as it is.
func WithoutStatus(uri string) string {
	_, options, err := parseURI(uri)
	if err != nil || !options.Has("status") {
		return uri
	}
	j := judge{Record: Record{Language: strings.ToLower(options.Get("status"))}}
	return Verdict{Options: j.withoutQueries()}.URI(uri)
}

// URI returns a printer's URI with the options of the verdict. All else stays as it was written.
func (v Verdict) URI(current string) string {
	if len(v.Options) == 0 {
		return current
	}
	address, query, _ := strings.Cut(current, "?")
	wanted := v.changes(address, query)
	var options []string
	for option := range strings.SplitSeq(query, "&") {
		name, _, _ := strings.Cut(option, "=")
		name, _ = url.QueryUnescape(name)
		value, changed := wanted[name]
		switch {
		case !changed && option != "":
			options = append(options, option)
		case value != "":
			options, wanted[name] = append(options, name+"="+value), ""
		}
	}
	for _, name := range []string{"status", "speaks", "pjl", "confirm", "count", "snmp", "poll"} {
		if wanted[name] != "" {
			options = append(options, name+"="+wanted[name])
		}
	}
	if len(options) == 0 {
		return address
	}
	return address + "?" + strings.Join(options, "&")
}

// changes returns the options of the verdict without those that a URI has in other words, or by default.
func (v Verdict) changes(address, query string) map[string]string {
	had, _ := url.ParseQuery(query)
	wanted := maps.Clone(v.Options)
	socket := strings.HasPrefix(strings.ToLower(address), "socket:")
	switch pjl := strings.ToLower(had.Get("pjl")); {
	case wanted["pjl"] == pjl, wanted["pjl"] == "on" && socket && (pjl == "" || pjl == "auto"):
		delete(wanted, "pjl")
	case wanted["status"] != "", wanted["speaks"] != "": // both imply pjl=off
		wanted["pjl"] = ""
	}
	if slices.Contains(spoken(url.Values{"speaks": had["speaks"]}, nil), wanted["speaks"]) {
		delete(wanted, "speaks")
	}
	if wanted["status"] == "zpl" && !had.Has("status") {
		wanted["poll"] = "" // it was off because the printer might have printed the query
	}
	if !socket {
		delete(wanted, "snmp")
		delete(wanted, "poll")
	}
	return wanted
}
