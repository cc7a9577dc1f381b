package detect

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"printq/integration/emulator"
)

const (
	pjlQuery = "\x1b%-12345X@PJL\r\n@PJL INFO ID\r\n@PJL INFO PAGECOUNT\r\n@PJL INFO CONFIG\r\n@PJL DINQUIRE PAPER\r\n@PJL ECHO printq detect\r\n\x1b%-12345X"
	zplQuery = "~HI\r\n! U1 getvar \"ezpl.print_width\"\r\n! U1 getvar \"zpl.label_length\"\r\n! U1 getvar \"ezpl.media_type\"\r\n! U1 getvar \"odometer.total_label_count\"\r\n" +
		"! U1 getvar \"ip.addr\"\r\n"
)

func withID(o emulator.Options, id string) emulator.Options {
	o.DeviceID = id
	return o
}

func zebraWithoutCount() emulator.Options {
	o := emulator.ZebraZT410
	o.Thermal.NoCount = true
	return o
}

func TestEmulators(t *testing.T) {
	printsAll, continuous := emulator.EpsonTMT20, emulator.ZebraZT410
	continuous.Thermal.Continuous = true
	for name, c := range map[string]struct {
		emulator.Options
		sent, candidates, model, summary string
	}{
		"laser": {
			withID(emulator.BrotherHLL5100DN, "MFG:Brother;CMD:PJL,PCL,PCLXL,URF;MDL:HL-L5100DN series;CLS:PRINTER;"),
			pjlQuery, "socket://RAW?speaks=pclxl,pcl,ps&media=A4&pjl=on counted", "Brother HL-L5100DN series", "",
		},
		"laser without a counter": {
			withID(emulator.LaserJet4, "MANUFACTURER:Hewlett-Packard;COMMAND SET:PJL,PCL;MODEL:HP LaserJet 4;"),
			pjlQuery, "socket://RAW?speaks=pcl&media=A4&pjl=on watched", "HP LaserJet 4", "",
		},
		"laser that never answers": {
			emulator.Options{PJL: emulator.PJLMute, HalfCloses: true, DeviceID: "MFG:Acme;CMD:PJL,POSTSCRIPT;MDL:L1;"},
			pjlQuery, "socket://RAW?speaks=ps&pjl=listed sent", "Acme L1", "",
		},
		"PCL without PJL": {withID(printsAll, "MFG:Acme;CMD:PCL;MDL:L2;"), "", "socket://RAW?speaks=pcl&pjl=off sent", "Acme L2", ""},
		"host-based laser": {
			withID(emulator.BrotherHLL2350DW, "MFG:Brother;CMD:PJL,HBP,URF;MDL:HL-L2350DW series;"),
			pjlQuery, "socket://RAW?pjl=off sent", "Brother HL-L2350DW series", "which printq cannot render",
		},
		"a word that contains PJL": {withID(printsAll, "MFG:Brother;CMD:HBP,BRPJL;MDL:PJL;"), "", "socket://RAW?pjl=off sent", "Brother PJL", "cannot render"},
		"Zebra": {
			emulator.ZebraZT410, zplQuery, "socket://RAW?status=zpl&dpi=203&length=155.8mm&count=on&rewrite=on counted", "Zebra Technologies ZTC ZT410-203dpi ZPL", "",
		},
		"Zebra with continuous media": {
			continuous, zplQuery, "socket://RAW?status=zpl&dpi=203&count=on&rewrite=on counted", "Zebra Technologies ZTC ZT410-203dpi ZPL", "",
		},
		"Zebra in EPL mode": {
			withID(printsAll, "MANUFACTURER:Zebra Technologies ;COMMAND SET:EPL;MODEL:ZTC GC420d (EPL);CLASS:PRINTER;"),
			"", "socket://RAW?speaks=epl sent", "Zebra Technologies ZTC GC420d (EPL)", "",
		},
		"Zebra in CPCL mode": {
			withID(printsAll, "MANUFACTURER:Zebra Technologies ;COMMAND SET:CPCL;MODEL:ZTC ZQ520 (CPCL);"),
			"", "socket://RAW?pjl=off sent", "Zebra Technologies ZTC ZQ520 (CPCL)", "speaks CPCL",
		},
		"ZPL of another maker": {withID(printsAll, "MFG:Acme;CMD:ZPL;MDL:Z-300dpi;"), "", "socket://RAW?speaks=zpl&dpi=300&poll=off sent", "Acme Z-300dpi", ""},
		"Epson": {
			emulator.EpsonTMT88V, "", "socket://RAW?status=escpos&dpi=180 confirmed, socket://RAW?speaks=escpos&dpi=180 sent", "EPSON TM-T88V", "",
		},
		"Epson without GS ( H": {
			withID(printsAll, "MFG:EPSON;CMD:ESC/POS;MDL:TM-T88III;"),
			"", "socket://RAW?status=escpos&dpi=180&confirm=off watched, socket://RAW?speaks=escpos&dpi=180 sent", "EPSON TM-T88III", "",
		},
		"clone":            {withID(printsAll, "MFG:Xprinter;MDL:TM-T88V;CMD:ESC/POS;"), "", "socket://RAW?speaks=escpos&dpi=180 sent", "Xprinter TM-T88V", ""},
		"TSC":              {emulator.TSCTE210, "", "socket://RAW?status=tspl watched, socket://RAW?speaks=tspl sent", "TSC TE210", ""},
		"TSPL of another":  {withID(printsAll, "MFG:4BARCODE;CMD:TSPL2;MDL:3B-363B;CLS:PRINTER;"), "", "socket://RAW?speaks=tspl sent", "4BARCODE 3B-363B", ""},
		"only sysDescr":    {emulator.Options{ID: "ZebraNet Wired PS", DeviceID: "?"}, "", "socket://RAW?pjl=off sent", "ZebraNet Wired PS", "which language"},
		"receipts, no ID":  {emulator.EpsonTMT20, "", "socket://RAW?pjl=off sent", "", "which language"},
		"labels, no ID":    {emulator.ZebraZD420, "", "socket://RAW?pjl=off sent", "", "which language"},
		"laser, no ID":     {emulator.BrotherHLL5100DN, "", "socket://RAW?pjl=off sent", "", "which language"},
		"ID without a CMD": {withID(printsAll, "MFG:Zebra;MDL:ZPL \x1b[2J\u202eprinter\n;"), "", "socket://RAW?pjl=off sent", "Zebra ZPL [2J printer", "which language"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.startRaw(c.Options)
			d := r.detect("127.0.0.1")
			want(t, "sent", r.sent(), c.sent)
			want(t, "candidates", candidatesOf(d), c.candidates)
			want(t, "model", d.Model, c.model)
			want(t, "asks", d.Ask == "language", c.summary == "which language")
			wantIn(t, d.Summary, c.summary)
			if proposal, _, _ := strings.Cut(c.candidates, ", "); c.summary == "" {
				want(t, "proposal", d.Device+" "+d.Promise, proposal)
			} else {
				want(t, "proposal", d.Device, "")
			}
		})
	}
}

func TestQuirks(t *testing.T) {
	for _, c := range []struct{ id, raw, lpd, note string }{
		{"MFG:Samsung;CMD:PCL6;MDL:CLX-6260;", "speaks=pclxl&pjl=oneway", "speaks=pclxl&pjl=oneway", ""},
		{"MFG:Acme;CMD:PJL,PCLXL;MDL:L3;", "speaks=pclxl&pjl=listed", "speaks=pclxl&pjl=oneway", ""},
		{"MFG:EPSON;CMD:ESC/POS;MDL:TM-T81;", "status=escpos&dpi=180", "speaks=escpos&dpi=180", ""},
		{"MFG:EPSON;CMD:ESC/POS;MDL:TM-T70II;", "status=escpos&dpi=180", "speaks=escpos&dpi=180", "write dpi=203"},
		{
			"MFG:EPSON;CMD:ESC/POS;MDL:TM-U220;", "status=escpos&images=columns&dpi=80&media=63.5mm&confirm=off",
			"speaks=escpos&images=columns&dpi=80&media=63.5mm", "impact printer",
		},
	} {
		s := survey{host: "h", ports: Standard, raw: true, lpd: true, facts: facts{id: parseDeviceID(c.id)}}
		d := s.conclude()
		want(t, c.id, d.Device, "socket://h?"+c.raw)
		want(t, c.id, d.Candidates[len(d.Candidates)-1].Device, "lpd://h/lp?"+c.lpd)
		wantIn(t, d.Candidates[0].Note, c.note)
	}
}

func TestZebra(t *testing.T) {
	r := newRig(t)
	r.startRaw(emulator.ZebraZT410)
	d := r.detect(at(r.Ports.Raw))
	want(t, "facts", fmt.Sprint(d.Languages, d.DPI, " ", d.Media), "[zpl] 203 ")
	wantIn(t, d.Candidates[0].Note, "add &media=WIDTHx155.8mm")
	wantIn(t, d.Device, "&length=155.8mm")
	want(t, "length", d.LabelLength, 155.8)
	wantIn(t, d.Candidates[0].Note, "printq stops using it")
}

func TestZebraAnswers(t *testing.T) {
	const hi300 = "\x02ZD421-300dpi,V93.21.07Z,12,8176KB\x03\r\n"
	for answers, wanted := range map[string]string{
		hi300 + `"600"` + "\r\n" + `"300"`: "status=zpl&dpi=300&media=50.8x25.4mm",
		hi300 + `"1200""300"`:              "status=zpl&dpi=300&media=101.6x25.4mm",
		hi300 + `"1248""300"`:              "status=zpl&dpi=300&length=25.4mm",
		hi300 + `"1280""300"`:              "status=zpl&dpi=300&length=25.4mm",
		hi300 + `"640""300"`:               "status=zpl&dpi=300&media=54.2x25.4mm",
		hi300 + `"?"`:                      "status=zpl&dpi=300",
		hi300 + `"600""99999999"`:          "status=zpl&dpi=300",
		hi300 + `"-600""&pjl=on"`:          "status=zpl&dpi=300",
		"\x02ZD421,V1,7,1KB\x03":           "status=zpl&dpi=203",
		strings.Repeat("x", 2*maxAnswers):  "status=zpl&dpi=203",
		"":                                 "status=zpl&dpi=203",
	} {
		r := newRig(t)
		r.startRaw(emulator.ZebraZT410) // for its agent
		port, number := r.startTrap()
		r.Ports.Raw = number
		served := make(chan net.Conn)
		go func() {
			conn, err := port.Accept()
			if err == nil {
				conn.Write([]byte(answers))
				conn.(*net.TCPConn).CloseWrite()
			}
			served <- conn
		}()
		want(t, fmt.Sprintf("after %.60q", answers), r.detect("127.0.0.1").Device, "socket://RAW?"+wanted+"&window=auto&rewrite=on")
		(<-served).Close()
	}
}

func TestLPD(t *testing.T) {
	r := newRig(t)
	r.startRaw(emulator.EpsonTMT88V)
	lpd, port := r.startTrap()
	r.Ports.LPD = port
	wantIn(t, candidatesOf(r.detect("127.0.0.1")), "confirmed, socket://RAW?speaks=escpos&dpi=180 sent, lpd://LPD/lp?speaks=escpos&dpi=180 sent")
	want(t, "only that port", candidatesOf(r.detect(at(port))), "lpd://LPD/lp?speaks=escpos&dpi=180 sent")
	want(t, "empty connections", lpd.connections(), 2)
}

// A print server's ID is that of its first printer, and an unknown port may print an HTTP request.
func TestOtherPort(t *testing.T) {
	r := newRig(t)
	r.startRaw(withID(emulator.Options{}, "MFG:HP;CMD:PJL,PCL;MDL:LaserJet;"))
	second, port := r.startTrap()
	d := r.detect(at(port))
	want(t, "result", d.Ask+" "+candidatesOf(d), "language socket://"+at(port)+"?pjl=off sent")
	wantIn(t, d.Summary, "ipp://"+at(port)+"/ipp/print")
	want(t, "empty connections", second.connections(), 1)
	want(t, "sent to the first printer", r.sent(), "")
}
