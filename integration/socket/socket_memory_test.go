package socket

import (
	"context"
	"io"
	"net"
	"runtime"
	"sync"
	"testing"

	"printq/integration/testsize"
	"printq/printer"
	"printq/printer/device"
	formats "printq/printer/document"
)

// 200 MB go through in little memory. The other side keeps nothing: the emulator would keep its paper.
func TestSocketFlatMemory(t *testing.T) {
	testsize.SkipQuick(t, "sends a large document")
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var sink sync.WaitGroup
	taken := int64(0)
	sink.Go(func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			n, _ := io.Copy(io.Discard, conn)
			taken += n
			conn.Close()
		}
	})
	d, err := printer.Open("socket://" + ln.Addr().String() + "?speaks=pdf&pjl=off")
	if err != nil {
		t.Fatal(err)
	}
	const size = 200 << 20
	job := device.Job{Cluster: "c", ID: 1, Attempt: 1, Format: formats.PDF, Units: 1, Copies: 1}
	stream := d.(device.Stream)
	if _, err := stream.Open(t.Context(), device.Opening{}); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Ready(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	peak := uint64(0)
	sent, err := stream.Send(t.Context(), device.Window{Job: job, To: 1, Next: func(context.Context) (device.Piece, error) {
		return device.Piece{Size: size, Body: io.LimitReader(&endless{peak: &peak}, size)}, nil
	}})
	ln.Close()
	sink.Wait()
	if err != nil || sent.Out != 1 || taken != size {
		t.Fatalf("%+v, %v, %d bytes arrived", sent, err, taken)
	}
	t.Logf("heap at most %d MiB", peak>>20)
	if peak == 0 || peak > 32<<20 {
		t.Errorf("%d MiB of heap", peak>>20)
	}
}

// endless is a document that looks at the heap as it is read.
type endless struct {
	peak *uint64
	n    int
}

func (e *endless) Read(p []byte) (int, error) {
	if e.n++; e.n%500 == 0 {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		*e.peak = max(*e.peak, m.HeapInuse)
	}
	return len(p), nil
}
