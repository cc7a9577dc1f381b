package receipt_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/codec/escpos"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
)

const soup, toDisplay = "\x1b@1 x soup\n" + escpos.Cut, "\x1b=\x02\fTOTAL 4.50"

func TestReceiptIsOutWhateverEndsIt(t *testing.T) {
	for name, end := range map[string]string{
		"cut": "", "reset": escpos.Reset, "drawer": "\x1bp\x00\x19\xfa", "style": "\x1bE\x00", "unknown command": "\x1b\x07",
		"empty feed": escpos.Flush, "display": toDisplay, "display and back": toDisplay + "\n\x1b=\x01",
	} {
		model := emulator.EpsonTMT88V
		model.Thermal.SkipsEmptyFeed = name != "unknown command"
		for _, query := range []string{"status=escpos", "status=escpos&confirm=off"} {
			WithEmulator(t, model, query, func(x *LabelRig) {
				if _, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil {
					x.T.Fatal(err)
				}
				for n := 1; n <= 2; n++ {
					x.LoadRoll(2 - n) // the second receipt finds no paper
					began, refill := time.Now(), time.AfterFunc(10*time.Second, x.PaperIn)
					sent, err := x.Print(document.ESCPOS, soup+end)
					refill.Stop()
					if out, took := len(x.Pages()), time.Since(began); err != nil || sent.Out != 1 || sent.NoPaper || out != n || took > 15*time.Second {
						t.Errorf("%s, %s: %+v, %v, with %d of %d receipts after %v", name, query, sent, err, out, n, took)
						return
					}
				}
			})
		}
	}
}

func TestQueryFollowsLastPrintCommand(t *testing.T) {
	const drawer = "\x1bp\x00\n\n"
	const image = "\x1dv0\x00\x01\x00\x05\x00\n" + escpos.Cut // its pixels look like commands
	for name, c := range map[string]struct{ printed, tail string }{
		"cut":   {"a\n" + escpos.Cut, drawer + escpos.Reset},
		"image": {image, drawer},
		"large": {strings.Repeat("\x00", send.MaxWholeUnit-3) + "a\n", drawer}, // the tail spans two chunks
	} {
		WithEmulator(t, emulator.EpsonTMT88V, "status=escpos", func(x *LabelRig) {
			var wire strings.Builder
			dial := x.Device.Dialer
			x.Device.Dialer = func(ctx context.Context) (stream.Conn, error) {
				conn, err := dial(ctx)
				return copyingConn{conn, &wire}, err
			}
			if _, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil {
				x.T.Fatal(err)
			}
			sent, err := x.Print(document.ESCPOS, c.printed+c.tail)
			_, rest, _ := strings.Cut(wire.String(), c.printed+escpos.AskProcessed(""))
			rest = strings.ReplaceAll(rest[min(4, len(rest)):], escpos.AskStatus, "")
			if err != nil || sent.Out != 1 || rest != c.tail+escpos.Select+escpos.AutomaticOff {
				x.T.Errorf("%s: %+v, %v, with %q after the query", name, sent, err, rest)
			}
		})
	}
}

// A copyingConn records what is written to it.
type copyingConn struct {
	stream.Conn
	wire *strings.Builder
}

func (c copyingConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.wire.Write(p[:n])
	return n, err
}

// Another program, or a leader that died, may have left the customer display selected.
func TestDeselectedPrinterPrints(t *testing.T) {
	for _, query := range []string{"status=escpos", "status=escpos&confirm=off"} {
		WithEmulator(t, emulator.EpsonTMT88V, query, func(x *LabelRig) {
			deselect := func() {
				conn, _ := x.Device.Dialer(x.T.Context())
				io.WriteString(conn, toDisplay)
				conn.Close()
				time.Sleep(time.Second)
			}
			deselect()
			if _, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil {
				x.T.Fatal(err)
			}
			deselect()
			_, err := x.Print(document.ESCPOS, soup)
			if pages := x.Pages(); err != nil || len(pages) != 1 || strings.Contains(string(pages[0].Data), "TOTAL") {
				x.T.Errorf("%s: %v, %+v", query, err, pages)
			}
		})
	}
}

// An image that ends inside the first queries goes unnoticed by them. The log knows of the torn receipt, so it is still cut off.
func TestImageEndsBeforeTheQuestion(t *testing.T) {
	for missing := range len(escpos.AskStatus + SelectAndAsk) {
		p := &FakeReceiptPrinter{Image: missing + 1}
		WithReceiptPrinter(t, p, "status=escpos", func(t *testing.T, d *Device) {
			w, _ := Receipts(t, d, 1, TeaReceipt)
			w.Job.Format, w.Job.Torn = document.ESCPOS, true
			WantOut(t, d, w)
		})
		if !strings.HasSuffix(p.Paper, "|tea|") || strings.Count(p.Paper, "|") != 2 {
			t.Errorf("%d bytes were missing, and the paper has %q", missing+1, p.Paper)
		}
	}
}

// The printer confirms the paper, but the drawer pulse after the query never arrives.
func TestReceiptLosesItsTail(t *testing.T) {
	const drawer = "\x1bp\x00\x19\xfa"
	WithEmulator(t, emulator.EpsonTMT88V, "status=escpos", func(x *LabelRig) {
		dial := x.Device.Dialer
		x.Device.Dialer = func(ctx context.Context) (stream.Conn, error) {
			conn, err := dial(ctx)
			return &breakingConn{Conn: conn, at: []byte(drawer)}, err
		}
		if _, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil {
			x.T.Fatal(err)
		}
		sent, err := x.Print(document.ESCPOS, soup+drawer)
		if !errors.Is(err, device.ErrUnclear) || sent.Out != 0 || !sent.Unclear || len(x.Pages()) != 1 {
			x.T.Errorf("%+v, %v, with %d receipts", sent, err, len(x.Pages()))
		}
	})
}

// A breakingConn delivers nothing from a byte sequence on. It passes answers for ten more seconds, and then closes.
type breakingConn struct {
	stream.Conn
	at   []byte
	lost int
}

func (c *breakingConn) Write(p []byte) (int, error) {
	if c.lost > 0 {
		c.lost += len(p)
		return len(p), nil
	}
	before, _, found := bytes.Cut(p, c.at)
	n, err := c.Conn.Write(before)
	if !found || err != nil {
		return n, err
	}
	c.lost = len(p) - n
	time.AfterFunc(10*time.Second, func() { c.Close() })
	return len(p), nil
}

func (c *breakingConn) Unacknowledged() (int, error) { return c.lost, nil }
