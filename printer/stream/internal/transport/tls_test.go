package transport

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"runtime"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/reach"
)

// tlsEndpoint returns an endpoint on loopback. serve gets each connection.
func tlsEndpoint(t *testing.T, key reach.Pin, serve func(*net.TCPConn)) *Endpoint {
	ln, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	go func() {
		for conn, err := ln.AcceptTCP(); err == nil; conn, err = ln.AcceptTCP() {
			t.Cleanup(func() { conn.Close() })
			serve(conn)
		}
	}()
	e := &Endpoint{Name: "socket://zebra:9143", Socket: true, Timeout: time.Minute, TLS: key.Config()}
	e.Dial = func(ctx context.Context) (Raw, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", ln.Addr().String())
	}
	e.Init()
	return e
}

// withStalledTLS writes to a printer that does not read, until the connection takes no more. The test gets the data that counts as written.
func withStalledTLS(t *testing.T, test func(t *testing.T, e *Endpoint, c *Conn, printer *tls.Conn, written []byte)) {
	t.Parallel()
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		t.Run(tls.VersionName(version), func(t *testing.T) {
			t.Parallel()
			key, accepted := emulator.NewKey(), make(chan *tls.Conn, 1)
			key.MaxVersion = version
			e := tlsEndpoint(t, nil, func(conn *net.TCPConn) {
				printer := key.Server(conn).(*tls.Conn)
				printer.Handshake()
				accepted <- printer
			})
			c, err := e.Connect(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			c.Listen(func() error { _, err := c.Read(make([]byte, 1)); return err })
			c.LimitBuffer()
			var written []byte
			for n := 1; n > 0 || !c.Unsent(); {
				data := make([]byte, 10_007)
				rand.Read(data)
				if n, err = c.Write(data); err != nil {
					t.Fatal(err)
				}
				written = append(written, data[:n]...)
			}
			test(t, e, c, <-accepted, written)
		})
	}
}

func TestTLSContinuesAfterAStall(t *testing.T) {
	withStalledTLS(t, func(t *testing.T, _ *Endpoint, c *Conn, printer *tls.Conn, written []byte) {
		defer c.Abort()
		if !c.Unsent() || runtime.GOOS == "linux" && c.Fits(1) {
			t.Error("the connection does not look stalled")
		}
		more, got := bytes.Repeat([]byte("^XA^XZ"), 100_000), make(chan []byte)
		go func() {
			data, _ := io.ReadAll(io.LimitReader(printer, int64(len(written)+len(more))))
			got <- data
		}()
		if _, err := c.WriteAll(t.Context(), time.Minute, more); err != nil {
			t.Fatal(err)
		}
		if data := <-got; !bytes.Equal(data, append(written, more...)) {
			t.Errorf("the printer has read %d other bytes than the %d written", len(data), c.Written())
		}
	})
}

func TestTLSCountsWhatThePrinterCanRead(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports the window")
	}
	withStalledTLS(t, func(t *testing.T, _ *Endpoint, c *Conn, printer *tls.Conn, written []byte) {
		for b, _ := c.buffers(); b.window > 0; b, _ = c.buffers() { // until all that has arrived is acknowledged
			time.Sleep(time.Millisecond)
		}
		missing, known, err := c.Unacknowledged()
		c.Abort()
		data, end := io.ReadAll(printer) // Linux keeps what has arrived before a reset
		if !known || err != nil || end == nil || len(data) != len(written)-missing {
			t.Errorf("%d of %d bytes are missing (%v, %v), but the printer has read %d: %v", missing, len(written), known, err, len(data), end)
		}
	})
}

func TestTLSClosesBehindAStalledRecord(t *testing.T) {
	withStalledTLS(t, func(t *testing.T, _ *Endpoint, c *Conn, printer *tls.Conn, written []byte) {
		defer c.Abort()
		if err := c.conn.(*secureConn).CloseWrite(); err != nil {
			t.Fatal(err)
		}
		if data, err := io.ReadAll(printer); err != nil || !bytes.Equal(data, written) {
			t.Errorf("the printer has read %d of %d bytes: %v", len(data), len(written), err)
		}
		if _, err := printer.NetConn().Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("after close_notify: %v", err)
		}
	})
}

func TestTLSNoticesAReset(t *testing.T) {
	withStalledTLS(t, func(t *testing.T, _ *Endpoint, c *Conn, printer *tls.Conn, _ []byte) {
		defer c.Abort()
		printer.Close() // close_notify, and then a reset because of the unread data
		<-c.Ended()
		if _, _, err := c.Unacknowledged(); err == nil || !c.WasReset() {
			t.Errorf("the count has the error %v, and reading %v", err, c.ReadError())
		}
	})
}

func TestTLSHandshakeErrors(t *testing.T) {
	key := emulator.NewKey()
	for name, c := range map[string]struct {
		serve func(*net.TCPConn)
		is    error
		says  string
	}{
		"other key": {func(c *net.TCPConn) { io.Copy(io.Discard, key.Server(c)) }, device.ErrUnreachable, key.Pin() + ", which is not the pinned one"},
		"no TLS":    {func(c *net.TCPConn) { io.WriteString(c, "@PJL USTATUS DEVICE\r\n") }, device.ErrUnreachable, "does not speak TLS"},
		"closes":    {func(c *net.TCPConn) { c.Close() }, device.ErrUsed, "closes connections at once"},
		"silent":    {func(*net.TCPConn) {}, device.ErrUsed, "does not answer the TLS handshake"},
	} {
		e := tlsEndpoint(t, make(reach.Pin, 32), c.serve)
		if name == "silent" {
			dial := e.Dial
			e.Timeout, e.Dial = time.Millisecond, func(context.Context) (Raw, error) { return dial(t.Context()) }
		}
		e.Policy = reach.Unlimited()
		if _, err := e.Connect(t.Context()); !errors.Is(err, c.is) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", name, err)
		}
		if release, _, _ := e.Policy.TakeTurn(e.Address(), "other"); release == nil {
			t.Errorf("%s: the endpoint has kept its turn", name)
		}
	}
}

type connTo9143 struct{ net.Conn }

func (connTo9143) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 9143} }

func TestTLSPortTakesTurnsWithThePlainOne(t *testing.T) {
	plain, secure := new(Endpoint).resolve(connTo9143{}), (&Endpoint{TLS: new(tls.Config)}).resolve(connTo9143{})
	if plain != "127.0.0.1:9143" || secure != "127.0.0.1:9100" {
		t.Errorf("got %s without TLS, and %s with it", plain, secure)
	}
}
