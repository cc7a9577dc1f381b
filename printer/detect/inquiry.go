package detect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"printq/internal/connect"
	"printq/printer/device"
	"printq/printer/ipp"
	"printq/printer/language"
	"printq/printer/profile"
	"printq/printer/reach"
	"printq/printer/stream"
	"printq/printer/uri"
	"printq/printer/uri/field"
	"printq/queue"
)

// Inquire is printer.Options.Detect. Only the leader may call it.
func (s *Service) Inquire(ctx context.Context, q profile.Inquiry) (profile.Finding, error) {
	opened, err := s.devices.Open(q.URI)
	if err != nil {
		return profile.Finding{}, err
	}
	if printer, ok := opened.(*ipp.Printer); ok {
		secure, err := printer.FindTLS(ctx, q.Trusts)
		return profile.Finding{URI: secure}, err
	}
	// On a print server, SNMP describes only one of the printers. The queue lp is the one that Detect proposes.
	if scheme := uri.Scheme(q.URI); scheme != "socket" && !(scheme == "lpd" && strings.HasSuffix(uri.Base(q.URI), "/lp")) {
		return profile.Finding{}, nil
	}
	var a answer
	if site := queue.SiteOf(q.URI); site == "" {
		a = s.detector.inquire(ctx, q)
	} else if a, err = s.askAgent(ctx, siteAddress{site, addressOf(q.URI)}, &q); err != nil {
		return profile.Finding{}, err
	}
	switch d := a.Detection; {
	case a.Refusal != "": // opening the device says more about a forbidden address
		return profile.Finding{}, nil
	case a.Unchanged:
		return profile.Finding{Name: a.Name, Busy: a.Busy}, nil
	case !d.Found:
		return profile.Finding{}, fmt.Errorf("%w: %s", device.ErrUnreachable, strings.TrimSuffix(cmp.Or(string(a.Absence), d.Summary), "."))
	case len(d.Candidates) == 0 && field.LeavesLanguageOpen(q.URI):
		return profile.Finding{}, &device.Trouble{Reason: "other", Detail: d.Summary}
	}
	f := findingOf(a.Detection, q)
	f.Name, f.OwnAddress = a.Name, a.OwnAddress
	return f, nil
}

// findingOf picks the candidate for the device's own protocol.
func findingOf(d Result, q profile.Inquiry) profile.Finding {
	i := slices.IndexFunc(d.Candidates, func(c Candidate) bool { return uri.Scheme(c.Device) == uri.Scheme(q.URI) })
	if i < 0 {
		return profile.Finding{}
	}
	found := uri.Without(d.Candidates[i].Device, "site")
	switch identified := field.Language(found).Keyword != "" && d.Device != ""; {
	case identified:
	case q.Learned == stream.AnswersPJL: // the driver remembers the result of its query
		found = uri.With(uri.Base(q.URI), "pjl", "auto")
	case uri.Has(found, "tls") && uri.Has(q.URI, "tls"): // only its key is known
		found = uri.WithAll(uri.Base(found), "tls=on", "pin="+uri.Get(found, "pin"))
	case d.Ask != "" || uri.Has(found, "tls") || uri.Scheme(found) == "lpd":
		return profile.Finding{}
	}
	return profile.Finding{Model: d.Model, URI: found}
}

func addressOf(device string) string {
	host, _ := uri.HostOf(device)
	return net.JoinHostPort(host, strconv.Itoa(int(portOf(device))))
}

func (d *Detector) inquire(ctx context.Context, q profile.Inquiry) answer {
	var unchanged bool
	asked := new(survey)
	a := answerOf(d.examine(ctx, addressOf(q.URI), nil, func(s *survey) (result Result, _ error) {
		s.restrict(q, d.Ports)
		result, unchanged = s.answer(ctx, q)
		asked = s
		return result, nil
	}))
	a.Name, a.Unchanged, a.Busy, a.OwnAddress = strings.TrimSpace(asked.name), unchanged, asked.busy, asked.ownAddress
	return a
}

// A printer's name begins with the protocol in which it was given, so that only that protocol is needed to ask for it again.
const byIPP, bySNMP, byStar = "IPP: ", "SNMP: ", "Star: "

const maxName = len(bySNMP) + maxText

// isNamed asks for the printer's name. It sends nothing that could print, and leaves the survey unchanged.
func (s survey) isNamed(ctx context.Context, name string) bool {
	if name == profile.ReceiptPrinter {
		conn, err := s.dial(ctx, s.ports.Raw)
		if err != nil {
			return false
		}
		defer conn.Close()
		return answersESCPOS(conn)
	}
	switch protocol, _, _ := strings.Cut(name, " "); protocol + " " {
	case byIPP:
		s.ports.SNMP = 0
		s.describe(ctx)
	case bySNMP:
		s.ports.IPP = 0
		s.describe(ctx)
	case byStar:
		s.askStar(ctx)
	default:
		return false
	}
	return strings.TrimSpace(s.name) == name
}

// answer examines a device of the cluster, unless its name ends the inquiry.
func (s *survey) answer(ctx context.Context, q profile.Inquiry) (_ Result, unchanged bool) {
	if s.isNamed(ctx, q.Name) {
		s.name = q.Name
		return s.result(false, ""), true
	}
	// A printer that is turned on while describe waits would seem to have neither IPP nor SNMP. So the port has to answer first.
	conn, err := s.dial(ctx, portOf(q.URI))
	closed := connect.IsRefused(err)
	off := func() Result { return s.result(false, fmt.Sprintf("%s: %v", uri.Base(q.URI), err)) }
	switch {
	case err == nil && portOf(q.URI) == s.ports.Raw: // some printers refuse a connection that follows another one closely
		s.opened = conn
		defer conn.Close()
	case err == nil:
		_ = conn.Close() // nothing was sent
	case !closed && !errors.Is(err, reach.ErrForbidden):
		return off(), false
	}
	s.describe(ctx)
	switch name := strings.TrimSpace(s.name); {
	case name == "" && q.OnlyName && closed:
		return off(), false
	case name == "" && q.IgnoresZPL && s.opened != nil && answersESCPOS(s.opened):
		s.id, s.name = deviceID{commands: []string{"ESCPOS"}}, profile.ReceiptPrinter
	case name == "" && q.MayBeBusy && s.opened != nil:
		s.busy = !device.Visit(ctx, s.opened.(*net.TCPConn), nil)
		return s.result(false, ""), true
	case name == "" && q.OnlyName, name != "" && name == q.Name:
		return s.result(false, ""), true
	}
	s.queues = nil // only the device ID matters
	s.assume(q.Learned)
	s.getsZPL = q.GetsZPL
	s.run(ctx)
	if s.unasked && s.secure != secureOn {
		s.secure = secureUnknown
	}
	switch {
	case closed && (s.raw || s.lpd), closed && !s.overTLS && s.secure < secureLikely:
		return off(), false
	case s.id.isZebraWithZPL() && !s.said.Answers && !s.unasked && s.ports.LPD == 0:
		return s.result(false, uri.Base(q.URI)+" is a Zebra, but does not answer: it may be serving another computer"), false
	}
	return s.conclude(), false
}

// restrict adapts the survey to the options of a device.
func (s *survey) restrict(q profile.Inquiry, standard Ports) {
	if s.ports.SNMP != 0 { // the device is at a standard port, so IPP describes the same printer
		s.ports.IPP = standard.IPP
	}
	switch snmp := strings.ToLower(uri.Get(q.URI, "snmp")); snmp {
	case "":
	case "on", "true":
		s.ports.SNMP = standard.SNMP
	default:
		port, _ := strconv.ParseUint(snmp, 10, 16) // 0 for off
		s.ports.SNMP = uint16(port)
	}
	switch port := portOf(q.URI); {
	case uri.Scheme(q.URI) == "lpd":
		s.ports.Raw, s.ports.TLS, s.ports.LPD = 0, 0, port
	case uri.Has(q.URI, "tls"):
		s.ports.Raw, s.ports.TLS, s.ports.LPD = 0, port, 0
	case s.ports.Raw == 0 && s.ports.TLS == 0: // it is the usual port of another protocol
		s.ports = Ports{Raw: port}
	}
	named, pjl := field.Language(q.URI), strings.ToLower(uri.Get(q.URI, "pjl"))
	if s.unasked = named.Roll() && !uri.Has(q.URI, "status") || named.Dialect == "pjl" && (pjl == "off" || pjl == "oneway"); s.unasked {
		s.ports.TLS, s.ports.Star = 0, 0
	}
}

// assume stands in for a missing device ID if the printer has answered a query of its driver.
func (s *survey) assume(learned string) {
	switch {
	case learned == stream.AnswersPJL && !s.id.lists("PJL") && !language.Named(cmp.Or(s.id.languages()...)).Roll():
		s.id.commands = append(s.id.commands, "PJL")
	case field.Resolution(learned) != "" && len(s.id.commands) == 0:
		s.id = someZebra
	}
}

// shorten sets Candidate.ShortDevice where Inquire would find the other options again: in the best candidate of each protocol.
func shorten(d *Result) {
	seen := map[string]bool{}
	for i := range d.Candidates {
		c := &d.Candidates[i]
		short := strings.TrimSuffix(uri.Base(c.Device), ":"+strconv.Itoa(int(Standard.TLS)))
		for _, name := range []string{"snmp", "site"} {
			if uri.Has(c.Device, name) {
				short = uri.With(short, name, uri.Get(c.Device, name))
			}
		}
		if scheme := uri.Scheme(short); uri.IsIPP(scheme) || !seen[scheme] && d.Device != "" {
			c.ShortDevice, seen[scheme] = short, true
		}
	}
}
