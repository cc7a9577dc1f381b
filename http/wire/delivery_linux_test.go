package wire

import (
	"context"
	"io"
	"net"
	"testing"
)

func TestDeliver(t *testing.T) {
	const tooMuch = 1 << 20 // more than the host of a client takes that does not read
	type step func(client *net.TCPConn)
	reset := func(c *net.TCPConn) { _ = c.SetLinger(0); c.Close() }
	read := func(c *net.TCPConn) { _, _ = io.CopyN(io.Discard, c, tooMuch) }
	for name, c := range map[string]struct {
		before, after, overdue step // the write, and when the answer is overdue
		size                   int
		seen                   bool
	}{
		"stays open":              {size: 1, seen: true},
		"resets after the answer": {size: tooMuch, after: reset, seen: true},
		"closed its sending side": {size: 1, before: func(c *net.TCPConn) { _ = c.CloseWrite() }, seen: true},
		"arrives late":            {size: tooMuch, overdue: read, seen: true},
		"closed before":           {size: 1, before: func(c *net.TCPConn) { c.Close() }},
		"reset before":            {size: 1, before: reset},
		"gives up":                {size: tooMuch, overdue: reset},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
			must(err)
			defer l.Close()
			client, err := net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
			must(err)
			defer client.Close()
			server, err := l.AcceptTCP()
			must(err)
			defer server.Close()
			run := func(s step) {
				if s != nil {
					s(client)
				}
			}
			if run(c.before); c.before != nil {
				_, _ = server.Read(make([]byte, 1)) // until the end has arrived
			}
			seen, _ := Deliver(context.Background(), func() Hangup { return HangupOf(server) }, func() error {
				_, err := server.Write(make([]byte, c.size))
				run(c.after)
				return err
			}, func() { run(c.overdue) })
			if seen != c.seen {
				t.Errorf("seen is %t", seen)
			}
		})
	}
}
