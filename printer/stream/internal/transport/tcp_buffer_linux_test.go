package transport_test

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"printq/printer/device"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
)

// The printer reads nothing until the sender has to wait, or has written it all. Then the job is canceled.
func TestSendBufferDoesNotHoldALongDocument(t *testing.T) {
	t.Parallel()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	canceled, cancel := context.WithCancel(t.Context())
	defer cancel()
	received := make(chan int64, 1)
	go func() {
		defer close(received)
		if c, err := ln.Accept(); err == nil {
			defer c.Close()
			<-canceled.Done()
			n, _ := io.Copy(io.Discard, c) // it ends with a reset
			received <- n
		}
	}()
	d := NewDevice("printer", func(context.Context) (stream.Conn, error) { return net.Dial("tcp", ln.Addr().String()) }, stream.Options{PJL: stream.Off})
	text := strings.Repeat("a line\n", send.MaxWholeUnit)
	w := Window(TextJob(1), 0, 1, func(int) (device.Piece, error) { return Piece(text), nil })
	w.Stop, w.Waits = canceled.Done(), func(string, string) { cancel() }
	if _, err := d.Ready(t.Context(), w.Job); err != nil {
		t.Fatal(err)
	}
	sent, err := d.Send(t.Context(), w)
	cancel()
	d.Release()
	if n := <-received; err != nil || !sent.Unclear || n > int64(len(text))/2 {
		t.Errorf("the printer got %d of %d bytes: %+v, %v", n, len(text), sent, err)
	}
}
