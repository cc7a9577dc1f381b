package wire

import (
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
)

func TestStrayProxyHeaderIsLoggedOnce(t *testing.T) {
	for sent, want := range map[string]int{
		"PROXY TCP4 10.1.0.7 10.0.0.5 40000 631\r\nGET / HTTP/1.1\r\n": 1, "\r\n\r\n\x00\r\nQUIT\n\x20\x00\x00\x00": 1, "POST / HTTP/1.1\r\n": 0,
	} {
		inner, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer inner.Close()
		var logged strings.Builder
		l := &Listener{Listener: inner, Limiter: NewLimiter(0), TLS: new(tls.Config), Logger: slog.New(slog.NewTextHandler(&logged, nil))}
		for range 3 {
			client, err := net.Dial("tcp", inner.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			io.WriteString(client, sent)
			client.Close()
			c, err := l.Accept()
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := io.ReadAll(c); string(got) != sent {
				t.Errorf("read %q, want %q", got, sent)
			}
			c.Close()
		}
		if strings.Count(logged.String(), "--proxy") != want {
			t.Errorf("%q: logged %q", sent, &logged)
		}
	}
}
