package send_test

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"printq/printer/device"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
)

// Nothing tells a printer without PJL where a PDF ends but the end of the connection.
func TestSingleUnits(t *testing.T) {
	for format, want := range map[string]bool{"application/pdf": true, "text/plain": false} {
		p := &FakePrinter{Status: Ready}
		job := TextJob(2)
		job.Format = format
		WithPrinter(t, p, stream.Options{PJL: stream.Off, Speaks: []string{"pdf"}}, job, func(t *testing.T, d *Device) {
			r, err := d.Ready(t.Context(), job)
			if err != nil || r.Single != want {
				t.Errorf("%s: %+v, %v", format, r, err)
			}
			if sent, err := d.Send(t.Context(), Window(job, 0, 1, Page)); err != nil || sent.Out != 1 || (d.Printer.Conn() == nil) != want {
				t.Errorf("%s: %+v, %v, connected: %t", format, sent, err, d.Printer.Conn() != nil)
			}
		})
	}
}

func TestDocumentErrors(t *testing.T) {
	broken := errors.New("document lost")
	for name, c := range map[string]struct {
		unit    func(n int) (device.Piece, error)
		out     int
		unclear bool
	}{
		"before the first unit": {func(int) (device.Piece, error) { return device.Piece{}, broken }, 0, false},
		"before a later unit": {func(n int) (device.Piece, error) {
			if n == 3 {
				return device.Piece{}, broken
			}
			return Page(n)
		}, 2, false},
		"in the first unit": {func(int) (device.Piece, error) {
			return device.Piece{Size: 9, Body: io.MultiReader(strings.NewReader("aaaa\n"), iotest.ErrReader(broken))}, nil
		}, 0, false},
		"in a later unit": {func(n int) (device.Piece, error) {
			if n == 2 {
				return device.Piece{Size: 9, Body: iotest.ErrReader(broken)}, nil
			}
			return Page(n)
		}, 1, false},
		"in a large unit": {func(int) (device.Piece, error) {
			text := strings.Repeat("a\n", send.MaxWholeUnit)
			return device.Piece{Size: int64(len(text)) + 9, Body: io.MultiReader(strings.NewReader(text), iotest.ErrReader(broken))}, nil
		}, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			WithPrinter(t, &FakePrinter{Status: Ready, Pages: true}, stream.Options{}, TextJob(4), func(t *testing.T, d *Device) {
				sent, err := d.Send(t.Context(), Window(TextJob(4), 0, 4, c.unit))
				if !errors.Is(err, broken) || errors.Is(err, device.ErrUnclear) != c.unclear || errors.Is(err, device.ErrUnreachable) {
					t.Error(err)
				}
				if sent.Out != c.out || sent.Unclear != c.unclear {
					t.Errorf("%+v", sent)
				}
			})
		})
	}
}

func TestStop(t *testing.T) {
	t.Run("pages", func(t *testing.T) {
		WithPrinter(t, &FakePrinter{Status: Ready, Pages: true}, stream.Options{}, TextJob(8), func(t *testing.T, d *Device) {
			stop := make(chan struct{})
			w := Window(TextJob(8), 0, 8, func(n int) (device.Piece, error) {
				if n == 3 {
					close(stop)
				}
				return Page(n)
			})
			w.Stop = stop
			if sent, err := d.Send(t.Context(), w); err != nil || sent != (device.Sent{Whole: 3, Out: 3}) {
				t.Errorf("%+v, %v", sent, err)
			}
		})
	})
	t.Run("document", func(t *testing.T) {
		job := device.Job{Cluster: "c", ID: 1, Attempt: 1, Format: "application/pdf", Units: 1, Copies: 1}
		WithPrinter(t, &FakePrinter{Status: Ready}, stream.Options{Speaks: []string{"pdf"}}, job, func(t *testing.T, d *Device) {
			stop := make(chan struct{})
			text := strings.Repeat("x\n", send.MaxWholeUnit)
			w := Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(text), nil })
			w.Stop = stop
			close(stop)
			if sent, err := d.Send(t.Context(), w); err != nil || sent != (device.Sent{}) {
				t.Errorf("before the first byte: %+v, %v", sent, err)
			}
			if _, err := d.Ready(t.Context(), job); err != nil {
				t.Fatal(err)
			}
			stop = make(chan struct{})
			w = Window(job, 0, 1, func(int) (device.Piece, error) {
				return device.Piece{Size: int64(len(text)), Body: io.MultiReader(
					strings.NewReader(text[:send.ChunkSize]), call(func() { close(stop) }), strings.NewReader(text[send.ChunkSize:]))}, nil
			})
			w.Stop = stop
			if sent, err := d.Send(t.Context(), w); err != nil || !sent.Unclear || sent.Out != 0 {
				t.Errorf("%+v, %v", sent, err)
			}
		})
	})
}

// call is an empty reader that calls a function.
type call func()

func (c call) Read([]byte) (int, error) {
	c()
	return 0, io.EOF
}
