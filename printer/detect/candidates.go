package detect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ipp"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/render/encode"
	"printq/printer/ticket"
	"printq/printer/uri"
	"printq/queue"
)

// A candidate is one way to reach the printer.
type candidate struct {
	uri     string
	class   queue.Class
	promise device.Promise
	notes   []string

	// How a PDF would be printed. Without languages it would be held.
	languages []string
	dpi       int
	media     string
}

var rasterNames = map[string]string{document.PWG: "pwg", document.URF: "urf"}

func ippCandidate(f ipp.Found) candidate {
	c := candidate{uri: f.URI, class: f.State.Class, promise: device.PromiseOf(f.State.Class, false, false).Given(f.State.About), dpi: f.State.Drawing.DPI}
	if _, _, ok := ticket.MediaSize(f.Media); ok {
		c.media = clean(f.Media, maxText)
	}
	if document.Listed(f.State.Formats, document.PDF) != "" {
		c.languages = []string{"pdf"}
	}
	if name := cmp.Or(rasterNames[f.State.Drawing.Format], language.Of(f.State.Drawing.Format).Keyword); name != "" {
		c.languages = append(c.languages, name)
	}
	if f.Pinned {
		c.note("No known authority vouches for the printer's certificate, so printq remembers the key that it presented just now.")
	}
	return c
}

func (c *candidate) note(text string) { c.notes = append(c.notes, text) }

func (c *candidate) option(name, value string) { c.uri = uri.With(c.uri, name, value) }

// uri returns that of a port, which it names unless it is the scheme's own.
func (s *survey) uri(scheme string, port uint16) string {
	return scheme + "://" + strings.TrimSuffix(strings.ReplaceAll(s.at(port), "%", "%25"), ":"+uri.DefaultPort(scheme))
}

// speaks returns the device ID, with the printer's own list of languages if the ID has none or if PJL has answered.
func (f *facts) speaks() deviceID {
	id := f.id
	if len(id.commands) == 0 || f.said.Answers && id.lists("PJL") {
		id.commands = slices.Concat(id.commands, f.interpreters)
	}
	return id
}

func isOffice(keyword string) bool { return language.Named(keyword).Paper == language.Sheets }

// rawCandidates returns the ways to use the raw port with a URI, the best first.
func (s *survey) rawCandidates(device string) []candidate {
	all := s.directCandidates(device)
	if s.atSite {
		for i, c := range all {
			all[i].class, all[i].promise = queue.Fenced, c.promise.BehindHead()
		}
	}
	return all
}

// directCandidates is rawCandidates for a member's own network.
func (s *survey) directCandidates(dev string) []candidate {
	c := candidate{uri: dev, class: queue.Blind, promise: device.PromiseSent}
	languages := s.speaks().languages()
	switch asked := dialect.Named(language.Named(cmp.Or(languages...)).Dialect); {
	case len(languages) == 0:
	case isOffice(languages[0]):
		s.describePages(&c, "")
		switch {
		case s.said.Answers:
			c.option("pjl", "on")
			c.promise = device.PromiseWatched
			if s.said.Counts {
				c.class, c.promise = queue.Counted, device.PromiseCounted
			}
		case s.speaks().lists("PJL"):
			c.option("pjl", "listed")
			c.note("The printer lists PJL, but may be asleep. It is asked again before a job: once it answers, its pages are counted.")
		case !uri.Has(c.uri, "pjl"):
			c.option("pjl", "off")
		}
		return []candidate{c}
	case s.id.isZebraWithZPL():
		s.describePages(&c, "zpl")
		if s.said.Counts {
			c.option("count", "on")
			c.class, c.promise = queue.Counted, device.PromiseCounted
			c.note("If its label count does not match the labels, printq stops using it, and says so in printq printer show.")
		} else {
			c.option("window", "auto")
			c.note("It has not reported a label count.")
			c.note(device.AutoWindow)
		}
		c.option("rewrite", "on")
		return []candidate{c}
	case asked.SafeFor(s.id.maker, s.id.model):
		plain := c
		s.describePages(&plain, "")
		s.describePages(&c, asked.Name)
		if quirk.Confirms(s.id.name(), languages[0]) {
			c.promise = device.PromiseConfirmed
			if s.said.Counts {
				c.option("count", "on")
			}
		} else {
			watching := asked.Watching
			for _, name := range slices.Sorted(maps.Keys(watching)) {
				c.option(name, watching[name])
			}
		}
		return []candidate{c, plain}
	}
	s.describePages(&c, "")
	if len(languages) > 0 && language.Named(languages[0]).Dialect != "" {
		c.note("It is not known to answer status queries, and might print them: printq printer check finds that out.")
	}
	if slices.Equal(c.languages, []string{"zpl"}) {
		c.option("poll", "off") // or it would be asked with ~HS
	}
	return []candidate{c}
}

func (s *survey) lpdCandidate() candidate {
	c := candidate{uri: s.uri("lpd", s.ports.LPD) + "/lp", class: queue.Blind, promise: device.PromiseSent}
	s.describePages(&c, "")
	c.note("The name of the queue, lp, is the usual one: the printer's manual may name another.")
	return c
}

// describePages adds the options that say how pages are rendered. status is the value of that option, which usually names the language, too.
func (s *survey) describePages(c *candidate, status string) {
	languages := s.speaks().languages()
	if len(languages) == 0 {
		c.option("pjl", "off")
		return
	}
	office := isOffice(languages[0])
	c.languages = slices.DeleteFunc(languages, func(l string) bool { return isOffice(l) != office })
	if status != "" {
		c.languages = slices.DeleteFunc(c.languages, func(l string) bool { return language.Named(l).Dialect != status })
		c.promise = device.PromiseWatched
		c.option("status", status)
	}
	if !slices.Equal(c.languages, []string{status}) {
		c.option("speaks", strings.Join(c.languages, ","))
	}
	if office {
		s.describeSheets(c)
		s.applyQuirks(c)
	} else {
		s.describeRoll(c)
	}
}

func (s *survey) describeSheets(c *candidate) {
	l := language.Named(c.languages[0])
	c.dpi = l.DPI
	if s.color && encode.Color(l.Format) {
		c.option("color", "on")
	}
	if c.media = cmp.Or(s.media, s.loaded); c.media == "" {
		c.note("The printer does not name its paper, so A4 is assumed: otherwise add &media=Letter, for example.")
		return
	}
	c.option("media", ticket.PageSize(c.media))
}

const rollAssumed = "A roll of 80 mm is assumed: otherwise add &media=58mm, for example."

func (s *survey) describeRoll(c *candidate) {
	l := language.Named(c.languages[0])
	if s.said.DPI != 0 {
		c.option("dpi", strconv.Itoa(s.said.DPI))
	}
	if s.label != "" {
		c.option("media", s.label)
	}
	s.applyQuirks(c)
	if c.dpi, _ = strconv.Atoi(uri.Get(c.uri, "dpi")); c.dpi == 0 {
		c.note(fmt.Sprintf("The printer does not name its resolution, so %d dpi is assumed: otherwise add &dpi=300, for example.", l.DPI))
	}
	switch c.media = uri.Get(c.uri, "media"); {
	case c.media != "":
	case s.onlyLength > 0:
		c.option("length", fmt.Sprintf("%gmm", s.onlyLength))
		c.note(fmt.Sprintf("Its labels are %g mm long, but it is set to the width of its head: add &media=WIDTHx%[1]gmm with their width.", s.onlyLength))
	case l.Paper == language.Receipts:
		c.note(rollAssumed)
	default:
		c.note("The printer does not name the size of its labels: add &media=100x50mm, for example.")
	}
}

func (s *survey) applyQuirks(c *candidate) {
	device, notes := quirk.Apply(c.uri, s.id.name(), c.languages[0])
	c.uri, c.notes = device, append(c.notes, notes...)
}
