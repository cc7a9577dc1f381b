package ldap

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
	"printq/http/access/ldap/ldaptest"
)

// A broken is a server that does not behave as slapd does.
type broken struct {
	addr, caFile string
	connections  atomic.Int32
}

// startBroken calls serve for each connection, and then reads until the client hangs up.
func startBroken(t *testing.T, serve func(net.Conn, *tls.Config)) *broken {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	caFile, config := ldaptest.Certificate(t, t.TempDir(), net.IPv4(127, 0, 0, 1))
	b := &broken{addr: l.Addr().String(), caFile: caFile}
	var wg sync.WaitGroup
	t.Cleanup(func() {
		l.Close()
		wg.Wait() // hangs if the client leaks a connection
	})
	wg.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			b.connections.Add(1)
			wg.Go(func() {
				defer conn.Close()
				serve(conn, config)
				_, _ = io.Copy(io.Discard, conn)
			})
		}
	})
	return b
}

func (b *broken) open(t *testing.T, scheme string) *Directory {
	return open(t, Config{URLs: []string{scheme + "://" + b.addr}, User: "cn=printq", PasswordFile: save(t, password), CAFile: b.caFile})
}

// respond reads the first request, and answers it with a result.
func respond(conn net.Conn, operation ber.Tag, code int, message string) {
	_, _ = ber.ReadPacket(conn)
	result := ber.Encode(ber.ClassApplication, ber.TypeConstructed, operation, nil, "")
	result.AppendChild(ber.NewInteger(ber.ClassUniversal, ber.TypePrimitive, ber.TagEnumerated, code, ""))
	for _, text := range []string{"", message} {
		result.AppendChild(ber.NewString(ber.ClassUniversal, ber.TypePrimitive, ber.TagOctetString, text, ""))
	}
	response := ber.NewSequence("")
	response.AppendChild(ber.NewInteger(ber.ClassUniversal, ber.TypePrimitive, ber.TagInteger, 1, ""))
	response.AppendChild(result)
	_, _ = conn.Write(response.Bytes())
}

// joinFiles returns the path of a new file that has the content of the others.
func joinFiles(t *testing.T, paths ...string) string {
	var joined []byte
	for _, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		joined = append(joined, content...)
	}
	return save(t, string(joined))
}

func TestFailover(t *testing.T) {
	s, _, zoe := start(t)
	hanging := startBroken(t, func(conn net.Conn, config *tls.Config) { _ = tls.Server(conn, config).Handshake() })
	stopped := ldaptest.Start(t)
	stopped.Stop()
	c := configFor(s)
	c.URLs, c.CAFile = []string{"ldaps://" + hanging.addr, stopped.URL, stopped.StartTLSURL, s.StartTLSURL}, joinFiles(t, s.CAFile, hanging.caFile)
	d := open(t, c)
	is(t, "first", zoe)(d.Authenticate(t.Context(), "zoë", password))
	fails(t, "second", directory.ErrPassword)(d.Authenticate(t.Context(), "zoë", "wrong"))
	if n := hanging.connections.Load(); n != 1 {
		t.Errorf("the hanging server was tried %d times, want 1", n)
	}
}

func TestOutage(t *testing.T) {
	s, d, zoe := start(t)
	s.Stop()
	fails(t, "stopped", directory.ErrUnreachable)(d.Lookup(t.Context(), zoe.Subject))
	s.Start()
	s.Set(ldaptest.ServiceDN, "userPassword", "rotated")
	s.Set(ldaptest.ServiceDN, "pwdReset")
	if err := os.WriteFile(s.PasswordFile, []byte("rotated"), 0o600); err != nil {
		t.Fatal(err)
	}
	is(t, "back, with a new service password", zoe)(d.Lookup(t.Context(), zoe.Subject))
}

func TestNothingIsSentWithoutTLS(t *testing.T) {
	rest := make(chan []byte, 1)
	b := startBroken(t, func(conn net.Conn, _ *tls.Config) {
		respond(conn, goldap.ApplicationExtendedResponse, goldap.LDAPResultProtocolError, "unsupported extended operation")
		sent, _ := io.ReadAll(conn)
		rest <- sent
	})
	fails(t, "no StartTLS", directory.ErrMisconfigured)(b.open(t, "ldap").Authenticate(t.Context(), "zoë", password))
	if sent := <-rest; len(sent) > 0 {
		t.Errorf("after the refusal the client sent %q", sent)
	}
}

func TestCertificateOfAnotherHost(t *testing.T) {
	caFile, other := ldaptest.Certificate(t, t.TempDir(), net.IPv4(127, 0, 0, 2))
	b := startBroken(t, func(conn net.Conn, _ *tls.Config) { _ = tls.Server(conn, other).Handshake() })
	b.caFile = caFile
	fails(t, "another host", directory.ErrUntrusted)(b.open(t, "ldaps").Find(t.Context(), "zoë"))
}

func TestBrokenAnswers(t *testing.T) {
	refuse := func(code int, message string) func(net.Conn) {
		return func(conn net.Conn) { respond(conn, goldap.ApplicationBindResponse, code, message) }
	}
	for _, c := range []struct {
		what   string
		answer func(net.Conn)
		want   error
	}{
		{"busy", refuse(goldap.LDAPResultBusy, ""), directory.ErrUnreachable},
		{"repeats the password", refuse(goldap.LDAPResultOperationsError, "cannot hash "+password), directory.ErrMisconfigured},
		{"disabled service account", refuse(goldap.LDAPResultInvalidCredentials, "error, data 533, v1"), directory.ErrMisconfigured},
		{"too large", refuse(goldap.LDAPResultOperationsError, strings.Repeat("x", maxAnswers)), directory.ErrUnreachable},
		{"not LDAP", func(conn net.Conn) { _, _ = conn.Write(bytes.Repeat([]byte{0xff}, 100)) }, directory.ErrUnreachable},
		{"hangs up", func(conn net.Conn) { conn.Close() }, directory.ErrUnreachable},
	} {
		b := startBroken(t, func(conn net.Conn, config *tls.Config) { c.answer(tls.Server(conn, config)) })
		_, err := b.open(t, "ldaps").Lookup(t.Context(), "id")
		if fails(t, c.what, c.want)(directory.Account{}, err); errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s: the client waited for its timeout", c.what)
		}
	}
}

func TestConnectionsAreLimited(t *testing.T) {
	arrived := make(chan struct{}, 2*maxConnections)
	b := startBroken(t, func(net.Conn, *tls.Config) { arrived <- struct{}{} })
	d := b.open(t, "ldap")
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	for range maxConnections {
		wg.Go(func() {
			if err := d.Ping(ctx); !errors.Is(err, directory.ErrUnreachable) || !errors.Is(err, context.Canceled) {
				t.Errorf("got %v, want the end of the context", err)
			}
		})
	}
	for range maxConnections {
		<-arrived
	}
	brief, stop := context.WithTimeout(ctx, 100*time.Millisecond)
	defer stop()
	if err := d.Ping(brief); !errors.Is(err, directory.ErrUnreachable) || !strings.Contains(err.Error(), "wait for one of") {
		t.Errorf("one more question: got %v, want it to wait for a connection", err)
	}
	if n := b.connections.Load(); n != maxConnections {
		t.Errorf("%d connections, want %d", n, maxConnections)
	}
}
