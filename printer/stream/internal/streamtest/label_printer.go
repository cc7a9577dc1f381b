package streamtest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/stream"
	"printq/queue"
)

// A FakeLabelPrinter answers ~HS over a pipe.
type FakeLabelPrinter struct {
	Mu      sync.Mutex
	Silent  bool
	Errors  string // the text after ERRORS: in the answer to ~HQES; if empty, ~HQES is ignored
	Status  zpl.Status
	Labels  int // labels received
	Asked   int // ~HS queries since the last label
	Cancels int // ~JX received
	OnAsk   func(p *FakeLabelPrinter)
	running sync.WaitGroup
	conns   []net.Conn
}

func (p *FakeLabelPrinter) Dial(context.Context) (stream.Conn, error) {
	here, there := net.Pipe()
	p.conns = append(p.conns, there)
	p.running.Go(func() {
		defer there.Close()
		for r := bufio.NewReader(there); ; {
			line, err := r.ReadString('\n')
			if err != nil {
				return
			}
			if answer := p.answer(line); answer != "" {
				io.WriteString(there, answer)
			}
		}
	})
	return here, nil
}

func (p *FakeLabelPrinter) answer(line string) string {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	if line == zpl.CancelPartial {
		p.Cancels++
	}
	if line == zpl.ErrorStatus && p.Errors != "" {
		return "\x02 ERRORS: " + p.Errors + "\r\n\x03"
	}
	if line != zpl.HostStatus {
		p.Labels += strings.Count(line, "^XZ")
		p.Asked = 0
		return ""
	}
	p.Asked++
	if p.OnAsk != nil {
		p.OnAsk(p)
	}
	if p.Silent {
		return ""
	}
	return HostStatusText(p.Status)
}

func HostStatusText(s zpl.Status) string {
	n := func(b bool) int {
		if b {
			return 1
		}
		return 0
	}
	return fmt.Sprintf("\x02030,%d,%d,1245,%03d,0,0,%d,000,0,%d,0\x03\r\n\x02000,0,%d,%d,1,2,4,%d,%08d,1,000\x03\r\n\x021234,0\x03\r\n",
		n(s.NoLabels), n(s.Paused), s.Formats, n(s.Partial), n(s.TooCold), n(s.HeadOpen), n(s.NoRibbon), n(s.Waiting), s.Labels)
}

// Count returns how many labels were received, and how many times the printer was asked since then.
func (p *FakeLabelPrinter) Count() (labels, asked int) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	return p.Labels, p.Asked
}

func (p *FakeLabelPrinter) Set(f func()) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	f()
}

// WithLabelPrinter runs a test with a device that is ready for a job of n labels.
func WithLabelPrinter(t *testing.T, p *FakeLabelPrinter, n int, f func(t *testing.T, d *Device, job device.Job)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		d := NewDevice("socket://labels", p.Dial, stream.Options{PJL: stream.Off, HostStatus: true})
		defer func() {
			for _, c := range p.conns {
				c.Close()
			}
			p.running.Wait()
		}()
		defer d.Printer.Abort()
		state, err := d.Open(t.Context(), device.Opening{})
		if err != nil || state.Class != queue.Blind || state.Window != 1 {
			t.Fatalf("%+v, %v", state, err)
		}
		job := device.Job{Cluster: "c", ID: 1, Attempt: 1, Format: "application/vnd.zebra-zpl", Units: n, Copies: 1, Pages: n}
		if _, err := d.Ready(t.Context(), job); err != nil {
			t.Fatal(err)
		}
		f(t, d, job)
	})
}

func Label(int) (device.Piece, error) { return Piece("^XA^FDx^FS^XZ\n"), nil }
