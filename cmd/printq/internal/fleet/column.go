package fleet

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"printq/http/api"
	"printq/internal/typed"
	"printq/queue"
)

// A Kind says how the text of a cell becomes a value.
type Kind int

// The kinds of columns.
const (
	Text    Kind = iota
	Keyword      // text in any case
	Devices      // URIs
	Words        // a list of values without spaces
	Options      // NAME=VALUE pairs
	State        // yes or no. It is changed by an action, not by a patch.
)

// A Column is one setting of a printer. Export, import, the diff, the flags of printq printer edit and the help follow from it.
type Column struct {
	Name string
	// Field is its key in a patch; empty: Name.
	Field string
	// Flag is its flag of printq printer edit; empty: none.
	Flag string
	// Help has the name of the flag's value in backquotes.
	Help string
	Kind Kind
	// Transient says that an export leaves it out: applying an old export must not undo a pause.
	Transient bool
	// spellings are other headers, as headerKey returns them.
	spellings string
	// On and Off are the actions that change a State; empty: it cannot be changed that way.
	On, Off string
	// Cell returns the value as text. It is empty for a default.
	Cell func(*api.Printer) string
}

// The names of columns that have rules of their own.
const (
	nameColumn     = "name"
	deviceColumn   = "device"
	aliasColumn    = "alias_of"
	holdColumn     = "hold_for_release"
	plainColumn    = "plain_networks"
	defaultsColumn = "defaults"
	defaultColumn  = "default"
)

// Columns has every column but the name, in the order of an export. New ones go last, for programs that read by position.
var Columns = []Column{
	{
		Name: deviceColumn, Field: "devices", Flag: "device", Kind: Devices, spellings: "uri uris url deviceuri deviceuris",
		Help: "the device's `URI`; several make a pool", Cell: devicesCell,
	},
	{
		Name: aliasColumn, Flag: "alias-of", Help: "the `PRINTER` whose devices it shares, instead of a device",
		Cell: func(p *api.Printer) string { return p.AliasOf },
	},
	{
		Name: "info", Flag: "info", Help: "the `TEXT` that print dialogs show", spellings: "description printerinfo comment",
		Cell: func(p *api.Printer) string { return p.Info },
	},
	{
		Name: "location", Flag: "location", Help: "the `PLACE` where it stands", spellings: "place printerlocation",
		Cell: func(p *api.Printer) string { return p.Location },
	},
	{
		Name: defaultsColumn, Flag: "default", Kind: Options, spellings: "defaultoptions options",
		Help: "print options for jobs that do not set them: `NAME=VALUE`", Cell: func(p *api.Printer) string { return pairsCell(p.Defaults) },
	},
	{
		Name: "offers", Flag: "offer", Kind: Options, Help: "options that the device has but does not report: `NAME=VALUE,...`",
		Cell: func(p *api.Printer) string { return pairsCell(p.Offers) },
	},
	{
		Name: "networks", Flag: "network", Kind: Words, spellings: "allow allowednetworks",
		Help: "each `NETWORK` whose clients may print without an access token", Cell: func(p *api.Printer) string { return strings.Join(p.Networks, " ") },
	},
	{
		Name: "in_doubt", Flag: "in-doubt", Kind: Keyword, Help: "the `ACTION` for a page in doubt: wait (default), hold, reprint or skip",
		Cell: func(p *api.Printer) string { return unless(p.InDoubt, "wait") },
	},
	{
		Name: "pool", Flag: "pool", Kind: Keyword, Help: "the `RULE` for choosing among devices: balanced (default), ordered or standby",
		Cell: func(p *api.Printer) string { return unless(p.Pool, "balanced") },
	},
	{
		Name: "ttl", Flag: "ttl", Help: "the `TIME` after which a job that has not started is aborted (default never)",
		Cell: func(p *api.Printer) string { return timeCell(p.TTL, 0) },
	},
	{
		Name: "keep", Flag: "keep", Help: "the `TIME` that documents are kept for reprints, or none (default 1h)",
		Cell: func(p *api.Printer) string {
			if p.Keep == "1ns" {
				return "none"
			}
			return timeCell(p.Keep, queue.DefaultKeep)
		},
	},
	{
		Name: "retention", Flag: "retention", Help: "the `TIME` that finished jobs are listed (default 24h, or keep if longer)",
		Cell: func(p *api.Printer) string {
			keep, _ := typed.Duration(p.Keep)
			return timeCell(p.Retention, max(queue.DefaultRetain, keep))
		},
	},
	{
		Name: "durability", Flag: "durability", Kind: Keyword, Help: "the `MEMBERS` that must have a job: majority (default), zones or all",
		Cell: func(p *api.Printer) string { return unless(p.Durability, "majority") },
	},
	{
		Name: defaultColumn, Kind: State, On: "default", spellings: "defaultprinter isdefault",
		Help: "yes makes it the printer of clients that name none", Cell: func(p *api.Printer) string { return unless(yesNo(p.Default), "no") },
	},
	{
		Name: holdColumn, Flag: "hold-for-release", Help: "the `TIME` for which jobs wait to be released at a printer (default: they print at once)",
		Cell: func(p *api.Printer) string { return timeCell(p.HoldForRelease, 0) },
	},
	{
		Name: plainColumn, Flag: "plain-network", Kind: Words, Help: "each `NETWORK`, of those that are allowed, whose clients may use IPP without TLS",
		Cell: func(p *api.Printer) string { return strings.Join(p.PlainNetworks, " ") },
	},
	{
		Name: "paused", Kind: State, On: "pause", Off: "resume", Transient: true,
		Help: "yes pauses it, no resumes it; not exported", Cell: func(p *api.Printer) string { return yesNo(p.Paused) },
	},
	{
		Name: "accepting", Kind: State, On: "accept", Off: "reject", Transient: true,
		Help: "no refuses new jobs, yes accepts them; not exported", Cell: func(p *api.Printer) string { return yesNo(p.Accepting) },
	},
}

// columnOf returns the name of the column with a header, or "".
func columnOf(header string) string {
	key := headerKey(header)
	if slices.Contains([]string{nameColumn, "printer", "printername", "queue", "queuename"}, key) {
		return nameColumn
	}
	for _, c := range Columns {
		if key != "" && slices.Contains(strings.Fields(headerKey(c.Name)+" "+headerKey(c.Field)+" "+c.spellings), key) {
			return c.Name
		}
	}
	return ""
}

// headerKey reduces a header to its letters and digits in lower case.
func headerKey(header string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, header)
}

// password matches one in a URI. Servers refuse such URIs, so this is only a second line of defense.
var password = regexp.MustCompile(`(//[^/:@\[]*):.*@`)

func devicesCell(p *api.Printer) string {
	var uris []string
	for _, uri := range p.Devices {
		uris = append(uris, password.ReplaceAllString(uri, "$1@"))
	}
	return strings.Join(uris, " ")
}

func pairsCell(options map[string]string) string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(options)) {
		pairs = append(pairs, name+"="+options[name])
	}
	return strings.Join(pairs, " ")
}

// timeCell writes 2h0m0s as 2h, and the usual time as nothing.
func timeCell(text string, usual time.Duration) string {
	if d, _ := typed.Duration(text); d == usual {
		return ""
	}
	for _, zero := range []string{"m0s", "h0m"} {
		if before, ok := strings.CutSuffix(text, zero); ok {
			text = before + zero[:1]
		}
	}
	return text
}

func unless(value, usual string) string {
	if value == usual {
		return ""
	}
	return value
}

func yesNo(on bool) string {
	if on {
		return "yes"
	}
	return "no"
}
