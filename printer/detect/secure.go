package detect

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"

	"printq/internal/connect"
	"printq/printer/codec/dialect"
	"printq/printer/quirk"
	"printq/printer/reach"
	"printq/printer/uri"
)

// Network printers that were sold in Europe since August 2025 do not print what arrives on port 9100.
//
//   - A Zebra has that port closed, and takes ZPL by TLS on port 9143 (ZPL Programming Guide, ip.tcp.enable and ip.tls.port).
//   - An Epson with Secure Printing accepts data on port 9100, and discards it. One owner has measured a TM-m30III: any byte there
//     blocks the printer for four minutes, and port 9143 is silent as well (github.com/wcpos/monorepo, packages/printer/README.md).

// An ePOS-Print document without elements prints nothing, and is answered with the printer's status.
const (
	eposPath    = "/cgi-bin/epos/service.cgi?devid=local_printer&timeout=2000"
	eposSchema  = "http://www.epson-pos.com/schemas/2011/03/epos-print"
	eposRequest = `<?xml version="1.0" encoding="utf-8"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/">` +
		`<s:Body><epos-print xmlns="` + eposSchema + `"/></s:Body></s:Envelope>`
)

// securePrinting is what is known of that setting of an Epson.
type securePrinting int

const (
	secureUnknown securePrinting = iota
	secureOff
	secureLikely // ePOS-Print has not told, and the TLS port is open but silent
	secureOn
)

// What is assumed of a printer that is recognized without a device ID.
var (
	someEpson = deviceID{maker: "EPSON", model: "TM-series", commands: []string{"ESCPOS"}}
	someZebra = deviceID{maker: "Zebra", commands: []string{"ZPL"}}
)

// isUnknown reports whether the host has not said which languages it speaks.
func (s *survey) isUnknown() bool { return len(s.speaks().commands) == 0 && len(s.queues) == 0 }

func (s *survey) isEpsonTM() bool {
	return dialect.ESCPOS.SafeFor(s.id.maker, s.id.model) && !s.isServer()
}

// findSecurePort finds out whether the plain raw port must be avoided, and whether TLS can replace it. No other connection may be open,
// since a printer serves one at a time.
func (s *survey) findSecurePort(ctx context.Context) {
	if (s.raw || s.lpd) && (s.isEpsonTM() || s.isUnknown()) {
		s.askEPOS(ctx)
	}
	switch {
	case !s.alive && (!s.named || s.ports.Raw != 0), s.secure == secureOff:
	case s.isEpsonTM(), s.isUnknown(), s.id.isZebraWithZPL() && !s.raw:
		s.askByTLS(ctx)
	}
	if s.secure >= secureLikely || s.overTLS {
		s.raw, s.lpd = false, false
	}
}

// askEPOS recognizes Secure Printing: ePOS-Print then answers by HTTPS, and is not found by HTTP.
func (s *survey) askEPOS(ctx context.Context) {
	if s.ports.HTTPS == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, webTimeout)
	defer cancel()
	var secure int
	var asking sync.WaitGroup
	asking.Go(func() { secure = s.postEPOS(ctx, "https", s.ports.HTTPS) })
	plain := s.postEPOS(ctx, "http", s.ports.HTTP)
	asking.Wait()
	switch {
	case plain == http.StatusOK:
		s.secure = secureOff
	case plain == http.StatusNotFound && secure == http.StatusOK:
		s.secure = secureOn
		s.note("ePOS-Print", fmt.Sprintf("answers on port %d, but not on port %d", s.ports.HTTPS, s.ports.HTTP))
		s.assumeEpson()
	}
}

// postEPOS returns the HTTP status. It returns 0 if there is no answer, or a success that is not from ePOS-Print.
func (s *survey) postEPOS(ctx context.Context, scheme string, port uint16) int {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.uri(scheme, port)+eposPath, strings.NewReader(eposRequest))
	if err != nil {
		return 0
	}
	r.Header.Set("Content-Type", "text/xml; charset=utf-8")
	transport := &http.Transport{ // which follows no redirect, and uses no proxy
		DialContext: s.policy.Dialer(connectTimeout).DialContext, TLSClientConfig: reach.Pin(nil).Config(),
		DisableKeepAlives: true, MaxResponseHeaderBytes: maxAnswers, TLSHandshakeTimeout: webTimeout,
	}
	response, err := transport.RoundTrip(r)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxAnswers)) // a part may suffice
	if response.StatusCode == http.StatusOK && !bytes.Contains(body, []byte(eposSchema)) {
		return 0
	}
	return response.StatusCode
}

func (s *survey) assumeEpson() {
	if !s.isEpsonTM() {
		s.id = someEpson
		s.model = cmp.Or(s.model, s.id.name())
	}
}

// askByTLS learns the key of the TLS port, and asks a Zebra or an Epson there. Any other printer gets only the handshake.
func (s *survey) askByTLS(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	socket, err := s.dial(ctx, s.ports.TLS)
	if s.secure == secureUnknown && connect.IsRefused(err) { // Secure Printing would have opened this port
		s.secure = secureOff
	}
	if !s.noteConnection("raw TLS", s.ports.TLS, err) {
		return
	}
	defer socket.Close()
	conn := tls.Client(socket, reach.Pin(nil).Config())
	if err := conn.HandshakeContext(ctx); err != nil {
		s.note("TLS handshake", clean(err.Error()+reach.PinRemedy(err, "turn on port 9100"), 400))
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = socket.Close() })()
	certificate := conn.ConnectionState().PeerCertificates[0]
	// An agent may not use the web ports by default. Owners of Epson's office printers report the subject O=SEIKO EPSON CORP.
	s.key = reach.PinOf(certificate)
	if s.isUnknown() && strings.Contains(keyword(strings.Join(certificate.Subject.Organization, "")), someEpson.maker) {
		s.assumeEpson()
	}
	if !s.isEpsonTM() {
		s.query(ctx, conn)
	} else {
		s.ask(dialect.ESCPOS, conn)
		if !s.said.Answers {
			s.secure = max(s.secure, secureLikely)
		} else if s.said.Model != "" && s.id.model == someEpson.model {
			s.id.model = clean(s.said.Model, maxText)
			s.model = s.id.name()
		}
	}
	if s.overTLS = s.said.Answers; s.overTLS && s.mayAskCuts() {
		s.askCuts(conn)
	}
}

// tlsCandidate is the best way to use a raw port, on the TLS port.
func (s *survey) tlsCandidate() candidate {
	c := s.rawCandidates(uri.WithAll(s.uri("socket", s.ports.TLS), "tls=on", "pin="+s.key.String()))[0]
	c.note("printq remembers the key that the printer presented just now.")
	return c
}

// zebraGuess is for a host that offers only TLS, and does not say what it is. It is never proposed: a person has to choose it.
func (s survey) zebraGuess() candidate {
	s.id, s.said.Counts = someZebra, true
	return s.tlsCandidate()
}

// securePrintingAdvice names the setting that keeps an Epson from printing.
func (s *survey) securePrintingAdvice() string {
	const effect = "With that setting, it accepts receipts but does not print them."
	if s.secure == secureOn {
		return fmt.Sprintf("%s is an Epson that has Secure Printing turned on. %s "+
			"Turn off Secure Printing on the printer's web page, and try again. You can also connect it by USB.", s.address, effect)
	}
	// The TLS port can stay open and silent with the setting off, so trying again would give the same answer.
	plain := uri.With(s.uri("socket", cmp.Or(s.ports.Raw, Standard.Raw)), "status", dialect.ESCPOS.Name)
	plain, _ = quirk.Apply(plain, s.id.name(), dialect.ESCPOS.Name)
	keep := ""
	if s.atSite { // without the site, the URI would lead to the members' own network
		keep = ", and keep the site (--site)"
	}
	return fmt.Sprintf("%s is an Epson that does not answer status queries by TLS, and printq cannot see whether Secure Printing is turned on. %s "+
		"Once the printer's web page shows that it is off, give the URI '%s' instead of the address%s. You can also connect it by USB.",
		s.address, effect, plain, keep)
}
