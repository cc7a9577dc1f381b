package compose_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/codec/escpos"
	"printq/printer/codec/pjl"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

func withEachTill(t *testing.T, f func(*testing.T, *FakeReceiptPrinter, *Device)) {
	for _, query := range []string{"status=escpos", "status=escpos&confirm=off", "speaks=escpos"} {
		t.Run(query, func(t *testing.T) {
			p := new(FakeReceiptPrinter)
			WithReceiptPrinter(t, p, query, func(t *testing.T, d *Device) {
				if _, err := d.Open(t.Context(), device.Opening{}); err != nil {
					t.Fatal(err)
				}
				f(t, p, d)
			})
		})
	}
}

func TestReceiptThatEndsInsideACommand(t *testing.T) {
	for _, c := range []struct {
		text, paper string
		noPaper     bool
	}{
		{TeaReceipt + "\x1bp\x00", "tea|", false},
		{"tea\x1dVA", "tea|", false},
		{ImageStart + "\xff", "#\n|", true},
		{"\x1b~\x1dv0\x00\x48\x00\x00\x02\xff", "\x1b~#\n|", true}, // after an unknown command
		{"\x10\x04\x01", "", true},
	} {
		withEachTill(t, func(t *testing.T, p *FakeReceiptPrinter, d *Device) {
			w, _ := Receipts(t, d, 2, c.text)
			if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 2 || sent.NoPaper != c.noPaper {
				t.Errorf("%q: %+v, %v", c.text, sent, err)
			}
			w, _ = Receipts(t, d, 1, TeaReceipt)
			WantOut(t, d, w)
			p.WantPaper(t, c.paper+c.paper+"tea|")
		})
	}
}

func TestEndlessCommandIsNotSent(t *testing.T) {
	withEachTill(t, func(t *testing.T, p *FakeReceiptPrinter, d *Device) {
		for _, size := range []int{1, send.MaxWholeUnit} {
			w, _ := Receipts(t, d, 1, "\x1dv0\x00\xff\xff\xff\xff"+strings.Repeat("a", size))
			if sent, err := d.Send(t.Context(), w); !errors.Is(err, device.ErrFormat) || sent.Unclear {
				t.Errorf("%+v, %v", sent, err)
			}
			p.WantPaper(t, "")
		}
	})
}

func TestTornReceiptIsCutOffOnce(t *testing.T) {
	for _, missing := range []int{0, ImageSize, 2 * ImageSize} {
		withEachTill(t, func(t *testing.T, p *FakeReceiptPrinter, d *Device) {
			p.Set(func() { p.Paper, p.Image = "cof", missing })
			w, _ := Receipts(t, d, 2, TeaReceipt)
			if w.Job.Torn = true; missing > dialect.BlindPadding {
				w.Job.TornBytes = int64(missing)
			}
			WantOut(t, d, w)
			p.WantPaper(t, "cof|tea|tea|")
		})
	}
}

// A lateConn holds the printer's answers back, from a question on.
type lateConn struct {
	PipeConn
	question string
	delay    time.Duration
	asked    chan struct{}
}

func (c *lateConn) Write(p []byte) (int, error) {
	if string(p) == c.question {
		c.question = ""
		c.asked <- struct{}{}
	}
	return c.PipeConn.Write(p)
}

func (c *lateConn) Read(p []byte) (int, error) {
	n, err := c.PipeConn.Read(p)
	if len(c.asked) > 0 {
		<-c.asked
		time.Sleep(c.delay)
	}
	return n, err
}

func TestSlowPrinterMakesNoBlankSlip(t *testing.T) {
	for delay, question := range map[time.Duration]string{
		3300 * time.Millisecond: escpos.AskStatus, 5 * time.Second: escpos.AskStatus, 4 * time.Second: SelectAndAsk, 10 * time.Second: SelectAndAsk,
	} {
		p := new(FakeReceiptPrinter)
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			d.Dialer = func(context.Context) (stream.Conn, error) {
				here, there := net.Pipe()
				p.Serve(there)
				return &lateConn{PipeConn{Conn: here}, question, delay, make(chan struct{}, 1)}, nil
			}
			w, _ := Receipts(t, d, 1, TeaReceipt)
			WantOut(t, d, w)
			p.WantPaper(t, "tea|")
		})
	}
}

func TestPCLDoesNotSwallowPJL(t *testing.T) {
	for _, c := range []struct {
		format, text string
		missing      int
	}{
		{document.PCL, "a\f\x1b*b2Wab", 0},
		{document.PCL, "a\f\x1b*b90Wab", 88},
		{document.PCL, strings.Repeat("a", send.MaxWholeUnit) + "\f\x1b*b90Wab", 88},
		{document.PCLXL, ") HP-PCL XL;2;0\n\f\xfb\x20ab", 30},
	} {
		p, job := &FakePrinter{Status: Ready}, TextJob(1)
		job.Format = c.format
		WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
			d.Printer.Traits = queue.CountsPromptly
			sent, err := d.Send(t.Context(), Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(c.text), nil }))
			if err != nil || sent.NoPaper != (c.missing > 0) {
				t.Errorf("%.30q: %+v, %v", c.text, sent, err)
			}
		})
		if !strings.Contains(p.Got.String(), c.text+strings.Repeat("\x00", c.missing)+pjl.UEL) {
			t.Errorf("%.30q is not followed by %d zeros", c.text, c.missing)
		}
	}
}
