//go:build linux

package transport_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

func formFeed(int) (device.Piece, error) { return Piece("a\f"), nil }

func newFile(t *testing.T, path string) *Device {
	t.Helper()
	d, err := NewPort(path, nil, reach.Unlimited())
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestPlainFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "out")
	if err := os.WriteFile(path, []byte("before\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	d := newFile(t, path)
	state, err := d.Open(t.Context(), device.Opening{})
	if err != nil || state.Class != queue.Blind || state.Window != 1 || !state.Mark.Closed {
		t.Fatalf("%+v, %v", state, err)
	}
	job := TextJob(3)
	if _, err := d.Ready(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	for n := range 3 {
		sent, err := d.Send(t.Context(), Window(job, n, n+1, formFeed))
		if err != nil || sent != (device.Sent{Whole: n + 1, Out: n + 1}) {
			t.Fatalf("%+v, %v", sent, err)
		}
	}
	if text, err := os.ReadFile(path); err != nil || string(text) != "before\na\fa\fa\f" {
		t.Errorf("%q, %v", text, err)
	}
	if d.Printer.Conn() != nil {
		t.Error("the file stays open after the job")
	}
}

func TestFileCannotBeOpened(t *testing.T) {
	dir := t.TempDir()
	fifo := filepath.Join(dir, "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	for path, hint := range map[string]string{
		dir: "is a directory", filepath.Join(dir, "none", "out"): "no such file", fifo: "no process reads",
	} {
		_, err := newFile(t, path).Open(t.Context(), device.Opening{})
		if !errors.Is(err, device.ErrUnreachable) || !strings.Contains(err.Error(), hint) {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// Send waits while the reader of a FIFO takes nothing, and reports that. If the reader closes the FIFO, the unit is in
// doubt.
func TestFIFO(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	reader, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	d := newFile(t, path)
	job := TextJob(1)
	if _, err := d.Open(t.Context(), device.Opening{}); err != nil {
		t.Fatal(err)
	}
	if _, err := d.Ready(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	big := strings.Repeat("x", 1<<20)
	w := Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(big), nil })
	read, reason := make(chan int64, 1), ""
	w.Waits = func(r, _ string) {
		if r != "" {
			reason = r
			go func() {
				n, _ := io.CopyN(io.Discard, reader, 300_000)
				reader.Close()
				read <- n
			}()
		}
	}
	sent, err := d.Send(t.Context(), w)
	if !errors.Is(err, device.ErrUnclear) || !errors.Is(err, syscall.EPIPE) || !sent.Unclear || sent.Out != 0 || reason != send.TimedOut {
		t.Fatalf("%+v, %v, waited for %q", sent, err, reason)
	}
	if n := <-read; n != 300_000 {
		t.Errorf("%d bytes were read", n)
	}
}
