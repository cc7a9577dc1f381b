package interop

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/siteagent"
	"printq/integration/testsize"
)

// An office is a member whose printers have loopback addresses of their own, with the standard ports.
type office struct {
	*harness.Cluster
	ctx context.Context
}

func newOffice(t *testing.T, args ...string) office {
	testsize.NeedFull(t, "it waits for a server")
	harness.NeedIsolation(t)
	ctx := harness.Within(t, 3*time.Minute)
	return office{harness.StartSingle(ctx, t, args...), ctx}
}

func (o office) printq(t *testing.T, args ...string) string {
	t.Helper()
	out := harness.Command(o.ctx, t, append(args, "--server", o.Members[0].Addr)...)
	if out.Code != 0 {
		t.Fatalf("%s: exit code %d\n%s%s", args, out.Code, out.Stdout, out.Stderr)
	}
	return out.Stdout
}

func (o office) openShop(t *testing.T) {
	siteagent.New(o.Cluster, till{harness.NewLauncher(t)}, "shop", "--device-net", "127.0.0.0/8").Enroll(o.ctx)
}

// A till is the computer of a site's agent.
type till struct{ harness.Launcher }

func (till) Printq(ctx context.Context, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, harness.Program(), args...)
}

func (till) Path(path string) string { return path }

func (o office) apply(t *testing.T, file, content string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), file)
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	o.printq(t, "printers", "apply", file)
}

func (o office) submit(t *testing.T, printer, data string) uint64 {
	t.Helper()
	return o.submitWithKey(t, printer, rand.Text(), data)
}

func (o office) submitWithKey(t *testing.T, printer, key, data string) uint64 {
	t.Helper()
	var job api.Job
	_, body, err := o.Do(o.ctx, &harness.Request{
		Method: http.MethodPost, Path: harness.JobsPath(printer), Key: key, ContentType: "application/octet-stream", Body: harness.InMemory([]byte(data)),
	})
	if err := cmp.Or(err, json.Unmarshal(body, &job)); err != nil {
		t.Fatal(err)
	}
	return job.ID
}

// await returns a job once it has ended or is held.
func (o office) await(t *testing.T, id uint64) *api.Job {
	t.Helper()
	job, err := o.WaitJob(o.ctx, id, func(j *api.Job) bool { return harness.Ended(j) || j.State == "held" })
	if err != nil {
		t.Fatalf("%v: %s", err, o.Describe([]uint64{id}))
	}
	return job
}

func (o office) wantOutput(t *testing.T, id uint64, output string) {
	t.Helper()
	if job := o.await(t, id); job.State != "completed" || job.Output != output || len(job.Warnings) > 0 {
		t.Fatalf("job %d is %s and %q with the warnings %v, want %q at %+v", id, job.State, job.Output, job.Warnings, output, o.device(t, job.Printer))
	}
}

func (o office) device(t *testing.T, printer string) api.Device {
	t.Helper()
	var p api.Printer
	if err := o.Call(o.ctx, http.MethodGet, "/v1/printers/"+printer, nil, &p); err != nil {
		t.Fatal(err)
	}
	return p.Status[0]
}

func (o office) awaitReason(t *testing.T, printer, reason string) {
	t.Helper()
	harness.Until(o.ctx, t, printer+" reports "+reason, func() bool { return o.device(t, printer).Reason == reason })
}

// plugIn starts a printer, which has SNMP if it has a device ID.
func plugIn(t *testing.T, ip string, model emulator.Options) *emulator.JetDirect {
	t.Helper()
	model.ClosesAtFIN = true
	p := emulator.NewJetDirect(model)
	t.Cleanup(func() { p.Close() })
	if model.DeviceID != "" {
		if _, err := p.StartSNMP(ip + ":161"); err != nil {
			t.Fatal(err)
		}
	}
	if err := p.StartAt(ip + ":9100"); err != nil {
		t.Fatal(err)
	}
	return p
}

// The options by which a device is driven decide its promise and its speed.
func TestEveryRouteGivesTheSamePrinter(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	routes := []struct {
		name    string
		needsOn bool
		add     func(t *testing.T, name, ip string)
	}{
		{"address", true, func(t *testing.T, name, ip string) { o.printq(t, "printer", "add", name, ip) }},
		{"sheet", true, func(t *testing.T, name, ip string) { o.apply(t, "f.csv", "name,device\n"+name+","+ip+"\n") }},
		{"add", false, func(t *testing.T, name, ip string) { o.printq(t, "printer", "add", name, "socket://"+ip) }},
		{"set", false, func(t *testing.T, name, ip string) { o.printq(t, "printer", "set", name, "--device", "socket://"+ip) }},
		{"api", false, func(t *testing.T, name, ip string) {
			if err := o.Call(o.ctx, http.MethodPut, "/v1/printers/"+name, api.PrinterSettings{Device: "socket://" + ip}, nil); err != nil {
				t.Fatal(err)
			}
		}},
		{"cups", false, func(t *testing.T, name, ip string) {
			o.apply(t, "printers.conf", "<Printer "+name+">\nDeviceURI socket://"+ip+"\n</Printer>\n")
		}},
		{"site", false, func(t *testing.T, name, ip string) {
			o.printq(t, "printer", "add", name, "socket://"+ip, "--site", "shop")
		}},
	}
	for k, kind := range []struct {
		name            string
		model           emulator.Options
		options, output string
	}{
		{"zebra", emulator.ZebraZT410, "status=zpl&dpi=203&length=155.8mm&count=on&rewrite=on", "confirmed"},
		{"tsc", emulator.TSCTE210, "status=tspl", "sent"},
		{"ql", emulator.BrotherQL820NWB, "status=ql", "sent"},
		{"epson", emulator.EpsonTMT88V, "status=escpos&dpi=180&count=on", "confirmed"},
		{"star", emulator.StarTSP143, "status=star&dpi=203", "confirmed"},
		{"laser", emulator.Options{DeviceID: "MFG:Acme;CMD:PJL,PCL;MDL:Laser;", Languages: []string{"PCL"}}, "speaks=pcl&media=A4&pjl=on", "confirmed"},
	} {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			var paper []byte
			for r, route := range routes {
				for n, on := range []bool{true, false} {
					if route.needsOn && !on {
						continue
					}
					name, ip := fmt.Sprintf("%s-%s-%t", kind.name, route.name, on), fmt.Sprintf("127.92.%d.%d", k, 1+2*r+n)
					var p *emulator.JetDirect
					if on {
						p = plugIn(t, ip, kind.model)
					}
					route.add(t, name, ip)
					job := o.submit(t, name, "Bed 4\n")
					if !on {
						o.awaitReason(t, name, "connecting-to-device")
						p = plugIn(t, ip, kind.model)
					}
					o.wantOutput(t, job, kind.output)
					d := o.device(t, name)
					_, options, _ := strings.Cut(strings.NewReplacer("site=shop&", "", "snmp=161&", "", "&snmp=161", "").Replace(d.EffectiveURI), "?")
					if options != kind.options {
						t.Errorf("%s is driven as %s, want %s", name, d.EffectiveURI, kind.options)
					}
					pages, err := p.Wait(o.ctx, func(pages []emulator.Page) bool { return len(pages) > 0 })
					if err != nil || len(pages) != 1 {
						t.Fatalf("%s has printed %d pages: %v", name, len(pages), err)
					}
					if paper == nil {
						paper = pages[0].Data
					} else if !bytes.Equal(pages[0].Data, paper) {
						t.Errorf("%s has printed %.200q, and the first route %.200q", name, pages[0].Data, paper)
					}
				}
			}
		})
	}
}

func TestUnidentifiedPrinterGetsNoQuery(t *testing.T) {
	o := newOffice(t)
	till := plugIn(t, "127.93.0.1", emulator.EpsonTMT20) // it prints PJL
	o.printq(t, "printer", "set", "till", "--device", "socket://127.93.0.1")
	job := o.await(t, o.submit(t, "till", "Tea\n"))
	if job.Reason != "language-unknown" || !strings.Contains(job.Failure, "--kind") || len(till.Pages()) > 0 {
		t.Fatalf("%d pages have printed, and the job is %+v", len(till.Pages()), job)
	}
	o.printq(t, "printer", "edit", "till", "--kind", "receipt")
	o.printq(t, "job", "release", fmt.Sprint(job.ID))
	o.wantOutput(t, job.ID, "sent")

	laser := plugIn(t, "127.93.0.2", emulator.BrotherHLL5100DN)
	o.printq(t, "printer", "set", "laser", "--device", "socket://127.93.0.2")
	o.await(t, o.submit(t, "laser", "\x1bE\x1b&l0Oletter\f\x1bE"))
	o.wantOutput(t, o.submit(t, "laser", "note\n"), "confirmed")
	if promise := o.device(t, "laser").PromiseKeyword; len(laser.Pages()) != 2 || promise != "counted" {
		t.Errorf("the laser has printed %d pages, with the promise %q", len(laser.Pages()), promise)
	}
}

func TestReplacedZebraKeepsTheLabelSize(t *testing.T) {
	o := newOffice(t)
	printWidth := regexp.MustCompile(`\^PW\d+`)
	for i, c := range []struct {
		name, options string
		snmp, moves   bool
		want          string
	}{
		{name: "detected", options: "?media=100x50mm", snmp: true, want: "^PW1181"},
		{name: "by-kind", options: "?status=zpl&media=100x50mm", want: "^PW1181"},
		{name: "from-0.16", options: "?status=zpl&dpi=203&count=on&rewrite=on&media=100x50mm", snmp: true, want: "^PW1181"},
		{name: "moved", options: "?status=zpl&dpi=203&count=on&media=100x50mm", snmp: true, moves: true, want: "^PW1181"},
		{name: "at-site", options: "?media=100x50mm&site=shop", snmp: true, want: "^PW1181"},
	} {
		if c.name == "at-site" {
			o.openShop(t)
		}
		prints := func(p *emulator.JetDirect, want string) {
			t.Helper()
			o.wantOutput(t, o.submit(t, c.name, "Bed 4\n"), "confirmed")
			if pages := p.Pages(); len(pages) != 1 || string(printWidth.Find(pages[0].Data)) != want {
				t.Errorf("%s: want one label with %s, got %d: %.80q", c.name, want, len(pages), pages[0].Data)
			}
		}
		model, ip := emulator.ZebraZT410, fmt.Sprint("127.94.0.", 1+i)
		if !c.snmp {
			model.DeviceID = ""
		}
		old := plugIn(t, ip, model)
		o.printq(t, "printer", "set", c.name, "--device", "socket://"+ip+c.options)
		prints(old, "^PW799")

		old.Close()
		model.DeviceID, model.Thermal.DotsPerMM = strings.Replace(model.DeviceID, "203", "300", 1), 12
		if c.moves {
			ip = fmt.Sprint("127.94.1.", 1+i)
			o.printq(t, "printer", "edit", c.name, "--address", ip)
		}
		prints(plugIn(t, ip, model), c.want)
	}
}

// swapTime is how long it takes a quick person to replace a printer.
const swapTime = 11 * time.Second

func TestPrinterIsReplacedByAnotherKind(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	laser := emulator.Options{DeviceID: "MFG:Acme;CMD:PJL,PCL;MDL:Laser;", Languages: []string{"PCL"}}
	zebra300 := emulator.ZebraZT410
	zebra300.Thermal.DotsPerMM = 12
	for i, c := range []struct {
		name, options string
		old, next     emulator.Options
		seenOff       bool
		want          string
	}{
		{"idle", "", laser, emulator.EpsonTMT88V, false, "status=escpos&dpi=180&count=on"},
		{"idle-at-site", "?site=shop", zebra300, emulator.EpsonTMT88V, false, "site=shop&status=escpos&dpi=180&count=on"},
		{"waiting", "?media=100x50mm", zebra300, laser, true, "speaks=pcl&media=A4&pjl=on"},
		{"labels", "", zebra300, emulator.TSCTE210, true, "status=tspl&media=70.4x105.4mm"},
		{"stored", "?status=escpos&dpi=180&count=on", emulator.EpsonTMT88V, emulator.StarTSP143, true, "status=star&dpi=203"},
		{"site", "?site=shop", emulator.EpsonTMT88V, emulator.StarTSP143, true, "site=shop&status=star&dpi=203"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ip := fmt.Sprint("127.98.0.", 1+i)
			old := plugIn(t, ip, c.old)
			o.printq(t, "printer", "set", c.name, "--device", "socket://"+ip+c.options)
			o.await(t, o.submit(t, c.name, "one\n"))
			old.Close()
			var next *emulator.JetDirect
			if !c.seenOff {
				time.Sleep(swapTime)
				next = plugIn(t, ip, c.next)
			}
			id := o.submit(t, c.name, "two\n")
			if c.seenOff {
				o.awaitReason(t, c.name, "connecting-to-device")
				next = plugIn(t, ip, c.next)
			}
			job, device := o.await(t, id), o.device(t, c.name).EffectiveURI
			if job.State != "completed" || device != "socket://"+ip+"?"+c.want || len(next.Pages()) != 1 {
				t.Errorf("the job is %s (%s) with %d pages, and the printer is driven as %s", job.State, job.Reason, len(next.Pages()), device)
			}
		})
	}
}

// One query tells a printer whose SNMP was turned off from a replacement that has none.
func TestPrinterLosesItsName(t *testing.T) {
	o := newOffice(t)
	o.openShop(t)
	laser := emulator.Options{DeviceID: "MFG:Acme;CMD:PJL,PCL;MDL:Laser;", Languages: []string{"PCL"}}
	hidden := emulator.ZebraZT410
	hidden.DeviceID = ""
	for i, c := range []struct {
		name, options string
		old, next     emulator.Options
	}{
		{"same", "", emulator.ZebraZT410, hidden},
		{"zebra", "", emulator.ZebraZT410, emulator.EpsonTMT20},
		{"laser", "", laser, emulator.EpsonTMT20},
		{"site", "?site=shop", emulator.ZebraZT410, emulator.EpsonTMT20},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ip := fmt.Sprint("127.99.0.", 1+i)
			old := plugIn(t, ip, c.old)
			o.printq(t, "printer", "set", c.name, "--device", "socket://"+ip+c.options)
			o.wantOutput(t, o.submit(t, c.name, "one\n"), "confirmed")
			old.Close()
			id := o.submit(t, c.name, "two\n")
			o.awaitReason(t, c.name, "connecting-to-device")
			next := plugIn(t, ip, c.next)
			if c.name == "same" {
				o.wantOutput(t, id, "confirmed")
				return
			}
			harness.Until(o.ctx, t, "the printer asks to be adopted", func() bool { return strings.Contains(o.device(t, c.name).Detail, "printer adopt") })
			queries := len(next.Pages())
			o.printq(t, "printer", "adopt", c.name)
			if job := o.await(t, id); job.Reason != "language-unknown" || queries > 1 || len(next.Pages()) != queries {
				t.Errorf("%d and then %d queries have printed, and the job is %s (%s)", queries, len(next.Pages()), job.State, job.Reason)
			}
		})
	}
}

func TestKindChangesWhileThePrinterIsOff(t *testing.T) {
	o := newOffice(t)
	till := plugIn(t, "127.99.4.1", emulator.EpsonTMT88V)
	o.printq(t, "printer", "add", "desk", "127.99.4.1")
	o.wantOutput(t, o.submit(t, "desk", "Tea\n"), "confirmed")
	till.Close()
	o.printq(t, "printer", "edit", "desk", "--kind", "zebra")
	o.awaitReason(t, "desk", "connecting-to-device")
	id := o.submit(t, "desk", "^XA^FDAnn^FS^XZ")
	plugIn(t, "127.99.4.1", emulator.ZebraZT410)
	o.wantOutput(t, id, "confirmed")
}

func TestOptionsOverrideDetection(t *testing.T) {
	o := newOffice(t)
	for i, c := range []struct{ options, output string }{{"count=off", "sent"}, {"speaks=zpl&poll=off", "sent"}, {"dpi=300&rewrite=off", "confirmed"}} {
		name, ip := fmt.Sprint("zebra", i), fmt.Sprint("127.95.0.", 1+i)
		plugIn(t, ip, emulator.ZebraZT410)
		o.printq(t, "printer", "set", name, "--device", "socket://"+ip+"?"+c.options)
		o.wantOutput(t, o.submit(t, name, "^XA^FDAnn^FS^XZ"), c.output)
		if got := o.device(t, name).EffectiveURI; !strings.Contains(got, "?"+c.options+"&") {
			t.Errorf("%s is driven as %s", c.options, got)
		}
	}
}

func TestNewLabelSizeWaitsForTheRunningJob(t *testing.T) {
	o := newOffice(t)
	p := plugIn(t, "127.96.0.1", emulator.ZebraZT410)
	o.printq(t, "printer", "add", "labels", "127.96.0.1", "--paper", "100x50mm")
	p.AfterPages(2, func() { o.printq(t, "printer", "edit", "labels", "--paper", "50x25mm") })
	running, next := o.submit(t, "labels", "1\f2\f3\f4\f5\f6\f7\f8\f9\f"), o.submit(t, "labels", "next\n")
	o.wantOutput(t, running, "confirmed")
	o.wantOutput(t, next, "confirmed")
	if pages := p.Pages(); len(pages) != 10 || !bytes.Contains(pages[8].Data, []byte("^PW799")) || !bytes.Contains(pages[9].Data, []byte("^PW400")) {
		t.Errorf("%d labels have printed, the last two are %.60q and %.60q", len(pages), pages[8].Data, pages[9].Data)
	}
}

func TestIPPPrinterIsReachedOverTLS(t *testing.T) {
	o := newOffice(t)
	p, key := emulator.NewIPP(emulator.IPPOptions{}), emulator.NewKey()
	t.Cleanup(func() { p.Close() })
	ln, err := net.Listen("tcp", "127.97.0.1:631")
	if err != nil {
		t.Fatal(err)
	}
	go p.Serve(keyListener{ln, key})
	o.printq(t, "printer", "set", "office", "--device", "ipp://127.97.0.1/ipp/print")
	o.wantOutput(t, o.submit(t, "office", "one\n"), "confirmed")
	if got, want := o.device(t, "office").EffectiveURI, "ipps://127.97.0.1/ipp/print?pin="+key.Pin(); got != want {
		t.Errorf("the printer is driven as %q, want %q", got, want)
	}

	key.Replace()
	p.Reset()
	job := o.submit(t, "office", "two\n")
	o.awaitReason(t, "office", "key-changed")
	if status := o.printq(t, "printer", "show", "office"); len(p.Pages()) != 1 || !strings.Contains(status, "printq printer adopt") {
		t.Fatalf("%d pages have printed, and the printer shows\n%s", len(p.Pages()), status)
	}
	o.printq(t, "printer", "adopt", "office")
	o.wantOutput(t, job, "confirmed")
}

// A keyListener presents whichever key is current.
type keyListener struct {
	net.Listener
	key *emulator.Key
}

func (l keyListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.key.Server(conn), nil
}
