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

	"printq/http/api"
	"printq/internal/connect/sockerr"
	"printq/internal/device/field"
	"printq/internal/device/hostaddr"
	"printq/internal/device/language"
	"printq/internal/device/profile"
	"printq/internal/device/uri"
	"printq/printer/device"
	"printq/printer/ipp"
	"printq/printer/reach"
	"printq/printer/stream"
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
		a = answerOf(s.detector.inquire(ctx, q))
	} else if a, err = s.askAgent(ctx, siteAddress{site, addressOf(q.URI)}, &q); err != nil {
		return profile.Finding{}, err
	}
	switch d := a.Detection; {
	case a.Refusal != "": // opening the device says more about a forbidden address
		return profile.Finding{}, nil
	case !d.Found && (d.Model == "" || d.Model != q.Model):
		return profile.Finding{}, fmt.Errorf("%w: %s", device.ErrUnreachable, strings.TrimSuffix(cmp.Or(string(a.Absence), d.Summary), "."))
	case d.Found && len(d.Candidates) == 0 && field.LeavesLanguageOpen(q.URI):
		return profile.Finding{}, &device.Trouble{Reason: "other", Detail: d.Summary}
	}
	return findingOf(a.Detection, q), nil
}

// findingOf picks the candidate for the device's own protocol.
func findingOf(d api.Detection, q profile.Inquiry) profile.Finding {
	i := slices.IndexFunc(d.Candidates, func(c api.Candidate) bool { return uri.Scheme(c.Device) == uri.Scheme(q.URI) })
	if i < 0 || d.Model != "" && d.Model == q.Model {
		return profile.Finding{}
	}
	found := uri.Without(d.Candidates[i].Device, "site")
	switch identified := field.Language(found).Keyword != "" && d.Device != ""; {
	case identified:
	case q.Learned == stream.AnswersPJL || q.Learned == stream.IgnoresPJL: // the driver remembers the result of its query
		found = uri.With(uri.Base(q.URI), "pjl", "auto")
	case uri.Has(found, "tls") && uri.Has(q.URI, "tls"): // only its key is known
		found = uri.WithAll(uri.Base(found), "tls=on", "pin="+uri.Get(found, "pin"))
	case d.Ask != "" || uri.Has(found, "tls") || uri.Scheme(found) == "lpd":
		return profile.Finding{}
	}
	return profile.Finding{Model: d.Model, URI: found}
}

func addressOf(device string) string {
	host, _ := hostaddr.HostOf(device)
	return net.JoinHostPort(host, strconv.Itoa(int(portOf(device))))
}

func (d *Detector) inquire(ctx context.Context, q profile.Inquiry) (api.Detection, error) {
	return d.examine(ctx, addressOf(q.URI), nil, &q)
}

// answer examines a device of the cluster. If the printer is the model that the inquiry names, the result has nothing but that model.
func (s *survey) answer(ctx context.Context, q profile.Inquiry, standard Ports) api.Detection {
	s.restrict(q, standard)
	// A printer that is turned on while describe waits would seem to have neither IPP nor SNMP. So the port has to answer first.
	conn, err := s.dial(ctx, portOf(q.URI))
	closed := sockerr.Refused(err)
	off := func() api.Detection { return s.result(false, fmt.Sprintf("%s: %v", uri.Base(q.URI), err)) }
	switch {
	case err == nil && portOf(q.URI) == s.ports.Raw: // some printers refuse a connection that follows another one closely
		s.opened = conn
		defer conn.Close()
	case err == nil:
		_ = conn.Close() // nothing was sent
	case !closed && !errors.Is(err, reach.ErrForbidden):
		return off()
	}
	s.describe(ctx)
	if s.model != "" && s.model == q.Model || s.model == "" && q.OnlyModel {
		s.model = q.Model
		return s.result(false, "")
	}
	s.queues = nil // only the device ID matters
	s.assume(q.Learned)
	s.run(ctx)
	if s.unasked && s.secure != secureOn {
		s.secure = secureUnknown
	}
	switch {
	case closed && (s.raw || s.lpd), closed && !s.overTLS && s.secure < secureLikely:
		s.model = ""
		return off()
	case s.id.isZebraWithZPL() && !s.said.Answers && !s.unasked && s.ports.LPD == 0:
		s.model = ""
		return s.result(false, uri.Base(q.URI)+" is a Zebra, but does not answer: it may be serving another computer")
	}
	return s.conclude()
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
func shorten(d *api.Detection) {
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
