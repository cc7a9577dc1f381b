package wire

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/testsize"
	"printq/node/authority"
)

// newSigned returns a certificate for the names, which may be replaced.
func newSigned(t *testing.T, names ...string) (c *signedCertificate, rename func(names ...string), a *authority.Authority, roots *x509.CertPool) {
	t.Helper()
	a, err := authority.New("c")
	if err != nil {
		t.Fatal(err)
	}
	roots = x509.NewCertPool()
	roots.AppendCertsFromPEM(a.Certificate())
	var current atomic.Pointer[[]string]
	rename = func(names ...string) { current.Store(&names) }
	rename(names...)
	return &signedCertificate{
		authority: func(context.Context) (*authority.Authority, error) { return a, nil },
		names:     func() []string { return *current.Load() }, logger: slog.New(slog.DiscardHandler),
		ready: func() error { return nil }, signed: make(chan struct{}),
	}, rename, a, roots
}

// handshake returns a connection of a client that checks the server's certificate, and the server's side of it.
func handshake(c *signedCertificate, roots *x509.CertPool, name string) (client, server *tls.Conn, err error) {
	near, far := net.Pipe()
	client, server = tls.Client(near, &tls.Config{RootCAs: roots, ServerName: name}), tls.Server(far, &tls.Config{GetCertificate: c.Get})
	done := make(chan error, 1)
	go func() { done <- server.Handshake() }()
	if err = client.Handshake(); err != nil {
		near.Close()
	}
	<-done
	return client, server, err
}

// For 200 days clients can connect at any time, also under a name that comes in between, and a connection that stays open
// notices nothing.
func TestCertificateRenewsItself(t *testing.T) {
	testsize.SkipQuick(t, "it simulates 200 days")
	synctest.Test(t, func(t *testing.T) {
		c, rename, _, roots := newSigned(t, "one")
		if _, err := c.Get(&tls.ClientHelloInfo{ServerName: "one"}); err == nil {
			t.Error("there is a certificate before the authority has signed one")
		}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() { defer close(ended); c.Watch(ctx) }()
		synctest.Wait()
		first, firstServer, err := handshake(c, roots, "one")
		if err != nil {
			t.Fatal(err)
		}
		seen := map[*tls.Certificate]bool{}
		for day := range 200 {
			client, server, err := handshake(c, roots, "one")
			if err != nil {
				t.Fatalf("day %d: %v", day, err)
			}
			current := c.current.Load()
			seen[current] = true
			if left := time.Until(current.Leaf.NotAfter); left < 29*24*time.Hour {
				t.Fatalf("day %d: only %v are left", day, left)
			}
			go client.Close()
			server.Close()
			time.Sleep(24 * time.Hour)
		}
		if len(seen) != 4 {
			t.Errorf("%d certificates in 200 days", len(seen))
		}
		go firstServer.Write([]byte("x"))
		if _, err := first.Read(make([]byte, 1)); err != nil {
			t.Errorf("the first connection: %v", err)
		}

		rename("one", "two")
		time.Sleep(certificateInterval)
		synctest.Wait()
		if _, _, err := handshake(c, roots, "two"); err != nil {
			t.Errorf("a new name: %v", err)
		}
		cancel()
		<-ended
	})
}

func TestHandshakeBeforeFirstCertificate(t *testing.T) {
	for name, want := range map[string]struct {
		readiness   error
		signedAfter time.Duration
		succeeds    bool
		takes       time.Duration
	}{
		"ready":        {nil, time.Second, true, time.Second},
		"not ready":    {errors.New("starting"), time.Second, false, 0},
		"no authority": {nil, time.Hour, false, firstCertificateTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, _, a, roots := newSigned(t, "one")
			c.ready = func() error { return want.readiness }
			defer time.AfterFunc(want.signedAfter, func() { c.renew(a, time.Now()) }).Stop()
			began := time.Now()
			if _, _, err := handshake(c, roots, "one"); (err == nil) != want.succeeds || time.Since(began) != want.takes {
				t.Errorf("%s: %v after %v", name, err, time.Since(began))
			}
		})
	}
}

// A certificate from a time when the member's clock was wrong is replaced once the clock is right.
func TestCertificateAfterWrongClock(t *testing.T) {
	c, _, a, _ := newSigned(t, "one")
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, shift := range []time.Duration{0, -20 * 365 * 24 * time.Hour, 0, 20 * 365 * 24 * time.Hour, 0} {
		if err := c.renew(a, now.Add(shift)); err != nil {
			t.Fatal(err)
		}
		if leaf := c.current.Load().Leaf; now.Add(shift).Before(leaf.NotBefore) || now.Add(shift).After(leaf.NotAfter) {
			t.Errorf("%v later the certificate is for %v to %v", shift, leaf.NotBefore, leaf.NotAfter)
		}
	}
}
