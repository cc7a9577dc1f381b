package socket

import (
	"net"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/gosnmp/gosnmp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/device"
	"printq/printer/stream"
)

// A printer that saves its counter every ten sides prints the first cheque, loses its power before it reports that, and comes
// back with the counter where it was. No cheque prints twice: a person is asked.
func TestCounterThatForgets(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
	for _, name := range []string{"direct", "head"} {
		p, jet := press.JetDirect(t, name, "", emulator.Options{SavesEvery: 10}, true)
		if name == "head" {
			p = head.Press(c, p)
		}
		p.Make(ctx, c)
		jet.AfterPages(1, jet.PowerOff)
		p.Submit(ctx, c, 3)
		harness.Until(ctx, t, "the first cheque is out", func() bool { return len(jet.Pages()) == 1 })
		harness.Until(ctx, t, "the power is off", func() bool { return !jet.Connected() })
		if err := jet.PowerOn(); err != nil {
			t.Fatal(err)
		}
		j, err := c.WaitJob(ctx, p.Jobs[0], func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" })
		if err != nil || j.InDoubt == nil || j.InDoubt.From != 1 || len(jet.Pages()) != 1 || jet.PageCount() != 0 {
			t.Fatalf("%s: %d pages are out, %d counted, and the job is %+v: %v", name, len(jet.Pages()), jet.PageCount(), j, err)
		}
		p.Finish(ctx, c)
		if _, wrong := p.Verdict(jet.Pages()); len(wrong) > 0 || len(jet.Pages()) != 3 {
			t.Errorf("%s: %d pages are out: %v", name, len(jet.Pages()), wrong)
		}
	}
}

// A printer cannot have restarted while it was never silent for as long as that takes.
func TestSignsOfLife(t *testing.T) {
	for _, c := range []struct {
		name      string
		pauses    []time.Duration // before each Open
		restarted bool
		unwatched bool
	}{
		{"a failover", []time.Duration{time.Second}, false, false},
		{"a leader that hangs", []time.Duration{3 * time.Second}, false, true},
		{"a long wait", []time.Duration{device.BootTime}, true, true},
		{"asked all the time", slices.Repeat([]time.Duration{time.Second}, 30), false, false},
		{"asked now and then", slices.Repeat([]time.Duration{5 * time.Second}, 6), false, true},
		{"silent in between", []time.Duration{time.Second, time.Minute, time.Second}, true, true},
	} {
		inVirtualTime(t, c.name, emulator.Options{}, stream.Options{}, func(t *testing.T, j *jet) {
			time.Sleep(time.Hour)
			o := device.Opening{InFlight: true, Since: time.Now()}
			for _, pause := range c.pauses {
				time.Sleep(pause)
				j.openWith(o)
			}
			if j.state.MayHaveRestarted != c.restarted || j.state.Unwatched != c.unwatched {
				t.Errorf("may have restarted: %v, unwatched: %v", j.state.MayHaveRestarted, j.state.Unwatched)
			}
		})
	}
}

func TestBrokenQuestionIsASignOfARestart(t *testing.T) {
	inVirtualTime(t, "reset", emulator.Options{}, stream.Options{}, func(t *testing.T, j *jet) {
		o := device.Opening{InFlight: true, Since: time.Now()}
		time.AfterFunc(200*time.Millisecond, j.Reset) // while its counter settles
		if _, err := j.device.Open(t.Context(), o); err == nil {
			t.Fatal("the connection has not broken")
		}
		if j.openWith(o); !j.state.MayHaveRestarted {
			t.Error("a restart was ruled out")
		}
	})
}

func TestUptime(t *testing.T) {
	t.Parallel()
	const network, host = ".1.3.6.1.2.1.1.3.0", ".1.3.6.1.2.1.25.1.1.0"
	for name, c := range map[string]struct {
		ticks map[string]uint32
		want  time.Duration
	}{
		"the printer restarted behind its network card": {map[string]uint32{network: 8_640_000, host: 4200}, 42 * time.Second},
		"only one is known":                             {map[string]uint32{network: 8_640_000}, 24 * time.Hour},
		"neither":                                       {nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			j := newJet(t, emulator.Options{}, "snmp="+uptimeAgent(t, c.ticks))
			j.openWith(device.Opening{InFlight: true})
			if !j.state.MayHaveRestarted || j.state.Uptime != c.want {
				t.Errorf("may have restarted: %v, uptime %v, want %v", j.state.MayHaveRestarted, j.state.Uptime, c.want)
			}
		})
	}
}

// uptimeAgent answers SNMPv1 requests for these time ticks on loopback, and returns its port.
func uptimeAgent(t *testing.T, ticks map[string]uint32) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() { conn.Close(); <-done })
	go func() {
		defer close(done)
		for buffer := make([]byte, 1500); ; {
			n, from, err := conn.ReadFrom(buffer)
			if err != nil {
				return
			}
			p, err := new(gosnmp.GoSNMP).SnmpDecodePacket(buffer[:n])
			if err != nil || len(p.Variables) != 1 {
				continue
			}
			p.PDUType = gosnmp.GetResponse
			if value, known := ticks[p.Variables[0].Name]; known {
				p.Variables[0].Type, p.Variables[0].Value = gosnmp.TimeTicks, value
			} else {
				p.Error, p.ErrorIndex = gosnmp.NoSuchName, 1
			}
			if answer, err := p.MarshalMsg(); err == nil {
				conn.WriteTo(answer, from)
			}
		}
	}()
	return strconv.Itoa(conn.LocalAddr().(*net.UDPAddr).Port)
}
