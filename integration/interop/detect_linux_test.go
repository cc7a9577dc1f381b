package interop

import (
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/cups"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/outside"
	"printq/printer/detect"
	"printq/printer/reach"
)

// detectAt examines a loopback address that has only the given ports.
func detectAt(ctx context.Context, t *testing.T, address string, ports detect.Ports) detect.Result {
	t.Helper()
	d := detect.Detector{Policy: reach.Unlimited(), Ports: ports}
	found, err := d.Detect(ctx, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func detectIPP(ctx context.Context, t *testing.T, hostPort string) detect.Result {
	t.Helper()
	at := netip.MustParseAddrPort(hostPort)
	return detectAt(ctx, t, at.Addr().String(), detect.Ports{IPP: at.Port()})
}

func wantDetected(t *testing.T, d detect.Result, want string) {
	t.Helper()
	if got := fmt.Sprint(d.Device, " ", d.Promise, " ", d.Model, " ", d.Languages, " ", d.DPI, " ", d.Media); got != want {
		t.Errorf("\n got %s\nwant %s\n%+v", got, want, d)
	}
}

func TestDetectIPPPrograms(t *testing.T) {
	ctx, h := newHost(t)
	for want, p := range map[string]printer{
		" whole-job Zebra ZPL 4-inch/203dpi/Direct-Thermal [pwg] 203 na_index-4x6_4x6in": h.lprint(ctx, zplGraphic),
		" whole-job Example Printer [pwg] 300 na_letter_8.5x11in":                        addHost(t).ippeveprinter(ctx, "image/pwg-raster", h.find("ippevepcl"), pcl),
	} {
		u, _ := url.Parse(p.uri)
		wantDetected(t, detectIPP(ctx, t, u.Host), p.uri+want)
	}
}

func TestDetectCUPS(t *testing.T) {
	ctx, h := newHost(t)
	program, err := cups.Find()
	if err != nil {
		harness.Missing(t, "PRINTQ_CUPS", err.Error())
	}
	var server *cups.Scheduler
	if err := h.launcher.Do(func() (err error) { server, err = cups.New(ctx, program); return err }); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.End() })
	if d := detectIPP(ctx, t, server.Addr); d.Found || !strings.Contains(d.Summary, "lists no queue") {
		t.Errorf("without queues: %+v", d)
	}
	for _, name := range []string{"lab", "ward"} {
		if out, err := server.Tool(ctx, "lpadmin", "-p", name, "-E", "-v", "socket://127.0.43.254"); err != nil {
			t.Fatal(out, err)
		}
	}
	d := detectIPP(ctx, t, server.Addr)
	if d.Device != "" || !strings.Contains(d.Summary, "print server with several queues") ||
		len(d.Candidates) != 2 || d.Candidates[1].Device != "ipp://"+server.Addr+"/printers/ward" {
		t.Errorf("with two queues: %+v", d)
	}
}

// startSNMP runs Net-SNMP's agent at the standard port of a loopback address, with objects as lines of OID|TYPE|VALUE.
func (h *host) startSNMP(ctx context.Context, ip, objects string) {
	config := "rocommunity public\n"
	for line := range strings.Lines(objects) {
		switch f := strings.SplitN(strings.TrimSpace(line), "|", 3); f[1] {
		case "2":
			config += fmt.Sprintf("override .%s integer %s\n", f[0], f[2])
		case "4":
			config += fmt.Sprintf("override .%s octet_str %q\n", f[0], f[2])
		}
	}
	h.env = append(h.env, "MIBS=", "SNMP_PERSISTENT_DIR="+h.dir)
	log := filepath.Join(h.dir, ip+".log")
	h.start("snmpd", "-f", "-C", "-c", h.write(ip+".conf", config), "-I", "override,vacm_conf", "-Lf", log, "udp:"+ip+":161")
	harness.Until(ctx, h.t, "snmpd has started", func() bool {
		said, _ := os.ReadFile(log)
		return strings.Contains(string(said), "NET-SNMP version")
	})
}

// rawPrinter starts an emulator at the standard port of a loopback address. It must not print during the test.
func rawPrinter(t *testing.T, ip string, o emulator.Options) *emulator.JetDirect {
	p := emulator.NewJetDirect(o)
	if err := p.StartAt(ip + ":9100"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if p.Close(); len(p.Pages()) > 0 {
			t.Errorf("%s has printed", ip)
		}
	})
	return p
}

// The device IDs are those of real printers.
func TestDetectBySNMP(t *testing.T) {
	ctx, h := newHost(t)
	const laser = "|4|MFG:Hewlett-Packard;CMD:PJL,PML,PCLXL,URP,PCL,PDF,POSTSCRIPT;MDL:HP LaserJet 400 M401dw;CLS:PRINTER;"
	const counted = "?speaks=pclxl,pcl,ps&media=A4&pjl=on counted HP LaserJet 400 M401dw [pclxl pcl ps] 600 iso_a4_210x297mm"
	for i, c := range []struct {
		objects string
		emulator.Options
		want string
	}{
		{"1.3.6.1.4.1.2699.1.2.1.2.1.1.3.1" + laser, emulator.Options{}, counted},
		{"1.3.6.1.4.1.11.2.3.9.1.1.7.0" + laser, emulator.Options{}, counted},
		{"1.3.6.1.4.1.641.2.1.2.1.3.1" + laser, emulator.Options{}, counted},
		{"1.3.6.1.4.1.367.3.2.1.1.1.11.0" + laser, emulator.Options{}, counted},
		{
			"1.3.6.1.4.1.10642.1.3.0|4|MANUFACTURER:Zebra Technologies ;COMMAND SET:ZPL;MODEL:ZTC ZD421-203dpi ZPL;CLASS:PRINTER;OPTIONS:XML;", emulator.ZebraZT410,
			"?status=zpl&dpi=203&length=155.8mm&count=on&rewrite=on counted Zebra Technologies ZTC ZD421-203dpi ZPL [zpl] 203 ",
		},
		{
			"1.3.6.1.4.1.1248.1.2.2.1.1.1.1.1|4|MFG:EPSON;CMD:ESC/POS;MDL:TM-m30II;CLS:PRINTER;DES:EPSON TM-m30II", emulator.EpsonTMT88V,
			"?status=escpos&dpi=203&count=on confirmed EPSON TM-m30II [escpos] 203 ",
		},
		{ // no ID, but the tables of the Printer MIB
			"1.3.6.1.2.1.25.3.2.1.3.1|4|Acme 5\n1.3.6.1.2.1.43.15.1.1.2.1.1|2|6\n1.3.6.1.2.1.43.15.1.1.2.1.2|2|47\n1.3.6.1.2.1.43.10.2.1.6.1.1|2|4\n" +
				"1.3.6.1.2.1.43.8.2.1.4.1.1|2|110000\n1.3.6.1.2.1.43.8.2.1.5.1.1|2|85000", emulator.EpsonTMT20,
			"?speaks=pclxl,ps&color=on&media=Letter&pjl=oneway sent Acme 5 [pclxl ps] 600 na_letter_8.5x11in",
		},
	} {
		ip := fmt.Sprint("127.0.43.", 1+i)
		h.startSNMP(ctx, ip, c.objects)
		rawPrinter(t, ip, c.Options)
		wantDetected(t, detectAt(ctx, t, ip, detect.Standard), "socket://"+ip+c.want)
	}
}

// The recordings have no device IDs, so only the model is known.
func TestDetectRecordedAgents(t *testing.T) {
	ctx, h := newHost(t)
	n := 0
	for file, model := range map[string]string{
		"brother": "Brother MFC-L2710DW series", "brother_hl5370dw": "Brother HL-5370DW series", "canonprinter_tm": "Canon TM-5300",
		"epson": "EPSON WF-C5790BA", "jetdirect_m252dw": "HP Color LaserJet Pro M252dw", "konica_c250i": "KONICA MINOLTA bizhub C250i",
		"ricoh_mpc2503": "", "samsungprinter_m4080fx": "Samsung M408x Series", "sharp": "SHARP MX-3570N",
	} {
		objects, err := os.ReadFile(outside.Path(t, "printers/snmp/"+file+".snmprec"))
		if err != nil {
			t.Fatal(err)
		}
		n++
		ip := fmt.Sprint("127.0.44.", n)
		h.startSNMP(ctx, ip, string(objects))
		rawPrinter(t, ip, emulator.EpsonTMT20)
		if d := detectAt(ctx, t, ip, detect.Standard); d.Model != model || d.Ask != "language" {
			t.Errorf("%s: %+v", file, d)
		}
	}
}

func TestDetectInCluster(t *testing.T) {
	ctx, _ := newHost(t)
	const zebra, receipts, empty = "127.0.45.1", "127.0.45.2", "127.0.45.3"
	for ip, o := range map[string]emulator.Options{zebra: emulator.ZebraZT410, receipts: emulator.EpsonTMT88V} {
		if _, err := rawPrinter(t, ip, o).StartSNMP(ip + ":161"); err != nil {
			t.Fatal(err)
		}
	}
	c := harness.StartCluster(ctx, t)
	leader := c.Leader(ctx)
	follower := c.Others(leader)[0]
	ask := func(address string) (d detect.Result) {
		t.Helper()
		if err := follower.Call(ctx, "POST", "/v1/printers:detect", api.Detect{Address: address}, &d); err != nil {
			t.Fatal(err)
		}
		return d
	}
	harness.Until(ctx, t, "the cluster has its version", func() bool { return follower.Status(ctx).Version >= 11 })

	d := ask(zebra)
	wantDetected(t, d, "socket://"+zebra+"?status=zpl&dpi=203&length=155.8mm&count=on&rewrite=on counted Zebra Technologies ZTC ZT410-203dpi ZPL [zpl] 203 ")
	if err := leader.Call(ctx, "PUT", "/v1/printers/labels", api.PrinterSettings{Device: d.Device}, nil); err != nil {
		t.Fatal(err)
	}
	if d := ask(zebra); d.UsedBy != "labels" || len(d.Tried) > 0 {
		t.Errorf("a device in use: %+v", d)
	}
	if d := ask(empty); d.Found || !strings.Contains(d.Summary, "is on, but accepts no connection") {
		t.Errorf("a host without a printer: %+v", d)
	}
	harness.Until(ctx, t, "the leader knows the follower's address", func() bool {
		s := leader.Status(ctx)
		return s != nil && slices.ContainsFunc(s.Members, func(m api.Member) bool { return m.HTTP == follower.Addr })
	})
	err := follower.Call(ctx, "POST", "/v1/printers:detect", api.Detect{Address: follower.Addr}, nil)
	if err == nil || !strings.Contains(err.Error(), "a port of printq itself") {
		t.Errorf("a member's port: %v", err)
	}
	if d := detectIPP(ctx, t, leader.Addr); !strings.Contains(d.Summary, "another printq") || !strings.HasSuffix(d.Device, "/ipp/print/labels") {
		t.Errorf("printq: %+v", d)
	}

	leader.Process.Pause(t)
	defer leader.Process.Wake()
	wantDetected(t, ask(receipts), "socket://"+receipts+"?status=escpos&dpi=180&count=on confirmed EPSON TM-T88V [escpos] 180 ")
}
