package ipp

import (
	"context"
	"io"
	"net"
	nethttp "net/http"
	"net/http/httptest"
	"testing"
	"time"

	"printq/http/wire"
)

// A member reads a request late, and the client's close arrives right after that.
func TestCloseAfterLateRead(t *testing.T) {
	for rest, want := range map[string]wire.Departure{"": wire.GaveUp, "queued data": wire.Unclear} {
		t.Run(rest, func(t *testing.T) {
			t.Parallel()
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			l, err := net.Listen("tcp", "127.0.0.1:0")
			must(err)
			defer l.Close()
			client, err := net.Dial("tcp", l.Addr().String())
			must(err)
			defer client.Close()
			server, err := l.Accept()
			must(err)
			defer server.Close()
			_, err = io.WriteString(client, "label")
			must(err)
			time.Sleep(700 * time.Millisecond) // the kernel measures this

			ctx, leave := context.WithCancel(wire.WithConn(t.Context(), &wire.Conn{Conn: server}))
			defer leave()
			s := newSender(httptest.NewRequestWithContext(ctx, nethttp.MethodPost, "/", server))
			s.state, s.watched = s.conn.Hangup, true
			began := time.Now()
			_, err = io.WriteString(client, rest)
			must(err)
			must(client.Close())
			_, err = io.ReadAll(s)
			must(err)
			leave()
			got := s.departure()
			slow := time.Since(began) > wire.PromptClose/2 // a busy machine may cancel the job
			if got == wire.NeverWaited || got != want && !slow {
				t.Errorf("departure %d, want %d", got, want)
			}
		})
	}
}
