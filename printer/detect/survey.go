package detect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"

	"printq/internal/connect"
	"printq/printer/codec/dialect"
	"printq/printer/codec/ql"
	"printq/printer/codec/snmp"
	"printq/printer/ipp"
	"printq/printer/reach"
	"printq/printer/ticket"
)

// A survey collects what one host says.
type survey struct {
	policy  *reach.Policy
	atSite  bool
	address string // as it was given
	host    string
	ports   Ports
	named   bool     // the address has a port
	opened  net.Conn // to the raw port, if that was tried first
	unasked bool     // a person has ruled out queries
	getsZPL bool     // profile.Inquiry.GetsZPL

	busy, ownAddress bool // as in profile.Finding

	tried     []Probe
	forbidden error // why the policy has refused a port
	contacted bool  // the policy has allowed one
	alive     bool  // something has answered, if only with a refusal

	queues   []ipp.Found
	ippError string // why a host that accepts connections on the IPP port has no queues
	system   string // what the host calls itself by SNMP
	name     string // profile.Finding.Name
	raw, lpd bool   // the port is open, and is not to be avoided
	facts

	key     reach.Pin // of the TLS port; nil without a handshake
	overTLS bool      // the printer has answered a query there
	secure  securePrinting
}

// facts describe the printer at the raw and LPD ports.
type facts struct {
	id           deviceID
	interpreters []string // by the Printer MIB, or by PJL, in the words of a device ID
	model        string
	media, label string  // the default size of its sheets, or that of its labels
	onlyLength   float64 // of its labels in millimeters, if their width may be that of the print head
	loaded       string  // the paper in a tray
	color        bool
	ql           ql.Printer    // zero unless it is a Brother QL
	said         dialect.Facts // on the raw port
}

// run follows describe, and tries the ports for printing.
func (s *survey) run(ctx context.Context) {
	s.askQL(ctx)
	raw, lpd := s.opened, net.Conn(nil)
	var rawErr, lpdErr error
	var dialing sync.WaitGroup
	if raw == nil {
		dialing.Go(func() { raw, rawErr = s.dial(ctx, s.ports.Raw) })
	}
	lpd, lpdErr = s.dial(ctx, s.ports.LPD)
	dialing.Wait()
	if s.lpd = s.noteConnection("LPD", s.ports.LPD, lpdErr); s.lpd {
		_ = lpd.Close() // nothing was sent
	}
	if s.raw = s.noteConnection("raw TCP", s.ports.Raw, rawErr); s.raw {
		if len(s.id.commands) == 0 && len(s.queues) == 0 && s.ports.Star != 0 && !s.askStar(ctx) {
			s.listenForStar(raw)
		}
		s.recognizeStar()
		s.query(ctx, raw)
		_ = raw.Close() // all answers were read
	}
	s.findSecurePort(ctx)
	if s.raw && !s.unasked && s.secure == secureOff && s.mayAskCuts() {
		s.askCutsInPlain(ctx)
	}
}

// describe asks by IPP and SNMP at once.
func (s *survey) describe(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	var agent snmp.Identity
	var ippErr, snmpErr error
	var asking sync.WaitGroup
	if s.ports.SNMP != 0 {
		asking.Go(func() { agent, snmpErr = snmp.Identify(ctx, s.host, s.ports.SNMP, s.policy) })
	}
	if s.ports.IPP != 0 {
		s.queues, ippErr = ipp.Find(ctx, s.at(s.ports.IPP), s.policy, connectTimeout)
		s.learnFromIPP(ippErr)
	}
	asking.Wait()
	if s.ports.SNMP != 0 {
		s.learnFromSNMP(agent, snmpErr)
	}
}

func (s *survey) learnFromIPP(err error) {
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		s.noteConnection("IPP", s.ports.IPP, dial)
		return
	}
	for i := range s.queues {
		if strings.HasPrefix(s.queues[i].Model, "printq - ") { // a description follows, which must not match a quirk
			s.queues[i].Model = "printq"
		}
	}
	what := fmt.Sprintf("IPP on port %d", s.ports.IPP)
	s.alive, s.contacted = true, true
	switch {
	case err != nil:
		s.ippError = ippFailure(err)
		s.note(what, s.ippError)
	case len(s.queues) == 0:
		s.ippError = "it speaks IPP, but shows no printer at the usual paths and lists no queue"
		s.note(what, s.ippError)
	case s.queues[0].Queue: // which says nothing about the host's other ports
		s.note(what, fmt.Sprintf("a print server; queues found: %d", len(s.queues)))
	default:
		p := s.queues[0]
		s.id = parseDeviceID(p.DeviceID)
		s.model = clean(p.Model, maxText)
		s.color = p.State.Drawing.Color
		for _, paper := range papers { // which every language has
			if ticket.SameSize(p.Media, paper) {
				s.media = paper
			}
		}
		s.note(what, cmp.Or(s.model, "a printer"))
		s.name = byIPP + s.model
	}
}

// ippFailure returns the cause of an error, without the layers that lead to it.
func ippFailure(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "it accepts connections, but does not answer"
	}
	text := err.Error()
	if _, cause, found := strings.Cut(text, "Get-Printer-Attributes: "); found {
		text = cause
	}
	return clean(text, 400)
}

func (s *survey) learnFromSNMP(agent snmp.Identity, err error) {
	what := fmt.Sprintf("SNMP on port %d", s.ports.SNMP)
	if errors.Is(err, reach.ErrForbidden) {
		s.note(what, s.notAllowed())
		return
	} else if err != nil {
		s.note(what, "no answer: SNMP may be off, or have another community")
		return
	}
	for _, text := range agent.DeviceIDs {
		if id := parseDeviceID(text); len(s.id.commands) == 0 && (len(id.commands) > 0 || s.id.model == "") {
			s.id = id
		}
	}
	s.alive = true
	s.system = clean(agent.System, maxText)
	s.interpreters = agent.Interpreters
	s.model = cmp.Or(s.model, s.id.name(), clean(agent.Printer, maxText))
	s.color, s.loaded = s.color || agent.Color, officePaper(agent.Trays)
	result := cmp.Or(s.id.name(), clean(agent.Printer, maxText), s.system, "an agent without a description")
	s.name = bySNMP + cmp.Or(parseDeviceID(strings.Join(agent.DeviceIDs, ";")).name(), clean(agent.Printer, maxText), s.system)
	if len(s.id.commands) > 0 {
		result += ", which speaks " + strings.Join(s.id.commands, ", ")
	}
	s.note(what, result)
}

// officePaper returns A4 or Letter, whichever the first tray with one of them has. No size is one of them in both units of the Printer MIB.
func officePaper(trays [][2]int64) string {
	for _, tray := range trays {
		short, long := min(tray[0], tray[1]), max(tray[0], tray[1])
		for _, size := range []string{fmt.Sprintf("%dx%dmm", (short+500)/1000, (long+500)/1000), fmt.Sprintf("%gx%gin", float64(short)/1e4, float64(long)/1e4)} {
			for _, paper := range papers {
				if ticket.SameSize(size, paper) {
					return paper
				}
			}
		}
	}
	return ""
}

// papers are the usual sizes by their names in PJL.
var papers = map[string]string{"A4": "iso_a4_210x297mm", "LETTER": "na_letter_8.5x11in"}

var errNotTried = errors.New("not tried")

func (s *survey) dial(ctx context.Context, port uint16) (net.Conn, error) {
	if port == 0 {
		return nil, errNotTried
	}
	return s.policy.Dialer(connectTimeout).DialContext(ctx, "tcp", s.at(port))
}

func (s *survey) at(port uint16) string { return net.JoinHostPort(s.host, strconv.Itoa(int(port))) }

func (s *survey) notAllowed() string {
	return fmt.Sprintf("not tried: %s --device-net does not allow it", s.policy.Command())
}

// noteConnection notes what came of an attempt to connect, and reports whether the port is open.
func (s *survey) noteConnection(protocol string, port uint16, err error) bool {
	result := "no answer"
	switch {
	case errors.Is(err, errNotTried):
		return false
	case errors.Is(err, reach.ErrForbidden):
		s.forbidden = cmp.Or(errors.Unwrap(err), err)
		s.note(fmt.Sprintf("%s on port %d", protocol, port), s.notAllowed())
		return false
	case err == nil:
		s.alive, result = true, "open"
	case connect.IsRefused(err):
		s.alive, result = true, "closed"
	case connect.IsReset(err):
		s.alive, result = true, "the connection was reset: the printer may be serving another host"
	}
	s.contacted = true
	s.note(fmt.Sprintf("%s on port %d", protocol, port), result)
	return err == nil
}

func (s *survey) note(what, result string) {
	s.tried = append(s.tried, Probe{What: what, Result: result})
}
