package wire

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"
)

func listen(t *testing.T, proxies ...string) net.Listener {
	t.Helper()
	return listenWith(t, limits{headerTimeout, time.Minute, maxWaiting}, proxies...)
}

func listenWith(t *testing.T, limits limits, proxies ...string) net.Listener {
	t.Helper()
	named, err := ParseProxies(proxies)
	if err != nil {
		t.Fatal(err)
	}
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := newListener(inner, named, limits, slog.New(slog.DiscardHandler))
	t.Cleanup(func() { l.Close() })
	return l
}

func send(t *testing.T, l net.Listener, text string) *net.TCPConn {
	t.Helper()
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	c.SetDeadline(time.Now().Add(time.Minute))
	io.WriteString(c, text)
	return c.(*net.TCPConn)
}

const v2 = "\r\n\r\n\x00\r\nQUIT\n"

func TestAddresses(t *testing.T) {
	for _, c := range []struct{ name, proxy, header, remote, local, left string }{
		{"version 1", "127.0.0.1", "PROXY TCP4 10.1.0.7 10.0.0.5 40000 631\r\n", "10.1.0.7", "10.0.0.5", ""},
		{"IPv6", "127.0.0.0/8", "PROXY TCP6 fd00::7 fd00::5 40000 631\r\n", "fd00::7", "fd00::5", ""},
		{"IPv4 at a proxy's IPv6 socket", "127.0.0.1", "PROXY TCP6 ::ffff:10.1.0.7 ::ffff:10.0.0.5 40000 631\r\n", "10.1.0.7", "10.0.0.5", ""},
		{"version 2 with a TLV", "127.0.0.1", v2 + "\x21\x11\x00\x11\x0a\x01\x00\x07\x0a\x00\x00\x05\x9c\x40\x02\x77\xea\x00\x02\x01v", "10.1.0.7", "10.0.0.5", ""},
		{"version 2", "127.0.0.1", v2 + "\x21\x11\x00\x0c\x0a\x01\x00\x07\x0a\x00\x00\x05\x9c\x40\x02\x77", "10.1.0.7", "10.0.0.5", ""},
		{"a client on the proxy's host", "127.0.0.1", "PROXY TCP4 127.0.0.1 127.0.0.1 40000 631\r\n", "0.0.0.0", "127.0.0.1", ""},
		{"the same by IPv6", "127.0.0.1", "PROXY TCP6 ::1 ::1 40000 631\r\n", "0.0.0.0", "::1", ""},
		{"an unknown client", "127.0.0.1", "PROXY UNKNOWN\r\n", "0.0.0.0", "127.0.0.1", ""},
		{"a health check", "127.0.0.1", v2 + "\x20\x00\x00\x00", "0.0.0.0", "127.0.0.1", ""},
		// A Unix socket as the local address would mean the administrator.
		{"a Unix socket", "127.0.0.1", v2 + "\x21\x31\x00\xd8" + strings.Repeat("s", 216), "0.0.0.0", "127.0.0.1", ""},
		{"not a proxy", "10.0.0.5", "PROXY TCP4 10.1.0.7 10.0.0.5 40000 631\r\n", "127.0.0.1", "127.0.0.1", "PROXY TCP4 10.1.0.7 10.0.0.5 40000 631\r\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listen(t, c.proxy)
			document := strings.Repeat("a page\f", 2000)
			send(t, l, c.header+document).CloseWrite()
			accepted, err := l.Accept()
			if err != nil {
				t.Fatal(err)
			}
			defer accepted.Close()
			if remote, local := addrOf(accepted.RemoteAddr()).String(), addrOf(accepted.LocalAddr()).String(); remote != c.remote || local != c.local {
				t.Errorf("from %s to %s, want from %s to %s", remote, local, c.remote, c.local)
			}
			var got strings.Builder
			if _, err := io.Copy(&got, accepted); err != nil || got.String() != c.left+document {
				t.Errorf("read %d bytes, %.50q: %v", got.Len(), got.String(), err)
			}
		})
	}
}

func wantReset(t *testing.T, c net.Conn) {
	t.Helper()
	var failed *net.OpError
	if _, err := c.Read(make([]byte, 1)); !errors.As(err, &failed) || failed.Timeout() {
		t.Errorf("the client got %v, want a reset", err)
	}
}

func TestProxyMustSendHeader(t *testing.T) {
	l := listen(t, "127.0.0.1")
	for _, text := range []string{"GET /v1/jobs HTTP/1.1\r\n\r\n", "PROXY TCP4 nonsense\r\n", v2 + "\x21\x11\xff\xff" + strings.Repeat("x", headerBuffer)} {
		wantReset(t, send(t, l, text))
	}
}

func TestSilentProxyHoldsUpNobody(t *testing.T) {
	l := listen(t, "127.0.0.1")
	silent := send(t, l, "PRO")
	send(t, l, "PROXY TCP4 10.1.0.7 10.0.0.5 40000 631\r\n")
	accepted, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer accepted.Close()
	io.WriteString(silent, "XY TCP4 10.1.0.8 10.0.0.5 40000 631\r\n")
	late, err := l.Accept()
	if err != nil || addrOf(late.RemoteAddr()).String() != "10.1.0.8" {
		t.Fatalf("the slow one: %v, %v", late, err)
	}
	defer late.Close()

	waiting := send(t, l, "")
	l.Close()
	wantReset(t, waiting)
	if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
	if _, err := io.WriteString(accepted, "still open"); err != nil {
		t.Errorf("an accepted connection after Close: %v", err)
	}
}

const header = "PROXY TCP4 10.1.0.7 10.0.0.5 40000 631\r\n"

// wantAccepted waits for the connection on which c sends a header.
func wantAccepted(t *testing.T, l net.Listener, c net.Conn) {
	t.Helper()
	io.WriteString(c, header)
	defer time.AfterFunc(10*time.Second, func() { l.Close() }).Stop()
	accepted, err := l.Accept()
	if err != nil {
		t.Fatalf("the connection was not accepted: %v", err)
	}
	accepted.Close()
}

// AWS's network load balancer sends the header with the client's first data (README.md of github.com/pires/go-proxyproto).
func TestHeaderTimeBeginsAtFirstByte(t *testing.T) {
	l := listenWith(t, limits{200 * time.Millisecond, time.Minute, 3}, "127.0.0.1")
	silent := send(t, l, "")
	for range 2 { // each takes the time for a header
		wantReset(t, send(t, l, "PRO"))
	}
	wantAccepted(t, l, silent)
}

func TestSilentConnectionsAreBounded(t *testing.T) {
	wantReset(t, send(t, listenWith(t, limits{10 * time.Millisecond, 50 * time.Millisecond, 2}, "127.0.0.1"), ""))

	l := listenWith(t, limits{200 * time.Millisecond, time.Hour, 2}, "127.0.0.1")
	oldest := send(t, l, "")
	wantReset(t, send(t, l, "PRO"))
	younger := send(t, l, "")
	wantAccepted(t, l, send(t, l, ""))
	wantReset(t, oldest)
	wantAccepted(t, l, younger)
}

func TestParse(t *testing.T) {
	if got, err := ParseProxies([]string{"10.0.0.5", " 10.0.1.0/29", "::ffff:10.0.0.6", "fd00::5"}); err != nil || len(got) != 4 || got[2].String() != "10.0.0.6/32" {
		t.Errorf("%v, %v", got, err)
	}
	for text, want := range map[string]string{"balancer": "want an address", "10.0.0.5:631": "want an address", "0.0.0.0/0": "anybody", "": "want an address"} {
		if _, err := ParseProxies([]string{text}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}
