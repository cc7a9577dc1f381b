package streamtest

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/codec/escpos"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
)

const SelectAndAsk = escpos.Select + escpos.AskInOrder

// A FakeReceiptPrinter answers ESC/POS queries and TSPL's status query over a pipe. Its receive buffer survives the end of a
// connection.
type FakeReceiptPrinter struct {
	mu      sync.Mutex
	Status  escpos.Status
	Model   string // the maker and the model, separated by a space
	Switch1 string // the bits of its first memory switch; empty: it ignores GS ( E
	Old     bool   // ignores GS ( H
	Mute    bool   // ignores GS r
	Deaf    bool   // does not answer DLE EOT inside an image
	Small   bool   // takes no data while it has stopped
	Busy    bool   // obeys only real-time commands
	RunsOut bool   // runs out of paper at the next image

	Got, buffer, recent, Paper string
	Image                      int // bytes that the current image still lacks
	Automatic                  bool
	Ids                        []string
	Answers                    chan string
	conns                      []io.Closer
	Running                    sync.WaitGroup
}

func (p *FakeReceiptPrinter) Dial(context.Context) (stream.Conn, error) {
	synctest.Wait() // until the last connection's data is printed
	here, there := net.Pipe()
	p.Serve(there)
	return PipeConn{here}, nil
}

func (p *FakeReceiptPrinter) Serve(there io.ReadWriteCloser) {
	answers, done := make(chan string, 1024), make(chan struct{})
	p.Set(func() { p.Answers, p.conns = answers, append(p.conns, there) })
	p.Running.Go(func() {
		for {
			select {
			case a := <-answers:
				there.Write([]byte(a))
			case <-done:
				return
			}
		}
	})
	p.Running.Go(func() {
		defer close(done)
		for b := make([]byte, 512); ; {
			n, err := there.Read(b)
			if err != nil {
				return
			}
			full := false
			p.Set(func() { p.take(string(b[:n])) })
			for p.Set(func() { full = p.full() }); full; p.Set(func() { full = p.full() }) {
				time.Sleep(time.Second)
			}
		}
	})
}

// A PipeConn reports all written data as acknowledged, because a net.Pipe has no buffer.
type PipeConn struct{ net.Conn }

func (PipeConn) Unacknowledged() (int, error) { return 0, nil }

func (p *FakeReceiptPrinter) full() bool { return p.Small && p.stopped() }

func bit(on bool, b byte) byte {
	if on {
		return b
	}
	return 0
}

// take receives data. It answers real-time commands on arrival, and appends all bytes to the buffer.
func (p *FakeReceiptPrinter) take(data string) {
	p.Got += data
	for i := range len(data) {
		p.recent = p.recent[max(0, len(p.recent)-2):] + data[i:i+1]
		switch s := p.Status; {
		case p.Deaf && p.Image > 0:
		case p.recent == "\x10\x04\x01":
			p.Answers <- "\x16" // the drawer is closed; as an answer to DLE EOT 2, the cover would be open
		case p.recent == "\x10\x04\x02":
			p.Answers <- string(0x12 | bit(s.CoverOpen, 0x04) | bit(s.NoPaper, 0x20))
		case p.recent == "\x10\x04\x04":
			p.Answers <- string(0x12 | bit(s.PaperLow, 0x0c) | bit(s.NoPaper, 0x60))
		case p.recent == dialect.TSPL.AskState:
			p.Answers <- "\x02@" + string('@'|bit(s.PaperLow, 1)) + "@" + string('@'|bit(s.NoPaper, 1)|bit(s.CoverOpen, 0x20)) + "\x03\r\n"
		}
		p.buffer += data[i : i+1]
		p.print()
	}
}

var fakeCommands = map[string]int{"\x1b@": 2, "\x1b!S": 3, "\x1b=": 3, "\x1bJ": 3, "\x10\x04": 3, "\x1da": 3, "\x1dr": 3, "\x1dI": 3, "\x1dV": 4, "\x1bp": 5, "\x1dv0": 8, "\x1d(E": 7, "\x1d(H": 11}

// print executes the commands in the buffer. In Paper, an image is # and a cut is |.
func (p *FakeReceiptPrinter) print() {
	for p.buffer != "" && !p.Busy && !p.stopped() {
		if p.Image > 0 || p.buffer[0] == 0 {
			p.buffer, p.Image = p.buffer[1:], max(p.Image-1, 0)
			continue
		}
		name, size := "", 1
		for begin, n := range fakeCommands {
			if strings.HasPrefix(p.buffer, begin) || strings.HasPrefix(begin, p.buffer) {
				name, size = begin, n
			}
		}
		if len(p.buffer) < size {
			return
		}
		c := p.buffer[:size]
		switch p.buffer = p.buffer[size:]; {
		case name == "\x1b@", name == "\x1da":
			p.Automatic = c == escpos.AutomaticOn
		case name == "\x1dr" && !p.Mute:
			p.Answers <- "\x00"
		case name == "\x1dI" && p.Model != "":
			p.Answers <- "_" + strings.Fields(p.Model)[c[2]-'B'] + "\x00"
		case c == "\x1dIC":
			p.Answers <- "_TM-T20\x00"
		case c == escpos.AskFirstSwitch && p.Switch1 != "":
			p.Answers <- "7!" + p.Switch1 + "\x00"
		case name == "\x1dV":
			p.Paper += "|"
		case name == "\x1dv0":
			p.Paper, p.Image = p.Paper+"#", int(c[4])*(int(c[6])|int(c[7])<<8)
			if p.Status.NoPaper, p.RunsOut = p.RunsOut, false; p.Status.NoPaper && p.Automatic {
				p.Answers <- "\x18\x00\x0c\x00"
			}
		case name == "\x1d(H":
			if p.Ids = append(p.Ids, c[7:]); !p.Old {
				p.Answers <- "7\"" + c[7:] + "\x00"
			}
		case name == "":
			p.Paper += c
		}
	}
}

func (p *FakeReceiptPrinter) Set(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
	p.print()
}

func (p *FakeReceiptPrinter) WantPaper(t *testing.T, want string) {
	t.Helper()
	synctest.Wait()
	p.Set(func() {
		if p.Paper != want {
			t.Errorf("the paper has %q, want %q", p.Paper, want)
		}
	})
}

func (p *FakeReceiptPrinter) RefillAfter(d time.Duration) {
	time.AfterFunc(d, func() { p.Set(func() { p.Status = escpos.Status{} }) })
}

// WithReceiptPrinter runs a test in virtual time with a device that was not opened yet.
func WithReceiptPrinter(t *testing.T, p *FakeReceiptPrinter, query string, f func(t *testing.T, d *Device)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		d := NewFromQuery("socket://till", p.Dial, query)
		defer func() {
			d.Printer.Abort()
			p.Set(func() { p.Small = false })
			for _, c := range p.conns {
				c.Close()
			}
			p.Running.Wait()
		}()
		f(t, d)
	})
}

func ReceiptJob(units int) device.Job {
	return device.Job{Cluster: "c", ID: 1, Attempt: 1, Format: document.OctetStream, Units: 1, Copies: units}
}

// Receipts calls Ready, and returns a window with copies of a document. The slice collects the reasons that Send reports for it.
func Receipts(t *testing.T, d *Device, copies int, text string) (device.Window, *[]string) {
	t.Helper()
	if _, err := d.Ready(t.Context(), ReceiptJob(copies)); err != nil {
		t.Fatal(err)
	}
	w, reasons := Window(ReceiptJob(copies), 0, copies, func(int) (device.Piece, error) { return Piece(text), nil }), new([]string)
	w.Waits = func(reason, _ string) { *reasons = append(*reasons, reason) }
	return w, reasons
}

func WantOut(t *testing.T, d *Device, w device.Window) {
	t.Helper()
	if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != w.To || sent.Unclear {
		t.Fatalf("%+v, %v", sent, err)
	}
}

const (
	TeaReceipt = escpos.Reset + "tea" + escpos.Cut
	// ImageStart announces 72 × 256 bytes.
	ImageStart, ImageSize = "\x1dv0\x00\x48\x00\x00\x01", 72 * 256
)

var ImageReceipt = escpos.Reset + ImageStart + strings.Repeat("\xff", ImageSize) + escpos.Cut

func (p *FakeReceiptPrinter) stopped() bool {
	return p.Status.CoverOpen || p.Status.NoPaper || p.Status.Fault
}
