//go:build unix

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"printq/integration/emulator"
	"printq/printer/detect"
	"printq/printer/reach"
	"printq/printer/uri"
)

// An engine is a kind of printer with mechanics. The figures are assumed, and not taken from data sheets.
type engine struct {
	model    *emulator.Options // nil: an IPP printer
	pageTime time.Duration
	emulator.Mechanics
}

var (
	laserPath = emulator.Mechanics{PathTime: 5 * time.Second, StartTime: 6 * time.Second}
	pclLaser  = emulator.Options{DeviceID: "MFG:Acme;CMD:PJL,PCL;MDL:Laser;", Languages: []string{"PCL"}}

	zebraEngine     = engine{&emulator.ZebraZT410, 250 * time.Millisecond, emulator.Mechanics{StartTime: 400 * time.Millisecond}}
	shortEngine     = engine{zebraEngine.model, 50 * time.Millisecond, zebraEngine.Mechanics}
	receiptEngine   = engine{&emulator.EpsonTMT88V, 700 * time.Millisecond, emulator.Mechanics{}}
	starEngine      = engine{&emulator.StarTSP143, receiptEngine.pageTime, emulator.Mechanics{}}
	qlEngine        = engine{&emulator.BrotherQL820NWB, time.Second, emulator.Mechanics{}}
	pjlEngine       = engine{&pclLaser, time.Second, laserPath}
	noCounterEngine = engine{&emulator.Options{DeviceID: pclLaser.DeviceID, Languages: pclLaser.Languages, NoPageCount: true}, time.Second, laserPath}
	ippEngine       = engine{nil, time.Second, laserPath}
)

// streamed returns the time that sheets take if the printer never waits for data.
func (e engine) streamed(sheets int) time.Duration {
	return e.StartTime + time.Duration(sheets-1)*e.pageTime + max(e.pageTime, e.PathTime)
}

// An enginePrinter is an emulator that has been started.
type enginePrinter struct {
	*emulator.Engine
	io.Closer
	ports    detect.Ports
	cupsURI  string
	received bytes.Buffer // at a raw port; may be read after Close
}

// closedPort stands for the TLS port of a printer that has none. Detection learns from it that an Epson has no Secure Printing.
const closedPort = 1

// start starts a printer. The caller closes it, also after an error.
func (e engine) start() (*enginePrinter, error) {
	if e.model == nil {
		return e.startIPP()
	}
	p, o := new(enginePrinter), *e.model
	o.PageTime, o.Mechanics, o.ClosesAtFIN, o.Received = e.pageTime, e.Mechanics, true, &p.received
	raw := emulator.NewJetDirect(o)
	p.Engine, p.Closer = &raw.Engine, raw
	addr, err := raw.Start()
	if err != nil {
		return p, err
	}
	agent, err := raw.StartSNMP("127.0.0.1:0")
	if err != nil {
		return p, err
	}
	p.ports, p.cupsURI = detect.Ports{Raw: portOf(addr), SNMP: portOf(agent), TLS: closedPort}, "socket://"+addr+"/"
	return p, nil
}

func (e engine) startIPP() (*enginePrinter, error) {
	formats := []string{"application/octet-stream", "text/plain", "image/pwg-raster"} // the emulator cannot find the pages of a PDF
	ipp := emulator.NewIPP(emulator.IPPOptions{PageTime: e.pageTime, Mechanics: e.Mechanics, Formats: formats})
	p := &enginePrinter{Engine: &ipp.Engine, Closer: ipp}
	device, err := ipp.Start()
	if err != nil {
		return p, err
	}
	u, err := url.Parse(device)
	if err != nil {
		return p, err
	}
	// This is CUPS at its fastest. By default, it sends a job only when the one before is out.
	p.ports, p.cupsURI = detect.Ports{IPP: portOf(u.Host)}, device+"?waitjob=false&waitprinter=false"
	return p, nil
}

// overTLS opens the TLS port of a raw printer, and returns the device's URI for that port.
func (p *enginePrinter) overTLS(device string) (string, error) {
	key := emulator.NewKey()
	addr, err := p.Closer.(*emulator.JetDirect).StartTLS(key)
	return uri.With("socket://"+addr+strings.TrimPrefix(device, uri.Base(device)), "pin", key.Pin()), err
}

func portOf(addr string) uint16 { return netip.MustParseAddrPort(addr).Port() }

// propose returns the URI that printq printer add proposes. The command itself would ask only the standard ports.
func (p *enginePrinter) propose(ctx context.Context) (string, error) {
	found, err := (&detect.Detector{Policy: reach.Unlimited(), Ports: p.ports}).Detect(ctx, "127.0.0.1", nil)
	if err == nil && found.Device == "" {
		err = fmt.Errorf("no URI is proposed: %s", found.Summary)
	}
	return found.Device, err
}
