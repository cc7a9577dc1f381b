package detect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/printer/device"
)

// A Result says what is at an address. Agents send it to the leader, so fields are only added. The API's Detection has the same
// fields, and describes them.
type Result struct {
	Address     string      `json:"address"`
	Found       bool        `json:"found"`
	Summary     string      `json:"summary"`
	Model       string      `json:"model,omitempty"`
	Languages   []string    `json:"languages"`
	DPI         int         `json:"dpi,omitempty"`
	Media       string      `json:"media,omitempty"`
	LabelLength float64     `json:"label_length_mm,omitempty"`
	Device      string      `json:"device,omitempty"`
	Promise     string      `json:"promise,omitempty"`
	Candidates  []Candidate `json:"candidates"`
	Ask         string      `json:"ask,omitempty"`
	Tried       []Probe     `json:"tried"`
	InUse       bool        `json:"in_use,omitempty"`
	UsedBy      string      `json:"used_by,omitempty"`
}

// A Candidate is one way to reach the printer.
type Candidate struct {
	Device      string `json:"device"`
	ShortDevice string `json:"short_device,omitempty"`
	Class       string `json:"class"`
	Promise     string `json:"promise"`
	Note        string `json:"note"`
}

// A Probe is one question to the printer, and what came of it.
type Probe struct {
	What   string `json:"what"`
	Result string `json:"result"`
}

// askLanguage is the one value of Result.Ask.
const askLanguage = "language"

const enableZebraPort = "To have labels counted, turn on port 9100 with the printer's setting ip.tcp.enable, and add the printer again."

func (s *survey) result(found bool, summary string) Result {
	return Result{
		Address: s.address, Found: found, Summary: summary, Model: s.model, LabelLength: s.onlyLength,
		Languages: []string{}, Candidates: []Candidate{}, Tried: append([]Probe{}, s.tried...),
	}
}

// candidates returns the ways to reach the printer: first those that print PDFs, and among them the strongest promise.
func (s *survey) candidates() (all []candidate) {
	for _, q := range s.queues {
		c := ippCandidate(q)
		if s.id.isZebraWithZPL() && !s.raw && !s.overTLS && s.ports.Raw != 0 {
			c.note(enableZebraPort)
		}
		all = append(all, c)
	}
	if s.raw && s.ql.Model != "" { // it goes before IPP, which does not check the roll
		return append([]candidate{s.qlCandidate()}, all...)
	}
	if s.overTLS { // it goes before IPP, which at a Zebra does not wait for the labels
		return append([]candidate{s.tlsCandidate()}, all...)
	}
	// A server's raw port leads to one of its queues, or to none. A printer's other ports are of no use beside IPP without a language.
	onlyIPP := s.isServer() || len(s.queues) > 0 && s.speaks().languages() == nil
	if s.raw && !onlyIPP {
		all = append(all, s.rawCandidates(s.uri("socket", s.ports.Raw))...)
	}
	if s.lpd && !onlyIPP {
		all = append(all, s.lpdCandidate())
	}
	slices.SortStableFunc(all, func(a, b candidate) int {
		return cmp.Or(min(len(b.languages), 1)-min(len(a.languages), 1), device.ComparePromises(a.promise, b.promise))
	})
	return all
}

func (s *survey) isServer() bool { return len(s.queues) > 0 && s.queues[0].Queue }

func (s *survey) conclude() Result {
	if s.secure >= secureLikely && !s.overTLS {
		return s.result(true, s.securePrintingAdvice())
	}
	if s.said.Fault != "" && s.id.model == someEpson.model { // its resolution and its confirmations depend on the model
		return s.result(true, fmt.Sprintf("%s is an Epson that does not name its model while it cannot print (%s). "+
			"Load paper, close the cover, and try again.", s.address, s.said.Fault))
	}
	all := s.candidates()
	guessed := len(all) == 0 && s.key != nil && s.isUnknown()
	if guessed {
		all = append(all, s.zebraGuess())
	} else if len(all) == 0 {
		return s.result(false, s.whyNothing())
	}
	d := s.result(true, "")
	if !s.isServer() {
		d.Model = cmp.Or(d.Model, s.system)
	}
	for _, c := range all {
		if len(c.languages) == 0 {
			c.note("With this URI, PDFs are not printed.")
		}
		d.Candidates = append(d.Candidates, Candidate{
			Device: c.uri, Class: c.class.String(), Promise: c.promise.Keyword(),
			Note: strings.Join(append([]string{c.promise.Sentence()}, c.notes...), " "),
		})
	}
	switch best, listed := all[0], s.speaks(); {
	case guessed:
		d.Summary = fmt.Sprintf("%s accepts TLS on port %d, as a Zebra does, but does not say what it is. Use this connection only for a Zebra.", s.host, s.ports.TLS)
		if s.named {
			d.Summary += " If you leave out the port, printq may be able to identify it."
		}
	case s.isServer() && len(all) > 1:
		d.Summary = fmt.Sprintf("%s is %s with several queues: choose the URI of one.", s.address, s.serverKind())
	case len(best.languages) > 0:
		d.Device = best.uri
		d.Promise = d.Candidates[0].Promise
		d.Languages = best.languages
		d.DPI = best.dpi
		d.Media = best.media
		d.Summary = fmt.Sprintf("%s is %s.", s.address, cmp.Or(d.Model, "a printer"))
		if s.isServer() {
			d.Model, d.Summary = clean(s.queues[0].Model, maxText), fmt.Sprintf("%s is %s with one queue.", s.address, s.serverKind())
		}
	case len(s.queues) > 0:
		d.Summary = "The printer lists no format that printq can render. It can only be sent documents that are in its own language."
	case listed.lists("STAR"):
		d.Ask, d.Summary = askLanguage, fmt.Sprintf("%s is a Star printer, but printq does not know the language of this model: see its data sheet.", s.address)
	case slices.ContainsFunc(listed.commands, func(c string) bool { return c != "PJL" }):
		d.Summary = fmt.Sprintf("The printer speaks %s, which printq cannot render. It can only be sent documents that are in its own language. "+
			"If it has AirPrint or IPP, turn that on.", strings.Join(listed.commands, ", "))
	default:
		d.Ask, d.Summary = askLanguage, fmt.Sprintf("%s accepts connections, but does not say which language it speaks: its data sheet does.", s.address)
		switch {
		case !s.named || s.ports.SNMP != 0:
		case s.atSite:
			d.Summary += fmt.Sprintf(" If it is no printer's raw port, write the URI, such as ipp://%s/ipp/print for IPP.", s.at(s.ports.Raw))
		default:
			d.Summary += fmt.Sprintf(" If it is no printer's raw port, write the URI: ipp://%s/ipp/print for IPP or another printq, head://%[1]s for a print agent.",
				s.at(s.ports.Raw))
		}
	}
	return d
}

func (s *survey) serverKind() string {
	if s.queues[0].Model == "printq" {
		return "another printq"
	}
	return "a print server"
}

func (s *survey) whyNothing() string {
	switch {
	case s.ippError != "":
		return fmt.Sprintf("%s has a server on port %d, but no printer was found there: %s.", s.host, s.ports.IPP, strings.TrimSuffix(s.ippError, "."))
	case s.id.isZebraWithZPL():
		return fmt.Sprintf("%s is %s, but does not answer on a port for printing: it may be busy, or have port 9100 turned off by its setting ip.tcp.enable.", s.address, s.model)
	case s.model != "":
		return fmt.Sprintf("%s is %s, but accepts no connection for printing: it may be busy, or have IPP and port 9100 turned off.", s.address, s.model)
	case s.alive:
		return fmt.Sprintf("%s is on, but accepts no connection for printing: check the address, and that the printer has IPP or port 9100 turned on.", s.address)
	}
	return fmt.Sprintf("Nothing answers at %s: check that the printer is on and connected, and that this is its address.", s.address)
}
