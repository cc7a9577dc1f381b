package pjl

import (
	"cmp"
	"fmt"
)

// A Status is the state of a printer (appendix D). The codes above 10031 and some of 40xxx are from the manual's
// addendum and from the documentation of Brother and Lexmark.
type Status struct {
	Code    int
	Display string // text on the control panel, in its language
	Offline bool
}

// String returns the code and the text on the control panel, by which people can look the state up.
func (s Status) String() string { return fmt.Sprintf("CODE=%d %q", s.Code, s.Display) }

// Idle reports whether the printer has nothing left to print. A printer that is off line is never idle.
func (s Status) Idle() bool {
	switch s.Code {
	case 10000, 10001, 35078, sleeping: // power save, ready, power save
		return !s.Offline
	}
	return false
}

// sleeping is what some models report instead of 10000. It is among the codes for operator intervention (40xxx), but
// the printer wakes up by itself.
const sleeping = 40000

// Busy reports whether the printer is working and will continue by itself.
func (s Status) Busy() bool {
	switch c := s.Code; c {
	case 10003, 10004, 10005, 10007, 10024: // warming up, self test, reset, canceling, page without a form feed
		return true
	case 10025, 10026, 10033: // access denied, no job to cancel, service
		return false
	default:
		return c >= 10013 && c <= 10036 // tests, resets, internal pages, printing, cleaning
	}
}

// Stopped reports whether nothing is printed until a person intervenes.
func (s Status) Stopped() bool {
	switch c := s.Code; {
	case s.Offline, c == 10002:
		return true
	case c == sleeping, supplyLow(c): // and on line
		return false
	default:
		return c >= 30000 && c < 31000 || c >= 40000
	}
}

// supplyLow reports codes that stop some models and not others. A model that goes on stays on line.
func supplyLow(code int) bool {
	return code == 40038 || code == 40130 || code == 40132 // toner, drum, transfer kit
}

// Reason returns the state as a printer-state-reasons keyword (RFC 8011 §5.4.12, PWG 5100.9), or the empty string. A
// reason that does not stop the printer ends in -warning.
func (s Status) Reason() string {
	reason := s.reason()
	if reason != "" && !s.Stopped() {
		reason += "-warning"
	}
	return reason
}

func (s Status) reason() string {
	if reason := reasons[s.Code]; reason != "" {
		return reason
	}
	switch c := s.Code; {
	case c >= 10200 && c <= 10218: // order a supply
		return "marker-supply-low"
	case c >= 10300 && c <= 10318: // replace a supply
		return "marker-supply-empty"
	case c >= 43000 && c <= 43009: // Lexmark: insert a tray. HP's 43xyy begin at 43101.
		return "input-tray-missing"
	}
	switch s.Code / 1000 {
	case 11, 41: // a tray is empty: other trays have such paper (11), or none has (41)
		return "media-empty"
	case 15: // an output bin is full (15xx1), open (15xx2) or broken (15xx3)
		return cmp.Or(map[int]string{1: "output-area-full", 2: "output-tray-missing"}[s.Code%10], "other")
	case 42, 44:
		return "media-jam"
	}
	switch {
	case s.Offline:
		return "paused"
	case s.Stopped():
		return "other"
	}
	return ""
}

var reasons = map[int]string{
	10002: "paused",
	10006: "toner-low",
	30034: "media-needed", // wrong size
	30119: "media-jam",
	40010: "marker-supply-missing", // cartridge
	40019: "output-area-full",      // remove the paper
	40020: "toner-empty",
	40021: "cover-open",
	40022: "media-jam",
	40026: "input-tray-missing",
	40038: "toner-low",
	40039: "marker-supply-empty",
	40079: "paused",         // at the control panel
	40093: "media-jam",      // duplexer
	40096: "media-needed",   // unexpected size
	40104: "interlock-open", // optional tray
	40105: "interlock-open", // optional bin
	40119: "media-jam",      // misfeed
	40128: "opc-life-over",  // drum
	40129: "opc-life-over",
	40130: "opc-near-eol",
	40131: "marker-supply-empty", // transfer kit
	40132: "marker-supply-low",
	40141: "marker-waste-full",
	40142: "marker-supply-missing", // drum
	40143: "marker-supply-missing", // transfer belt
	40146: "media-needed",          // unexpected type
	40600: "toner-empty",
}
