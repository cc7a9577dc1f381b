package printer

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A zebraRig is a driver and its log with an emulated label printer that counts, in virtual time.
type zebraRig struct {
	*fakeLog
	zebra *emulator.JetDirect
	key   *emulator.Key // nil: no TLS

	conns  chan net.Conn
	closed context.Context
	close  func()
	// onWrite, if set, sees what the driver writes, and returns what the printer gets.
	onWrite atomic.Pointer[func(string) string]
	// onDial, if set, is called before the next connection.
	onDial atomic.Pointer[func()]
}

func (x *zebraRig) Accept() (net.Conn, error) {
	select {
	case c := <-x.conns:
		return c, nil
	case <-x.closed.Done():
		return nil, net.ErrClosed
	}
}

func (x *zebraRig) Close() error   { x.close(); return nil }
func (x *zebraRig) Addr() net.Addr { return nil }

func (x *zebraRig) dial(context.Context) (stream.Conn, error) {
	if f := x.onDial.Swap(nil); f != nil {
		(*f)()
	}
	here, there := net.Pipe()
	x.conns <- there
	return tappedConn{here, x}, nil
}

type tappedConn struct {
	net.Conn
	x *zebraRig
}

func (c tappedConn) Write(p []byte) (int, error) {
	tap := c.x.onWrite.Load()
	if tap == nil {
		return c.Conn.Write(p)
	}
	begun := time.Now()
	data := (*tap)(string(p))
	if time.Since(begun) > 0 { // the tap has delayed the data, as a network may
		c.SetWriteDeadline(time.Now().Add(time.Second))
	}
	_, err := c.Conn.Write([]byte(data))
	return len(p), err
}

// cutAt fails over while the format with this text is written. The printer gets that many bytes of it.
func (x *zebraRig) cutAt(text string, bytes int) {
	tap := func(data string) string {
		if !strings.Contains(data, "^FD"+text) {
			return data
		}
		x.onWrite.Store(nil)
		x.lead()
		return data[:min(bytes, len(data))]
	}
	x.onWrite.Store(&tap)
}

// otherHost prints over a connection of its own.
func (x *zebraRig) otherHost(data string) {
	here, there := net.Pipe()
	x.conns <- there
	if x.key != nil {
		here = tls.Client(here, &tls.Config{InsecureSkipVerify: true})
	}
	here.Write([]byte(data))
	here.Close()
}

func (x *zebraRig) powerCut() {
	x.zebra.PowerOff()
	time.AfterFunc(20*time.Second, func() { x.zebra.PowerOn() })
}

var labelText = regexp.MustCompile(`\^FD(\w+)`)

// outcome waits, and returns the labels, with a mark on spoiled ones, and what the log says.
func (x *zebraRig) outcome() string {
	time.Sleep(3 * time.Minute)
	var paper []string
	for _, p := range x.zebra.Pages() {
		text := string(labelText.FindSubmatch(p.Data)[1])
		if p.Torn {
			text += "!"
		}
		paper = append(paper, text)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	j, _ := x.state.Job(1, x.records)
	log := fmt.Sprintf("%v %d", queue.JobState(j.State), j.Printed)
	if d := j.InDoubt; d != nil {
		log += fmt.Sprintf(", doubt %d: %s", d.Last, queue.Sentence(d.Why, d.Values))
	} else if d := x.state.Drive(1); d.Detail != "" {
		log += ", " + d.Detail
	}
	return strings.Join(paper, " ") + " = " + log
}

const (
	setupFormat = "^XA^MD10^XZ\n"
	// mixedLabels has the units a, b (three times) and c.
	mixedLabels = setupFormat + "^XA^FDa^FS^XZ\n^XA^FDb^FS^PQ3,0,2^XZ\n" + setupFormat + "^XA^FDc^FS^XZ\n"
	allLabels   = "a b b b c = completed 3"
)

func withZebra(t *testing.T, o emulator.Options, doc, option string, before func(*zebraRig)) (outcome string) {
	driveZebra(t, o, func(x *zebraRig) device.Device {
		return stream.New("zebra", x.dial, stream.Options{PJL: stream.Off, HostStatus: true, CountLabels: true})
	}, func(x *zebraRig) {
		before(x)
		units, _ := document.CountUnits(queue.Edition(queue.Version), document.ZPL, strings.NewReader(doc))
		x.printer("p", "socket://zebra?status=zpl&count=on")
		m := &queuepb.Submit{Printer: "p", Format: document.ZPL, Units: uint32(units), Copies: 1, Intake: &queuepb.Intake{Edition: queue.Edition(queue.Version)}}
		if name, value, ok := strings.Cut(option, "="); ok {
			m.Options, m.Intake.Selects = []*queuepb.Option{{Name: name, Value: value}}, true
		}
		x.submitDocument(m, doc)
		outcome = x.outcome()
	})
	return outcome
}

func driveZebra(t *testing.T, o emulator.Options, open func(*zebraRig) device.Device, test func(*zebraRig)) {
	var x *zebraRig
	driveWith(t, 0, func(_ *fakeLog, o *Options) {
		o.Open = func(string) (device.Device, error) { return open(x), nil }
	}, func(l *fakeLog, _ []*fakeDevice) {
		x = l.plugIn(o)
		defer x.zebra.Close()
		test(x)
	})
}

func TestCountedLabels(t *testing.T) {
	t.Parallel()
	type model = emulator.Options
	nothing := func(*zebraRig) {}
	failover := func(label int) func(*zebraRig) {
		return func(x *zebraRig) { x.zebra.DuringPage(label, x.lead) }
	}
	emptyRoll := func(x *zebraRig) {
		x.zebra.DuringPage(3, func() {
			x.zebra.PaperOut()
			time.AfterFunc(time.Minute, x.zebra.PaperIn)
		})
	}
	noReprint := "^XA^JZN^XZ" + mixedLabels
	recall := "^XA^DFR:T.ZPL^FN1^FS^PQ2^XZ^XA^XFR:T.ZPL^FN1^FDa^FS^XZ"
	for name, c := range map[string]struct {
		model     func(*model)
		doc, with string
		fault     func(*zebraRig)
		want      string
	}{
		"no fault":                 {fault: nothing, want: allLabels},
		"line ends":                {model: func(m *model) { m.Thermal.LineEnd = true }, fault: failover(3), want: allLabels},
		"nothing to print":         {doc: setupFormat, fault: nothing, want: " = completed 1"},
		"failover in a label":      {fault: failover(1), want: allLabels},
		"failover in a batch":      {fault: failover(3), want: allLabels},
		"failover in the last":     {fault: failover(5), want: allLabels},
		"failover in reverse":      {with: "page-delivery=reverse-order", doc: "^XA^FDa^FS^PQ2^XZ^XA^FDb^FS^XZ", fault: failover(1), want: "b a a = completed 2"},
		"failover before a format": {fault: func(x *zebraRig) { x.cutAt("b", 0) }, want: allLabels},
		"failover in a format":     {fault: func(x *zebraRig) { x.cutAt("b", 10) }, want: allLabels},
		"broken connection":        {fault: func(x *zebraRig) { x.zebra.DuringPage(3, x.zebra.Reset) }, want: allLabels},
		"lost answer":              {fault: func(x *zebraRig) { x.zebra.AfterPages(1, x.zebra.LoseAnswer) }, want: allLabels},
		"a count that lags":        {model: func(m *model) { m.CounterLag = 4 * time.Second }, fault: failover(1), want: allLabels},
		"a count that lags too far": {
			model: func(m *model) { m.CounterLag = 8 * time.Second }, fault: nothing, want: allLabels,
		},
		"a late label on a second connection": {
			model: func(m *model) { m.ServesTwo = true },
			fault: func(x *zebraRig) {
				x.cutAt("a", 0)
				time.AfterFunc(8*time.Second, func() { x.otherHost("^XA^FDa^FS^XZ") })
			},
			want: allLabels,
		},
		"a late label after the new leader has given up on it": {
			model: func(m *model) { m.ServesTwo = true },
			fault: func(x *zebraRig) {
				x.cutAt("c", 0)
				late := func() {
					x.otherHost("^XA^FDc^FS^XZ")
					time.Sleep(time.Millisecond) // so that the printer has parsed the label before the leader's first query
				}
				time.AfterFunc(7*time.Second, func() { x.onDial.Store(&late) }) // while the new leader waits for the count
			},
			want: "a b b b c = held 2, doubt 3: .*counted a label late.*",
		},
		"another host's label": {
			model: func(m *model) { m.ServesTwo = true },
			fault: func(x *zebraRig) { x.zebra.DuringPage(1, func() { go x.otherHost("^XA^FDx^FS^XZ") }) },
			want:  "a x b b b c = completed 3", // only sent: it looks like a count of two for each label
		},
		"a late label after it was sent again": {
			model: func(m *model) { m.ServesTwo = true },
			fault: func(x *zebraRig) {
				x.cutAt("c", 0)
				x.zebra.DuringPage(5, func() { go x.otherHost("^XA^FDc^FS^XZ") })
			},
			want: "a b b b c c = held 2, doubt 3: .*counted 2 labels instead of 1.*",
		},
		"batch canceled": {
			model: func(m *model) { m.ServesTwo = true },
			fault: func(x *zebraRig) { x.zebra.DuringPage(3, func() { x.lead(); go x.otherHost("~JA") }) },
			want:  "a b b = held 1, doubt 2: the printer has counted 2 of the 3 labels that it was last sent",
		},
		"power cut in a label that is counted": {
			model: func(m *model) { m.Thermal.CountsAtStart = true },
			fault: func(x *zebraRig) { x.zebra.DuringPage(5, x.powerCut) },
			want:  "a b b b c! = held 2, doubt 3: .*restarted.*",
		},
		"power cut, and the count is forgotten": {
			model: func(m *model) { m.SavesEvery = 10 },
			fault: func(x *zebraRig) { x.zebra.AfterPages(1, x.powerCut) },
			want:  "a = held 0, doubt 1: .*restarted.*",
		},
		"power cut without a boot ID": {
			model: func(m *model) { m.Thermal.NoUserVars, m.Thermal.CountsAtStart = true, true },
			fault: func(x *zebraRig) { x.zebra.DuringPage(5, x.powerCut) },
			want:  "a b b b c! = held 2, doubt 3: .*restarted.*",
		},
		"failover without a boot ID": {model: func(m *model) { m.Thermal.NoUserVars = true }, fault: failover(3), want: allLabels},
		"failover just after power-on": {
			fault: func(x *zebraRig) { x.powerCut(); time.Sleep(21 * time.Second); failover(3)(x) }, want: allLabels,
		},
		"empty roll": {fault: emptyRoll, want: "a b b! b b c = completed 3"},
		"empty roll, and the spoiled label counts": {
			model: func(m *model) { m.Thermal.CountsSpoiled = true }, fault: emptyRoll, want: "a b b! b b c = completed 3",
		},
		"the same with a failover": {
			model: func(m *model) { m.Thermal.CountsSpoiled = true }, fault: func(x *zebraRig) { emptyRoll(x); failover(2)(x) },
			want: "a b b! b b = held 1, doubt 2: the printer has counted 4 labels instead of 3.*",
		},
		"empty roll without a reprint": {
			model: func(m *model) { m.Thermal.CountsSpoiled = true }, doc: noReprint, fault: emptyRoll,
			want: `a b b! b = held 1, doubt 2: .*\^JZN.*`,
		},
		"the same without a reprint, with a failover": {
			model: func(m *model) { m.Thermal.CountsSpoiled = true }, doc: noReprint, fault: func(x *zebraRig) { emptyRoll(x); failover(2)(x) },
			want: "a b b! b = held 1, doubt 2: .*rose by 3.*",
		},
		"failover in a stored quantity": {doc: recall, fault: failover(1), want: "a( a)? = held 0, doubt 1: .*does not say by how much.*"},
		"no count": {
			model: func(m *model) { m.Thermal.NoCount = true }, fault: nothing,
			want: allLabels,
		},
		"no variables": {model: func(m *model) { m.Thermal.Old = true }, fault: nothing, want: allLabels},
	} {
		t.Run(name, func(t *testing.T) {
			m := emulator.ZebraZT410
			if c.model != nil {
				c.model(&m)
			}
			if c.doc == "" {
				c.doc = mixedLabels
			}
			if got := withZebra(t, m, c.doc, c.with, c.fault); !regexp.MustCompile("^" + c.want + "$").MatchString(got) {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

// The count is the same whether the printer repeats a spoiled label and leaves it out, or counts it and has the repeat canceled.
func TestLabelCanceledDuringAStop(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		quantity           int
		canceled, failover bool
	}{{1, false, false}, {3, false, false}, {1, true, false}, {3, true, false}, {1, true, true}, {3, true, true}} {
		for _, silent := range []bool{false, true} {
			m := emulator.ZebraZT410
			m.Thermal.CountsSpoiled, m.SilentWhenStopped, m.ServesTwo = c.canceled, silent, true
			var rig *zebraRig
			got := withZebra(t, m, fmt.Sprintf("^XA^FDa^FS^PQ%d^XZ", c.quantity), "", func(x *zebraRig) {
				rig = x
				x.zebra.DuringPage(c.quantity, func() {
					time.AfterFunc(295*time.Millisecond, x.zebra.PaperOut) // the label has been seen by then
					if c.failover {
						time.AfterFunc(5*time.Second, x.lead)
					}
					if c.canceled {
						time.AfterFunc(10*time.Second, func() { x.otherHost("~JA") })
					}
					time.AfterFunc(20*time.Second, x.zebra.PaperIn)
				})
			})
			if j, _ := rig.state.Job(1, rig.records); (j.InDoubt == nil && !j.Attempts[0].OnlySent) == c.canceled {
				t.Errorf("%+v, silent %v: %s, only sent: %v", c, silent, got, j.Attempts[0].OnlySent)
			}
		}
	}
}

func TestCounterAfterALongOutage(t *testing.T) {
	t.Parallel()
	for _, outage := range []time.Duration{2 * time.Second, time.Minute} {
		for _, jobs := range []bool{false, true} {
			var rig *zebraRig
			r := labelRun{counted: true, jobs: jobs}
			got := r.print(t, func(x *zebraRig) {
				rig = x
				x.zebra.AfterPages(8, func() { x.lose(); time.AfterFunc(outage, x.lead) })
			})
			id, _ := r.place(9)
			if j, _ := rig.state.Job(id, rig.records); got.confirmed != runLength || j.Attempts[0].OnlySent != (outage == time.Minute) {
				t.Errorf("after %v, %+v has %+v and %v", outage, r, got, j.Attempts)
			}
		}
	}
}
