package receipt_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/codec/escpos"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
)

// The line stalls after stallMark, and a restart or a sleep happens at eventMark. The random ID of a query cannot contain either.
const stallMark, eventMark = "\xfe", "\xfd"

func TestSignsOfARestartWithoutANotice(t *testing.T) {
	const ready = "\x10\x00\x00\x00"
	for name, c := range map[string]struct {
		silent          time.Duration // without a fault
		empty, restarts bool
		usb, confirmed  bool
		warns           bool
	}{
		"healthy":                {confirmed: true},
		"short pause":            {silent: time.Second, confirmed: true},
		"long pause":             {silent: 3 * time.Second, warns: true},
		"long pause on USB":      {silent: 3 * time.Second, usb: true, confirmed: true},
		"new roll":               {empty: true}, // it could have restarted meanwhile
		"new roll after restart": {empty: true, restarts: true, warns: true},
	} {
		p := &FakeReceiptPrinter{Small: true, RunsOut: c.empty}
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			d.Dialer = func(ctx context.Context) (stream.Conn, error) {
				conn, err := p.Dial(ctx)
				return &StallingPort{Conn: conn, Pause: c.silent, After: stallMark[0]}, err
			}
			w, _ := Receipts(t, d, 1, strings.Replace(ImageReceipt, "\xff", stallMark, 1))
			d.Printer.Port = &transport.Port{Line: transport.SerialLine{Baud: 230400}}
			d.Printer.Conn().AtPort, d.Printer.Conn().AtUSB = true, c.usb
			if c.empty {
				time.AfterFunc(20*time.Second, func() {
					p.Set(func() {
						if p.Status = (escpos.Status{}); !c.restarts {
							p.Answers <- ready
						}
					})
				})
			}
			sent, err := d.Send(t.Context(), w)
			if err != nil || sent.Out != 1 || sent.NoPaper == c.confirmed || (sent.Risk != risk.None) != c.warns {
				t.Errorf("%s: got %+v, %v", name, sent, err)
			}
		})
	}
}

// A steadyLine sends 960 bytes a second, as at 9600 baud. It calls before with each part that it is about to send.
type steadyLine struct {
	stream.Conn
	before func(part []byte) (lost bool)
}

func (l steadyLine) Write(b []byte) (int, error) {
	b = b[:min(len(b), 48)]
	if time.Sleep(time.Duration(len(b)) * time.Second / 960); l.before(b) {
		return len(b), nil
	}
	return l.Conn.Write(b)
}

func TestReceiptThatCouldHideARestart(t *testing.T) {
	const epson, on, off = "EPSON TM-T20", "00000001", "10000010"
	long := escpos.Reset + strings.Repeat("t", 1000) + strings.Repeat(eventMark, 2000) + strings.Repeat("t", 1000) + escpos.Cut
	for name, c := range map[string]struct {
		model, switch1, data     string
		restarts, noise, runsOut bool
		stall, sleep             time.Duration
		confirmed, warns         bool
	}{
		"restart":                     {model: epson, switch1: off, data: long, restarts: true},
		"restart with noise":          {model: epson, switch1: off, data: long, restarts: true, noise: true},
		"restart of an old model":     {model: epson, data: long, restarts: true},
		"restart of another make":     {model: "CITIZEN CT-S310", switch1: on, data: long, restarts: true},
		"stall that a buffer hides":   {model: epson, switch1: off, data: escpos.Reset + strings.Repeat("t", 900) + stallMark + "t" + escpos.Cut, stall: time.Second},
		"short receipt":               {model: epson, switch1: off, data: TeaReceipt, confirmed: true},
		"new roll":                    {model: epson, switch1: off, data: ImageReceipt, runsOut: true},
		"notice":                      {model: epson, switch1: on, data: long, confirmed: true},
		"notice and a slow printer":   {model: epson, switch1: on, data: stallMark + long, stall: 4 * time.Second, confirmed: true},
		"notice and a new roll":       {model: epson, switch1: on, data: ImageReceipt, runsOut: true, confirmed: true},
		"notice and a short sleep":    {model: epson, switch1: on, data: long, sleep: 2 * time.Second},
		"notice and a sleeping agent": {model: epson, switch1: on, data: long, sleep: time.Minute, warns: true},
	} {
		p := &FakeReceiptPrinter{Model: c.model, Switch1: c.switch1, RunsOut: c.runsOut}
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			sleep := c.sleep
			d.Printer.Port = &transport.Port{Line: transport.SerialLine{Baud: 9600}}
			d.Dialer = func(ctx context.Context) (stream.Conn, error) {
				conn, err := p.Dial(ctx)
				return &StallingPort{Pause: c.stall, After: stallMark[0], Conn: steadyLine{conn, func(part []byte) bool {
					if sleep > 0 && part[0] == eventMark[0] {
						time.Sleep(sleep)
						sleep = 0
					}
					off := c.restarts && part[0] == eventMark[0]
					if off && c.noise {
						p.Answers <- "\x00"
					}
					return off
				}}}, err
			}
			if _, err := d.Open(t.Context(), device.Opening{}); err != nil {
				t.Fatal(err)
			}
			w, _ := Receipts(t, d, 1, c.data)
			d.Printer.Conn().AtPort = true
			if err := d.Conversation.Check(t.Context()); err != nil { // again, now that it is at a port
				t.Fatal(err)
			}
			if c.runsOut {
				time.AfterFunc(time.Minute, func() {
					p.Set(func() { p.Status = escpos.Status{}; p.Answers <- "\x10\x00\x00\x00" })
				})
			}
			if next := w.Next; c.sleep > 0 {
				w.Next = func(ctx context.Context) (device.Piece, error) {
					d.Freeze()
					return next(ctx)
				}
			}
			sent, err := d.Send(t.Context(), w)
			if err != nil || sent.Out != 1 || sent.NoPaper == c.confirmed || (sent.Risk != risk.None) != c.warns {
				t.Errorf("%s: got %+v, %v", name, sent, err)
			}
			if synctest.Wait(); strings.Contains(p.Got, escpos.AskFirstSwitch) != (c.model == epson) {
				t.Errorf("%s: only an Epson should be asked for its memory switch", name)
			}
		})
	}
}

func TestNoticeBeforeAJobIsHarmless(t *testing.T) {
	p := &FakeReceiptPrinter{}
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		w, _ := Receipts(t, d, 1, TeaReceipt)
		p.Answers <- "\x3b\x31\x00"
		if err := d.Conversation.Check(t.Context()); err != nil {
			t.Fatal(err)
		}
		if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 1 || sent.NoPaper {
			t.Errorf("got %+v, %v", sent, err)
		}
	})
}
