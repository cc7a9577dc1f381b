//go:build unix

package devices

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/agent"
	"printq/printer/reach"
)

const (
	tlsLabel   = "^XA^FO9,9^FDtea^FS^XZ"
	tlsReceipt = "\x1b@tea\n\x1dVB\x00"
)

func submitRaw(ctx context.Context, t *testing.T, c *harness.Cluster, printer, page string, pages int) uint64 {
	t.Helper()
	d := harness.TextOf(printer, "raw", pages, 1)
	d.Data = harness.InMemory([]byte(strings.Repeat(page, pages)))
	if _, err := d.Send(ctx, c.Client); err != nil {
		t.Fatal(err)
	}
	return d.Job
}

func wantConfirmed(ctx context.Context, t *testing.T, c *harness.Cluster, job uint64, jet *emulator.JetDirect, pages int) {
	t.Helper()
	j, err := c.WaitJob(ctx, job, func(j *api.Job) bool { return harness.Ended(j) || j.State == "held" })
	if err != nil || j.Output != "confirmed" || len(jet.Pages()) != pages {
		t.Fatalf("%+v, %v, %d of %d pages", j, err, len(jet.Pages()), pages)
	}
}

// behindOpenSSL puts socat in front of a printer, and returns the URI.
func behindOpenSSL(ctx context.Context, t *testing.T, printer, version string) string {
	program, found := harness.LookPath("socat")
	if !found {
		harness.Missing(t, "PRINTQ_NETWORK", "socat is not installed")
	}
	file, address := filepath.Join(t.TempDir(), "key.pem"), harness.FreeAddrs(t, 1)[0]
	key, err := agent.LoadCertificate(file, "printer")
	if err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(address)
	socat := exec.Command(program, fmt.Sprintf("OPENSSL-LISTEN:%s,bind=%s,reuseaddr,fork,nodelay,verify=0,cert=%s,min-version=%s,max-version=%[4]s",
		port, host, file, version), "TCP:"+printer+",nodelay")
	harness.KillWithParent(socat)
	if err := socat.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { socat.Process.Kill(); socat.Wait() })
	harness.Until(ctx, t, "socat listens", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	return fmt.Sprintf("socket://%s?tls=on&pin=%s", address, reach.PinOf(key.Leaf))
}

func TestRawTLS(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.StartCluster(ctx, t, "--poll", "1s")
	plug := func(o emulator.Options) (*emulator.JetDirect, *emulator.Key, string) {
		jet, key := emulator.NewJetDirect(press.Small(o, 20*time.Millisecond)), emulator.NewKey()
		t.Cleanup(func() { jet.Close() })
		address, err := jet.StartTLS(key)
		if err != nil {
			t.Fatal(err)
		}
		return jet, key, "socket://" + address + "?tls=on&pin="
	}

	for _, version := range []string{"TLS1.2", "TLS1.3"} {
		for _, k := range []struct {
			language, options, data string
			pages                   int
			model                   emulator.Options
		}{
			{"zpl", "&count=on", strings.Replace(tlsLabel, "^FO", strings.Repeat("^FX filler^FS", 5000)+"^FO", 1), 3, emulator.ZebraZT410},
			{"escpos", "", tlsReceipt, 1, emulator.EpsonTMT88V},
		} {
			t.Run("OpenSSL "+version+" "+k.language, func(t *testing.T) {
				t.Parallel()
				name, jet := k.language+version[5:], emulator.NewJetDirect(k.model)
				setDevice(ctx, c, name, behindOpenSSL(ctx, t, start(t, jet), version)+"&status="+k.language+k.options)
				awaitPolled(ctx, c, name, "idle "+k.language)
				jet.PaperOut()
				awaitPolled(ctx, c, name, "stopped "+k.language+" media-empty")
				job := submitRaw(ctx, t, c, name, k.data, k.pages)
				jet.PaperIn()
				wantConfirmed(ctx, t, c, job, jet, k.pages)
			})
		}
	}

	openShop(ctx, t, c)
	for name, place := range map[string]string{"member": "", "site": "&site=shop"} {
		t.Run("new key at a "+name, func(t *testing.T) {
			t.Parallel()
			jet, key, uri := plug(emulator.ZebraZT410)
			options := "&status=zpl&count=on" + place
			setDevice(ctx, c, name, uri+key.Pin()+options)
			wantConfirmed(ctx, t, c, submitRaw(ctx, t, c, name, tlsLabel, 1), jet, 1)
			key.Replace()
			jet.Reset()
			showsPin := func(when string) {
				harness.Until(ctx, t, "status gives the new pin "+when, func() bool {
					out := harness.Command(ctx, t, "--server", c.Members[0].Addr, "status")
					return strings.Contains(out.Stdout, key.Pin()) && strings.Contains(out.Stdout, "printq printer adopt")
				})
			}
			showsPin("of an idle printer")
			key.Replace()
			job := submitRaw(ctx, t, c, name, tlsLabel, 1)
			showsPin("while a job waits")
			var p api.Printer
			if err := c.Call(ctx, http.MethodGet, "/v1/printers/"+name, nil, &p); err != nil || p.State != "stopped" || len(jet.Pages()) != 1 {
				t.Fatalf("%+v, %v, %d labels", p, err, len(jet.Pages()))
			}
			if name == "site" { // a person who knows the key can also write it down
				setDevice(ctx, c, name, uri+key.Pin()+options)
			} else {
				c.Post(ctx, "/v1/printers/"+name+"/adopt")
			}
			wantConfirmed(ctx, t, c, job, jet, 2)
		})
		t.Run("check at a "+name, func(t *testing.T) {
			t.Parallel()
			jet, _, uri := plug(emulator.ZebraZT410)
			setDevice(ctx, c, name+"-check", uri+"any&status=zpl"+place)
			x := checkupOf(ctx, t, c, name+"-check", &jet.Engine)
			x.ends(0, uri+"any&status=zpl", "The counter is exact", "answers printq's questions")
			if strings.Contains(x.stdout.String(), "bad:") {
				t.Error(&x.stdout)
			}
		})
	}
}
