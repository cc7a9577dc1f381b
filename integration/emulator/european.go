package emulator

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/OpenPrinting/goipp"
)

// EuropeanEpson is a receipt printer for [European.StartEpson].
var EuropeanEpson = Options{ID: "TM-T20", DeviceID: "MFG:EPSON;CMD:ESC/POS;MDL:TM-T20;", Thermal: Thermal{Language: "ESCPOS", PowerOnNotice: true}}

// ZebraIPP has the attributes that were recorded of a ZT411's IPP service.
var ZebraIPP = IPPOptions{
	Formats: []string{"application/vnd.zebra", "application/octet-stream", "image/pwg-raster"},
	Describe: func(all goipp.Attributes) goipp.Attributes {
		return withAttributes(all,
			texts("printer-make-and-model", "Zebra Technologies ZTC ZT411-203dpi ZPL"),
			texts("printer-device-id", "MFG:Zebra Technologies;MDL:ZTC ZT411-203dpi ZPL;CMD:ZPL;"),
			names("smi55357-driver", "ZTC ZT411-203dpi ZPL"), uris("smi55357-device-uri", "other-local://"),
			keywords("pwg-raster-document-type-supported", "sgray_8"),
			goipp.MakeAttr("pwg-raster-document-resolution-supported", goipp.TagResolution, goipp.Resolution{Xres: 203, Yres: 203, Units: goipp.UnitsDpi}))
	},
}

func withAttributes(all goipp.Attributes, changed ...goipp.Attribute) goipp.Attributes {
	return append(slices.DeleteFunc(all, func(a goipp.Attribute) bool {
		return slices.ContainsFunc(changed, func(c goipp.Attribute) bool { return c.Name == a.Name })
	}), changed...)
}

// A European gives a JetDirect the ports of a printer that was sold in Europe since August 2025. It has no SNMP.
type European struct {
	// Listen opens the port that has the given number at a real printer.
	Listen func(port int) (net.Listener, error)
	// Key is that of all its ports. The Start methods set it.
	Key *Key
	// Discarded counts the bytes that an Epson has received on port 9100.
	Discarded atomic.Int64

	opened  []io.Closer
	serving sync.WaitGroup
}

// StartZebra serves p by TLS on port 9143. Port 631 describes the printer by IPPS, but accepts no jobs.
func (e *European) StartZebra(p *JetDirect) error {
	e.Key = NewKey()
	options := ZebraIPP
	options.Describe = func(all goipp.Attributes) goipp.Attributes {
		return withAttributes(ZebraIPP.Describe(all), boolean("printer-is-accepting-jobs", false))
	}
	spooler := NewIPP(options)
	e.opened = append(e.opened, spooler)
	return errors.Join(
		e.serve(9143, func(ln net.Listener) { p.ServeTLS(ln, e.Key) }),
		e.serve(631, func(ln net.Listener) { spooler.Serve(e.secure(ln)) }))
}

// StartEpson serves the ports of an Epson with Secure Printing. Port 9100 discards what it gets. ePOS-Print answers on port 443, without
// printing, and is not found on port 80. With answers, p is served by TLS on port 9143. Otherwise that port discards, too.
func (e *European) StartEpson(p *JetDirect, answers bool) error {
	e.Key = epsonKey()
	return errors.Join(
		e.serve(9100, func(ln net.Listener) { e.discard(ln, &e.Discarded) }),
		e.serve(80, func(ln net.Listener) { serveWeb(ln, http.NotFound) }),
		e.serve(443, func(ln net.Listener) { serveWeb(e.secure(ln), AnswerEPOS) }),
		e.serve(9143, func(ln net.Listener) {
			if answers {
				p.ServeTLS(ln, e.Key)
			} else {
				e.discard(e.secure(ln), new(atomic.Int64))
			}
		}))
}

// Close closes the ports. Close the JetDirect first.
func (e *European) Close() {
	for _, c := range e.opened {
		c.Close()
	}
	e.serving.Wait()
}

func (e *European) serve(port int, serve func(net.Listener)) error {
	ln, err := e.Listen(port)
	if err == nil {
		e.opened = append(e.opened, ln)
		e.serving.Go(func() { serve(ln) })
	}
	return err
}

func (e *European) secure(ln net.Listener) net.Listener {
	return tls.NewListener(ln, &tls.Config{Certificates: []tls.Certificate{*e.Key.current.Load()}})
}

// discard reads all connections until the listener is closed.
func (e *European) discard(ln net.Listener, count *atomic.Int64) {
	for {
		conn, err := ln.Accept()
		if err != nil {
			return
		}
		conn.SetDeadline(time.Now().Add(time.Minute))
		e.serving.Go(func() {
			defer conn.Close()
			n, _ := io.Copy(io.Discard, conn)
			count.Add(n)
		})
	}
}

func serveWeb(ln net.Listener, handler http.HandlerFunc) {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}
	defer server.Close()
	server.Serve(ln)
}

// AnswerEPOS answers an ePOS-Print request as a printer that is ready.
func AnswerEPOS(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost || r.URL.Path != "/cgi-bin/epos/service.cgi" {
		http.NotFound(w, r)
		return
	}
	io.WriteString(w, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>`+
		`<response success="true" code="" status="2" xmlns="http://www.epson-pos.com/schemas/2011/03/epos-print"/></s:Body></s:Envelope>`)
}

// epsonKey returns a key whose certificate names the maker.
func epsonKey() *Key {
	k := NewKey()
	c := *k.current.Load()
	template := &x509.Certificate{Subject: pkix.Name{Organization: []string{"SEIKO EPSON CORP."}}, NotBefore: c.Leaf.NotBefore, NotAfter: c.Leaf.NotAfter}
	der, err := x509.CreateCertificate(rand.Reader, template, template, c.PrivateKey.(ed25519.PrivateKey).Public(), c.PrivateKey)
	if err == nil {
		c.Certificate = [][]byte{der}
		c.Leaf, err = x509.ParseCertificate(der)
	}
	if err != nil {
		panic(err)
	}
	k.Use(c)
	return k
}
