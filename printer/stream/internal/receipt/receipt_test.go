package receipt_test

import (
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/codec/escpos"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream/internal/receipt"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/status"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

func TestEachReceiptHasItsOwnID(t *testing.T) {
	p := new(FakeReceiptPrinter)
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		if state, err := d.Open(t.Context(), device.Opening{}); err != nil || !state.Confirms || state.Class != queue.Blind {
			t.Fatalf("%+v, %v", state, err)
		}
		begun := time.Now()
		w, reasons := Receipts(t, d, 3, TeaReceipt)
		WantOut(t, d, w)
		p.WantPaper(t, "tea|tea|tea|")
		if len(slices.Compact(p.Ids)) != 4 || len(*reasons) > 0 || time.Since(begun) > 0 { // one before the job
			t.Errorf("IDs %q, reasons %q, after %v", p.Ids, *reasons, time.Since(begun))
		}
	})
}

func TestStoppedPrinterGetsNothing(t *testing.T) {
	for _, query := range []string{"status=escpos", "status=escpos&confirm=off", "status=tspl"} {
		for reason, status := range map[string]escpos.Status{"media-empty": {NoPaper: true}, "cover-open": {CoverOpen: true}} {
			p := &FakeReceiptPrinter{Status: status}
			WithReceiptPrinter(t, p, query, func(t *testing.T, d *Device) {
				_, opening := d.Open(t.Context(), device.Opening{Printable: true})
				_, readying := d.Ready(t.Context(), ReceiptJob(1))
				for _, err := range []error{opening, readying} {
					if trouble := new(device.Trouble); !errors.As(err, &trouble) || trouble.Reason != reason {
						t.Errorf("%s: %v, want %s", query, err, reason)
					}
				}
				p.Set(func() { p.Status = escpos.Status{} })
				w, reasons := Receipts(t, d, 1, TeaReceipt)
				p.Set(func() { p.Status = status })
				stop := make(chan struct{})
				time.AfterFunc(time.Minute, func() { close(stop) })
				w.Stop = stop
				if sent, err := d.Send(t.Context(), w); err != nil || sent != (device.Sent{}) || !slices.Equal(*reasons, []string{reason, ""}) {
					t.Errorf("%s: %+v, %v, after %q", query, sent, err, *reasons)
				}
				p.Set(func() { p.Status = escpos.Status{} })
				p.WantPaper(t, "")
			})
		}
	}
}

func TestLowPaperIsAWarning(t *testing.T) {
	for _, query := range []string{"status=escpos", "status=tspl"} {
		WithReceiptPrinter(t, &FakeReceiptPrinter{Status: escpos.Status{PaperLow: true}}, query, func(t *testing.T, d *Device) {
			w, reasons := Receipts(t, d, 2, TeaReceipt)
			if WantOut(t, d, w); !slices.Equal(*reasons, []string{"media-low-warning"}) {
				t.Errorf("%s: %q", query, *reasons)
			}
		})
	}
}

// The answers to the document's own questions, early or late, neither complete it nor hide the reason.
func TestPaperEndsInTheMiddleOfAReceipt(t *testing.T) {
	const asks = escpos.Reset + "\x10\x04\x01\x10\x04\x01\x1dIC\x1dr\x01\x1d(H\x06\x00000001"
	for _, small := range []bool{false, true} {
		p := &FakeReceiptPrinter{RunsOut: true, Small: small}
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			w, reasons := Receipts(t, d, 1, asks+ImageReceipt[len(escpos.Reset):])
			time.AfterFunc(time.Minute, func() { p.Set(func() { p.Answers <- "7\"0002\x00\x00" }) })
			p.RefillAfter(3 * time.Minute)
			begun := time.Now()
			if WantOut(t, d, w); time.Since(begun) < 3*time.Minute || !slices.Equal(*reasons, []string{"media-empty", ""}) {
				t.Errorf("small buffer %v: out after %v and %q", small, time.Since(begun), *reasons)
			}
			p.WantPaper(t, "#|")
		})
	}
}

func TestCancelInTheMiddleOfAReceipt(t *testing.T) {
	WithReceiptPrinter(t, &FakeReceiptPrinter{RunsOut: true}, "status=escpos", func(t *testing.T, d *Device) {
		w, _ := Receipts(t, d, 2, ImageReceipt)
		stop := make(chan struct{})
		time.AfterFunc(time.Minute, func() { close(stop) })
		w.Stop = stop
		if sent, err := d.Send(t.Context(), w); err != nil || sent.Out != 0 || !sent.Unclear {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}

// After an unknown command, an image that is cut short is not filled up.
func TestMissingConfirmationIsADoubt(t *testing.T) {
	for text, lost := range map[string]bool{TeaReceipt: true, "\x1b\x00" + ImageStart + "\xff": false} {
		p := new(FakeReceiptPrinter)
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			w, _ := Receipts(t, d, 2, text)
			p.Set(func() { p.Old = lost })
			begun := time.Now()
			sent, err := d.Send(t.Context(), w)
			if !errors.Is(err, device.ErrUnclear) || !strings.Contains(err.Error(), "confirm=off") || sent.Out != 0 || !sent.Unclear ||
				time.Since(begun) > time.Minute {
				t.Errorf("%+v, %v, after %v", sent, err, time.Since(begun))
			}
			p.Set(func() { p.Old = false })
			w, _ = Receipts(t, d, 1, TeaReceipt)
			WantOut(t, d, w)
			p.WantPaper(t, map[bool]string{true: "tea|tea|", false: "\x1b#|tea|"}[lost])
		})
	}
}

func TestOldModelIsFoundOutBeforeTheFirstReceipt(t *testing.T) {
	p := &FakeReceiptPrinter{Old: true}
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		for range 5 {
			if _, err := d.Ready(t.Context(), ReceiptJob(1)); !errors.Is(err, device.ErrUnreachable) || !strings.Contains(err.Error(), "add confirm=off to its device, and remove any count=on") {
				t.Fatal(err)
			}
		}
		if p.WantPaper(t, ""); len(p.Ids) != 2 {
			t.Errorf("it was asked %d times, and may print that", len(p.Ids))
		}
		p.Set(func() { p.Old = false })
		time.Sleep(receipt.RetestTime)
		w, _ := Receipts(t, d, 1, TeaReceipt)
		WantOut(t, d, w)
	})
}

func TestTornImageDoesNotSwallowTheNextReceipt(t *testing.T) {
	for _, c := range []struct {
		query   string
		deaf    bool
		missing int
	}{
		{"status=escpos", false, len(escpos.AskStatus+escpos.Select) + 1}, // it ends inside the question
		{"status=escpos", false, ImageSize},
		{"status=escpos", true, ImageSize},
		{"status=escpos&confirm=off", true, ImageSize},
	} {
		p := &FakeReceiptPrinter{Deaf: c.deaf, Image: c.missing}
		WithReceiptPrinter(t, p, c.query, func(t *testing.T, d *Device) {
			w, _ := Receipts(t, d, 1, TeaReceipt)
			WantOut(t, d, w)
		})
		if !strings.HasSuffix(p.Paper, "|tea|") || strings.Count(p.Paper, "|") != 2 {
			t.Errorf("%+v: the paper has %q", c, p.Paper)
		}
	}
}

func TestPollAsksForTheState(t *testing.T) {
	for _, language := range []string{"escpos", "tspl"} {
		for want, p := range map[string]*FakeReceiptPrinter{
			"": {}, "media-empty": {Status: escpos.Status{NoPaper: true}}, "media-low-warning": {Status: escpos.Status{PaperLow: true}},
			send.TimedOut: {Deaf: true, Image: ImageSize},
		} {
			WithReceiptPrinter(t, p, "status="+language, func(t *testing.T, d *Device) {
				conn, _ := p.Dial(t.Context())
				var found queue.Condition
				if err := status.Poll(t.Context(), d.Printer, conn.(net.Conn), &found, func(dialect.State) error { return nil }); err != nil || found.Source != language || strings.Join(found.Reasons, " ") != want {
					t.Errorf("%s: %+v, %v, want %q", language, &found, err, want)
				}
				p.WantPaper(t, "")
			})
		}
	}
}

// The receipt may still be in the printer's memory, so whoever counted now would have it printed twice.
func TestReceiptInFlightWaitsForPaper(t *testing.T) {
	p := &FakeReceiptPrinter{Status: escpos.Status{NoPaper: true}}
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		_, err := d.Open(t.Context(), device.Opening{InFlight: true})
		if trouble := new(device.Trouble); !errors.As(err, &trouble) || trouble.Reason != "media-empty" {
			t.Errorf("without paper: %v", err)
		}
		p.Set(func() { p.Status = escpos.Status{} })
		if _, err := d.Open(t.Context(), device.Opening{InFlight: true}); err != nil {
			t.Errorf("with paper: %v", err)
		}
	})
}

// A serial or USB port stays open while the printer restarts.
func TestPowerOnNotice(t *testing.T) {
	p := new(FakeReceiptPrinter)
	notice := func() { p.Set(func() { p.Answers <- "\x3b\x31\x00" }) }
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		w, _ := Receipts(t, d, 1, TeaReceipt)
		notice()
		WantOut(t, d, w)

		w, _ = Receipts(t, d, 1, ImageReceipt)
		p.Set(func() { p.Small, p.RunsOut = true, true }) // so that the receipt takes a while
		time.AfterFunc(time.Second, notice)
		p.RefillAfter(2 * time.Second)
		if sent, err := d.Send(t.Context(), w); !errors.As(err, new(device.Lost)) || sent.Out != 0 || !sent.Unclear {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}

func TestLongReceiptGetsItsTime(t *testing.T) {
	p := new(FakeReceiptPrinter)
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		w, _ := Receipts(t, d, 1, strings.Repeat("tea\n", 200)+escpos.Cut)
		w.Job.Format = document.ESCPOS
		p.Set(func() { p.Old = true }) // it never confirms
		begun := time.Now()
		if _, err := d.Send(t.Context(), w); err == nil || time.Since(begun) < 100*time.Second {
			t.Errorf("after %v: %v", time.Since(begun), err)
		}
	})
}

// Whoever counts at an empty printer misses what it still has.
func TestHoldWaitsForTheRefill(t *testing.T) {
	for _, holding := range []bool{true, false} {
		p := &FakeReceiptPrinter{RunsOut: true}
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			w, _ := Receipts(t, d, 1, ImageReceipt)
			stop := make(chan struct{})
			w.Stop, w.Holding = stop, func() bool { return holding }
			time.AfterFunc(5*time.Second, func() { close(stop) })
			p.RefillAfter(time.Minute)
			if sent, err := d.Send(t.Context(), w); err != nil || sent.Unclear == holding || (sent.Out == 1) != holding {
				t.Errorf("holding %v: %+v, %v", holding, sent, err)
			}
		})
	}
}

func TestDrawerOpensWithoutPaper(t *testing.T) {
	const pulse = "\x10\x14\x01\x00\x05"
	p := &FakeReceiptPrinter{Status: escpos.Status{NoPaper: true}}
	WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
		job := ReceiptJob(1)
		for _, data := range []string{"", pulse + "\n", "tea" + pulse, pulse} {
			job.Short = []byte(data)
			if _, err := d.Ready(t.Context(), job); (err == nil) != (data == pulse) {
				t.Fatalf("%q: %v", data, err)
			}
		}
		sent, err := d.Send(t.Context(), Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(pulse), nil }))
		if synctest.Wait(); err != nil || sent.Out != 1 || !sent.NoPaper || !strings.HasSuffix(p.Got, escpos.AskStatus+pulse) {
			t.Errorf("%+v, %v, sent %q", sent, err, p.Got)
		}
	})
}

func TestUnconfirmedReceiptWaitsForThePaper(t *testing.T) {
	p := &FakeReceiptPrinter{RunsOut: true}
	WithReceiptPrinter(t, p, "status=escpos&confirm=off", func(t *testing.T, d *Device) {
		if _, err := d.Open(t.Context(), device.Opening{}); err != nil {
			t.Fatal(err)
		}
		w, reasons := Receipts(t, d, 1, ImageReceipt)
		p.RefillAfter(5 * time.Minute)
		WantOut(t, d, w)
		if p.WantPaper(t, "#|"); !slices.Contains(*reasons, "media-empty") {
			t.Errorf("reasons %q", *reasons)
		}

		w, _ = Receipts(t, d, 1, TeaReceipt)
		p.Set(func() { p.Mute = true })
		WantOut(t, d, w)
		begun := time.Now()
		for range 5 {
			w, _ = Receipts(t, d, 1, TeaReceipt)
			WantOut(t, d, w)
		}
		if took := time.Since(begun); took >= 2*d.Printer.Probe {
			t.Errorf("a printer without GS r took %v", took)
		}
	})
}

func TestPowerOnNoticeEndsTheDocument(t *testing.T) {
	for _, query := range []string{"status=escpos", "status=escpos&confirm=off"} {
		p := new(FakeReceiptPrinter)
		WithReceiptPrinter(t, p, query, func(t *testing.T, d *Device) {
			w, _ := Receipts(t, d, 1, strings.Repeat(ImageReceipt, 10))
			p.Set(func() { p.Small, p.RunsOut = true, true })
			time.AfterFunc(time.Second, func() { p.Set(func() { p.Answers <- "\x3b\x31\x00" }) })
			p.RefillAfter(2 * time.Second)
			c := d.Printer.Conn()
			if sent, _ := d.Send(t.Context(), w); !sent.Unclear || c.Written() > 2*ImageSize {
				t.Errorf("%s: %d bytes were written: %+v", query, c.Written(), sent)
			}
			time.Sleep(2 * time.Second) // for the refill
		})
	}
}
