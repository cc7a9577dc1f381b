package interop

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// A serialServer accepts connections whether or not its printer is on. While the printer is off, it discards what it receives.
type serialServer struct {
	net.Listener
	ignored atomic.Int32 // connections on which a status query was discarded
}

func startSerialServer(t *testing.T, addr, printerIP string) *serialServer {
	t.Helper()
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	s := &serialServer{Listener: ln}
	go func() {
		for host, err := ln.Accept(); err == nil; host, err = ln.Accept() {
			go s.relay(host, printerIP+":9100")
		}
	}()
	return s
}

func (s *serialServer) relay(host net.Conn, printerAddr string) {
	defer host.Close()
	printer, err := net.Dial("tcp", printerAddr)
	if err != nil {
		if lost, _ := io.ReadAll(host); bytes.Contains(lost, []byte("~HS")) || bytes.Contains(lost, []byte("@PJL")) {
			s.ignored.Add(1)
		}
		return
	}
	defer printer.Close()
	go func() {
		io.Copy(printer, host)
		printer.(*net.TCPConn).CloseWrite()
	}()
	io.Copy(host, printer)
}

// printq must keep querying a printer that is off behind a serial server, although it looks like a silent replacement.
func TestPrinterIsOffBehindASerialServer(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	zebra, epson := emulator.ZebraZT410, emulator.EpsonTMT88V
	zebra.DeviceID, epson.DeviceID = "", ""
	oldZebra := zebra
	oldZebra.Thermal.Old = true
	const label = "^XA^FDAnn^FS^XZ"
	for i, c := range []struct {
		name, options      string
		model              emulator.Options
		document, output   string
		powerCut, replaced bool
	}{
		{name: "zebra", model: zebra, document: label, output: "confirmed"},
		{name: "at-site", options: "?site=shop", model: zebra, document: label, output: "confirmed"},
		{name: "old", options: "?status=zpl", model: oldZebra, document: label, output: "sent"},
		{name: "power-cut", model: zebra, document: label, output: "confirmed", powerCut: true},
		{name: "laser", options: "?speaks=pcl&pjl=on", model: emulator.BrotherHLL5100DN, document: "note\n", output: "confirmed"},
		{name: "replaced", options: "?status=zpl&media=80x50mm", model: zebra, document: "Tea\n", output: "confirmed", replaced: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			addr, ip := fmt.Sprint("127.99.7.", 1+i, ":9100"), fmt.Sprint("127.99.8.", 1+i)
			server, p := startSerialServer(t, addr, ip), plugIn(t, ip, c.model)
			o.printq(t, "printer", "set", c.name, "--device", "socket://"+addr+c.options)
			o.wantOutput(t, o.submit(t, c.name, c.document), c.output)
			p.Close()
			if c.powerCut {
				server.Close()
			}
			id := o.submit(t, c.name, c.document)
			if c.powerCut {
				o.awaitReason(t, c.name, "connecting-to-device")
				server = startSerialServer(t, addr, ip)
			}
			harness.Until(o.ctx, t, "four queries are ignored", func() bool {
				if detail := o.device(t, c.name).Detail; strings.Contains(detail, "printer adopt") {
					t.Fatalf("after %d queries: %s", server.ignored.Load(), detail)
				}
				return server.ignored.Load() >= 4
			})
			if !c.replaced {
				plugIn(t, ip, c.model)
				o.wantOutput(t, id, c.output)
				return
			}
			till := plugIn(t, ip, epson)
			harness.Until(o.ctx, t, "the receipt printer is identified", func() bool {
				if n := len(till.Pages()); n > 2 { // a query and the receipt
					t.Fatalf("%d pages have printed", n)
				}
				return strings.Contains(o.device(t, c.name).EffectiveURI, "speaks=escpos")
			})
			o.wantOutput(t, id, "sent")
		})
	}
}

func TestZebraIsOffBehindASerialServerAtItsFirstLabel(t *testing.T) {
	o := newOffice(t, "--poll", "10s")
	o.openShop(t)
	zebra := emulator.ZebraZT410
	zebra.DeviceID = ""
	const label = "^XA^FDAnn^FS^XZ"
	for i, options := range []string{"", "?site=shop"} {
		name, addr, ip := fmt.Sprint("late", i), fmt.Sprint("127.99.9.", 1+i, ":9100"), fmt.Sprint("127.99.10.", 1+i)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			startSerialServer(t, addr, ip)
			o.printq(t, "printer", "set", name, "--device", "socket://"+addr+options)
			o.wantOutput(t, o.submit(t, name, label), "sent")
			plugIn(t, ip, zebra)
			o.await(t, o.submit(t, name, label))
			harness.Until(o.ctx, t, "the Zebra is identified", func() bool { return strings.Contains(o.device(t, name).EffectiveURI, "status=zpl") })
			o.wantOutput(t, o.submit(t, name, label), "confirmed")
		})
	}
}
