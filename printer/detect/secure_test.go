package detect

import (
	"cmp"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/integration/emulator"
	"printq/printer/codec/escpos"
)

// startEuropean starts a Zebra or an Epson. The printer's URIs begin with the returned text.
func (r *rig) startEuropean(o emulator.Options, answers bool) (*emulator.European, string) {
	ports := map[int]*uint16{80: &r.Ports.HTTP, 443: &r.Ports.HTTPS, 631: &r.Ports.IPP, 9100: &r.Ports.Raw, 9143: &r.Ports.TLS}
	r.Ports.Raw = 1 // closed
	e := &emulator.European{Listen: func(port int) (net.Listener, error) {
		l, number := r.startTrap()
		*ports[port] = number
		return l.Listener, nil
	}}
	o.Received = &r.received
	r.raw = emulator.NewJetDirect(o)
	if o.Thermal.Language == "ZPL" {
		want(r.t, "start", e.StartZebra(r.raw), nil)
	} else {
		want(r.t, "start", e.StartEpson(r.raw, answers), nil)
	}
	r.t.Cleanup(func() {
		r.raw.Close()
		e.Close()
		want(r.t, "bytes at the plain port", e.Discarded.Load(), 0)
		want(r.t, "pages", len(r.raw.Pages()), 0)
	})
	return e, "socket://" + at(r.Ports.TLS) + "?tls=on&pin=" + e.Key.Pin()
}

func TestEuropeanZebra(t *testing.T) {
	plain := newRig(t)
	plain.startRaw(emulator.ZebraZT410)
	_, options, _ := strings.Cut(plain.detect("127.0.0.1").Device, "?")
	wantIn(t, options, "count=on")

	r := newRig(t)
	e, device := r.startEuropean(emulator.ZebraZT410, true)
	spooler := "ipps://IPP/ipp/print?pin=" + e.Key.Pin()
	d := r.detect("127.0.0.1")
	want(t, "candidates", candidatesOf(d), device+"&"+options+" counted, "+spooler+" whole-job")
	wantIn(t, d.Candidates[1].Note, "only sent")

	r.Ports.TLS = 1
	d = r.detect("127.0.0.1")
	want(t, "without the TLS port", d.Device, spooler)
	wantIn(t, d.Candidates[0].Note, "ip.tcp.enable")
}

func TestTLSGoesBeforeIPPWithoutACounter(t *testing.T) {
	r := newRig(t)
	_, device := r.startEuropean(zebraWithoutCount(), true)
	want(t, "device", r.detect("127.0.0.1").Device, device+"&status=zpl&dpi=203&length=155.8mm&window=auto&rewrite=on")
}

func TestUnknownPrinterGetsOnlyAHandshake(t *testing.T) {
	r := newRig(t)
	_, device := r.startEuropean(emulator.ZebraZT410, true)
	r.Ports.IPP = 0
	for _, address := range []string{"127.0.0.1", at(r.Ports.TLS), at(r.Ports.Raw)} {
		d := r.detect(address)
		want(t, "proposal", d.Device+d.Ask, "") // with Ask, a client would drop the options for TLS
		want(t, "candidates", candidatesOf(d), device+"&status=zpl&count=on&rewrite=on counted")
	}
	r.raw.Close()
	want(t, "received", r.received.data.String(), "")
}

func TestSecurePrinting(t *testing.T) {
	for name, c := range map[string]struct {
		answers, snmp, named, noWeb bool
		summary                     string
	}{
		"silent":                    {summary: "has Secure Printing turned on"},
		"port 9100 is named":        {named: true, snmp: true, summary: "has Secure Printing turned on"},
		"silent without web ports":  {noWeb: true, summary: "cannot see whether Secure Printing is turned on"},
		"port 9100 without web":     {named: true, noWeb: true, summary: "cannot see whether Secure Printing is turned on"},
		"answers beside port 9100":  {named: true, answers: true},
		"answers":                   {answers: true},
		"answers with SNMP":         {answers: true, snmp: true},
		"answers without web ports": {answers: true, noWeb: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, address := newRig(t), "127.0.0.1"
			_, device := r.startEuropean(emulator.EuropeanEpson, c.answers)
			if c.snmp {
				r.Ports.SNMP = r.port(r.raw.StartSNMP("127.0.0.1:0"))
			}
			if c.named {
				address = at(r.Ports.Raw)
			}
			if c.noWeb {
				r.allow(at(r.Ports.Raw), at(r.Ports.TLS))
			}
			d := r.detect(address)
			if wantIn(t, d.Summary, c.summary); !c.answers {
				want(t, "offered", d.Device+d.Ask+candidatesOf(d), "")
				return
			}
			want(t, "candidates", candidatesOf(d), device+"&status=escpos&dpi=203&count=on confirmed")
		})
	}
}

func TestEpsonWithoutSecurePrinting(t *testing.T) {
	page := func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("a web page")) }
	for name, web := range map[string][2]http.HandlerFunc{
		"ePOS-Print on both ports": {emulator.AnswerEPOS, emulator.AnswerEPOS},
		"no ePOS-Print":            {http.NotFound, http.NotFound},
		"another web server":       {http.NotFound, page},
	} {
		r, plain, secure := newRig(t), httptest.NewServer(web[0]), httptest.NewTLSServer(web[1])
		t.Cleanup(plain.Close)
		t.Cleanup(secure.Close)
		r.startRaw(emulator.EpsonTMT88V)
		r.Ports.HTTP, r.Ports.HTTPS, r.Ports.TLS = r.port(plain.Listener.Addr().String(), nil), r.port(secure.Listener.Addr().String(), nil), 1
		want(t, name, r.detect("127.0.0.1").Device, "socket://RAW?status=escpos&dpi=180&count=on")
	}
}

func TestEuropeanPrintersAtASite(t *testing.T) {
	for options, o := range map[string]emulator.Options{
		"&status=zpl&dpi=203&length=155.8mm&count=on&rewrite=on": emulator.ZebraZT410,
		"&status=escpos&dpi=203&count=on":                        emulator.EuropeanEpson,
	} {
		r := newRig(t)
		_, device := r.startEuropean(o, true)
		r.allow(at(cmp.Or(r.Ports.IPP, r.Ports.Raw)), at(r.Ports.TLS)) // no web ports, as by default
		d, err := r.leader().DetectAtSite(t.Context(), "shop", "127.0.0.1")
		want(t, "error", err, nil)
		want(t, "proposal", d.Device+" "+d.Promise, device+options+"&site=shop exact")
	}
}

func TestStoppedEpsonIsNotGuessedAt(t *testing.T) {
	for name, stop := range map[string]func(*emulator.JetDirect){
		"out of paper": (*emulator.JetDirect).PaperOut, "cover is open": (*emulator.JetDirect).OpenCover,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.startEuropean(emulator.EuropeanEpson, true)
			stop(r.raw)
			d := r.detect("127.0.0.1")
			wantIn(t, d.Summary, "("+name+"). Load paper, close the cover")
			want(t, "offered", d.Device+d.Ask+candidatesOf(d), "")
		})
	}
}

func TestCountOfCutsIsAskedOnlyWhereItIsSafe(t *testing.T) {
	const asked = escpos.AskStatus + escpos.Select + escpos.AskCuts
	withoutCount := emulator.EpsonTMT88V
	withoutCount.Thermal.NoCount = true
	for name, c := range map[string]struct {
		emulator.Options
		change        func(*rig)
		sent, options string
	}{
		"answers":      {Options: emulator.EpsonTMT88V, sent: asked, options: "status=escpos&dpi=180&count=on"},
		"has no count": {Options: withoutCount, sent: asked, options: "status=escpos&dpi=180"},
		"out of paper": {emulator.EpsonTMT88V, func(r *rig) { r.raw.PaperOut() }, escpos.AskStatus, "status=escpos&dpi=180"},
		"old":          {Options: withID(emulator.EpsonTMT20, "MFG:EPSON;CMD:ESC/POS;MDL:TM-T88III;"), options: "status=escpos&dpi=180&confirm=off"},
		"clone":        {Options: withID(emulator.EpsonTMT20, "MFG:Xprinter;CMD:ESC/POS;MDL:TM-T88V;"), options: "speaks=escpos&dpi=180"},
		"Secure Printing is unknown": {
			emulator.EpsonTMT88V, func(r *rig) { r.allow(at(r.Ports.Raw), at(r.Ports.SNMP)) }, "", "status=escpos&dpi=180",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.startRaw(c.Options)
			r.Ports.TLS = 1 // closed
			if c.change != nil {
				c.change(r)
			}
			want(t, "device", r.detect("127.0.0.1").Device, "socket://RAW?"+c.options)
			want(t, "sent", r.sent(), c.sent)
		})
	}
}

// An agent may not ask the web ports, so it cannot tell that the owner has turned Secure Printing off.
func TestSilentTLSPortAtASite(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.startEuropean(emulator.EuropeanEpson, false)
	r.allow(at(r.Ports.Raw), at(r.Ports.TLS))
	d, err := r.leader().DetectAtSite(t.Context(), "shop", "127.0.0.1")
	want(t, "error", err, nil)
	wantIn(t, d.Summary, "give the URI 'socket://"+at(r.Ports.Raw)+"?status=escpos")
	wantIn(t, d.Summary, "instead of the address, and keep the site (--site).")
	want(t, "says to turn it off", strings.Contains(d.Summary, "Turn off"), false)
}
