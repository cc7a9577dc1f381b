package ldap

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	ber "github.com/go-asn1-ber/asn1-ber"
	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
	"printq/internal/expiry"
)

// The bytes that a server may send on one connection, before and after it has proved who it is.
const (
	maxGreeting = 256 << 10
	maxAnswers  = 4 << 20
)

// A session is a connection to one server. Its requests fail when its context ends.
type session struct {
	ctx    context.Context
	config *Config
	guard  *lockoutGuard
	url    string
	conn   *goldap.Conn
	close  func()

	// readRoot sets the rest.
	schema          schema
	base, groupBase string
	root            entry
}

// connect returns an encrypted session that is not bound yet. The caller must close it.
func (d *Directory) connect(ctx context.Context, at server) (*session, error) {
	roots, err := d.config.roots()
	if err != nil {
		return nil, fmt.Errorf("%w: %v", directory.ErrMisconfigured, err)
	}
	s := &session{ctx: ctx, config: &d.config, guard: d.guard, url: at.url}
	tcp, err := new(net.Dialer).DialContext(ctx, "tcp", at.addr())
	if err != nil {
		return nil, s.failure("connect", err)
	}
	stop := context.AfterFunc(ctx, func() { tcp.Close() })
	hangUp := func() {
		stop()
		tcp.Close()
	}
	limited := &limitedConn{Conn: tcp, left: maxGreeting}
	encrypted := tls.Client(limited, &tls.Config{ServerName: at.host, RootCAs: roots, VerifyConnection: d.config.Certificates.Observer(expiry.Directory, at.addr())})
	if at.startTLS {
		err = s.startTLS(limited)
	}
	if err == nil {
		err = s.handshake(encrypted)
	}
	if err != nil {
		hangUp()
		return nil, err
	}
	limited.left = maxAnswers
	s.conn = goldap.NewConn(encrypted, true)
	s.conn.Start()
	s.close = func() {
		_ = s.conn.Unbind()
		s.conn.Close()
		hangUp()
	}
	return s, nil
}

// startTLS asks the server to begin TLS (RFC 4511, section 4.14). The library's own StartTLS reduces the error of the
// handshake to text, so an untrusted certificate could not be told from a broken connection.
func (s *session) startTLS(conn net.Conn) error {
	operation := ber.Encode(ber.ClassApplication, ber.TypeConstructed, goldap.ApplicationExtendedRequest, nil, "")
	operation.AppendChild(ber.NewString(ber.ClassContext, ber.TypePrimitive, 0, "1.3.6.1.4.1.1466.20037", ""))
	request := ber.NewSequence("")
	request.AppendChild(ber.NewInteger(ber.ClassUniversal, ber.TypePrimitive, ber.TagInteger, 1, ""))
	request.AppendChild(operation)
	if _, err := conn.Write(request.Bytes()); err != nil {
		return s.failure("StartTLS", err)
	}
	response, err := ber.ReadPacket(conn)
	if err != nil {
		return s.failure("StartTLS (a port for TLS needs ldaps://)", err)
	}
	if err := goldap.GetLDAPError(response); err != nil {
		return s.failure("StartTLS (the server needs a certificate)", err)
	}
	return nil
}

func (s *session) handshake(conn *tls.Conn) error {
	err := conn.Handshake()
	if bad, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("%w: %v: --ldap-ca must hold the authority of a valid certificate for the host in --ldap", directory.ErrUntrusted, bad.Err)
	}
	if err != nil {
		return s.failure("TLS handshake (a port without TLS needs ldap://)", err)
	}
	return nil
}

// search returns up to limit entries, and whether there are more.
func (s *session) search(base string, scope int, filter string, limit int, attributes ...string) (found []entry, more bool, err error) {
	result, err := s.conn.Search(&goldap.SearchRequest{
		BaseDN: base, Scope: scope, Filter: filter, Attributes: attributes, SizeLimit: limit, EnforceSizeLimit: true,
	})
	more = errors.Is(err, goldap.ErrSizeLimitExceeded) || goldap.IsErrorWithCode(err, goldap.LDAPResultSizeLimitExceeded)
	if goldap.IsErrorAnyOf(err, goldap.LDAPResultNoSuchObject, goldap.LDAPResultReferral) {
		return nil, false, fmt.Errorf("%w: the server has no %q, or --ldap-user may not read it: check --ldap-base", directory.ErrMisconfigured, base)
	}
	if err != nil && !more {
		return nil, false, s.failure(fmt.Sprintf("search %q", base), err)
	}
	for _, e := range result.Entries {
		found = append(found, entry{e})
	}
	return found, more, nil
}

// failure returns the ErrUnavailable for the error of a request.
func (s *session) failure(what string, err error) error {
	if s.ctx.Err() != nil {
		return fmt.Errorf("%w: %w", directory.ErrUnreachable, s.ctx.Err())
	}
	refusal, ok := errors.AsType[*goldap.Error](err)
	if !ok || refusal.ResultCode >= goldap.ErrorNetwork && refusal.ResultCode <= goldap.ErrorEmptyPassword { // not the server's codes
		return fmt.Errorf("%w: %s: %v", directory.ErrUnreachable, what, err)
	}
	kind := directory.ErrMisconfigured
	if goldap.IsErrorAnyOf(err, goldap.LDAPResultBusy, goldap.LDAPResultUnavailable, goldap.LDAPResultTimeLimitExceeded, goldap.LDAPResultOther) {
		kind = directory.ErrUnreachable
	}
	text := fmt.Sprintf("%s (%d)", strings.ToLower(goldap.LDAPResultCodeMap[refusal.ResultCode]), refusal.ResultCode)
	if said := diagnostic(err); said != "" {
		text += fmt.Sprintf(" %.200q", said)
	}
	return fmt.Errorf("%w: %s: %s", kind, what, text)
}

// diagnostic returns the server's own words in the error of a request.
func diagnostic(err error) string {
	if refusal, ok := errors.AsType[*goldap.Error](err); ok && refusal.Err != nil {
		return strings.Trim(refusal.Err.Error(), "\x00\n ")
	}
	return ""
}

// A limitedConn fails when it has read too much.
type limitedConn struct {
	net.Conn
	left int
}

var errTooMuch = errors.New("the server sends too much")

func (c *limitedConn) Read(p []byte) (int, error) {
	if c.left == 0 {
		return 0, errTooMuch
	}
	n, err := io.LimitReader(c.Conn, int64(c.left)).Read(p)
	c.left -= n
	return n, err
}
