package agent

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
)

// A oneConn is a listener that accepts one connection.
type oneConn struct {
	net.Listener
	conns chan net.Conn
}

func (l oneConn) Accept() (net.Conn, error) {
	if c, ok := <-l.conns; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l oneConn) Close() error { return nil }

// Whoever does not know the secret cannot keep a connection by a request that never ends.
func TestStrangerIsCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := NewServer("", Options{Dir: t.TempDir(), Printer: new(fakePrinter), Secret: "s"})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		stranger, accepted := net.Pipe()
		defer stranger.Close()
		l := oneConn{conns: make(chan net.Conn, 1)}
		l.conns <- accepted
		close(l.conns)
		go http.Serve(l, s)
		if _, err := io.WriteString(stranger, "POST /v1/open HTTP/1.1\r\nHost: head\r\nContent-Length: 2\r\n\r\n{"); err != nil {
			t.Fatal(err)
		}
		answer, err := io.ReadAll(stranger)
		if err != nil || !strings.HasPrefix(string(answer), "HTTP/1.1 401") {
			t.Errorf("%q, %v", answer, err)
		}
	})
}
