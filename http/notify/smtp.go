package notify

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"printq/internal/expiry"
	"printq/internal/wait"
	"printq/queue/queuepb"
)

// The timeouts of RFC 5321 §4.5.3.2.
const (
	commandTimeout = 5 * time.Minute
	// dataTimeout is for the reply to the final dot. The server has the mail by then, so giving up early makes duplicates.
	dataTimeout = 10 * time.Minute
)

// unconfirmedPause follows errUnconfirmed, because each further attempt may deliver another copy.
const unconfirmedPause = 5 * time.Minute

var errUnconfirmed = errors.New("the server did not confirm the mail, but may have delivered it")

// A session is a connection to a mail server that has accepted the greeting and the password.
type session struct {
	settings *queuepb.MailSettings
	conn     *sessionConn
	client   *smtp.Client
	ctx      context.Context // its end closes the connection
	stop     func() bool
	// proceed is asked just before the final dot, which makes the server deliver a mail. Nil: always.
	proceed func(context.Context) bool
}

// openSession connects to a target's server. The caller must close the session.
func (n *Notifier) openSession(ctx context.Context, target *queuepb.TargetSettings) (*session, error) {
	to, err := n.serverOf(target.Url)
	if err != nil {
		return nil, explain(err, err.Error())
	}
	conn, err := n.dial(ctx, "tcp", to.address)
	if err != nil {
		return nil, explain(err, err.Error())
	}
	s := &session{settings: target.Mail, ctx: ctx, stop: context.AfterFunc(ctx, func() { conn.Close() })}
	s.conn = &sessionConn{Conn: conn, limited: io.LimitReader(conn, 2*maxResponse), timeout: commandTimeout}
	secure := &tls.Config{ServerName: to.Hostname(), VerifyConnection: n.Policy.Certificates().Observer(expiry.Target, to.address)}
	dial := func(context.Context, string, string) (net.Conn, error) {
		if to.Scheme == "smtps" {
			return tls.Client(s.conn, secure), nil
		}
		return s.conn, nil
	}
	client, err := mail.NewClient(to.Hostname(), append(to.options, mail.WithTLSConfig(secure),
		mail.WithDialContextFunc(dial), mail.WithTimeout(commandTimeout), mail.WithHELO(helloName(n.Names, conn.LocalAddr())))...)
	if err == nil {
		s.client, err = client.DialToSMTPClientWithContext(ctx)
	}
	if err != nil {
		s.close()
		return nil, s.openingFailure(to, err)
	}
	return s, nil
}

// openingFailure is failure for the start of a session, where a scheme that does not suit the port shows.
func (s *session) openingFailure(to *server, err error) error {
	if _, notTLS := errors.AsType[tls.RecordHeaderError](err); notTLS && to.Scheme == "smtps" {
		return errors.New("the server does not begin with TLS at this port: try smtp:// in place of smtps://")
	}
	remedies := tlsRemedies(to, err)
	err = s.failure("the connection", err)
	switch {
	case len(remedies) > 0:
		return fmt.Errorf("%w: %s", err, strings.Join(remedies, "; or, "))
	case to.Scheme == "smtp" && !s.conn.heard:
		return fmt.Errorf("%w: if the server expects TLS from the start, as at port 465, use smtps://", err)
	}
	return err
}

// tlsRemedies says what helps if a server's certificate is not accepted, or if the server offers STARTTLS but cannot start it.
func tlsRemedies(to *server, err error) (remedies []string) {
	_, unknown := errors.AsType[x509.UnknownAuthorityError](err)
	_, otherName := errors.AsType[x509.HostnameError](err)
	if unknown || otherName {
		remedies = append(remedies, "use a host name that the certificate has, and if it is self-signed, name its PEM file in SSL_CERT_FILE on every member")
	}
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	reply, replied := errors.AsType[*textproto.Error](err)
	failed := unverified || replied && reply.Code == 454 // RFC 3207 §4
	if failed && to.Scheme == "smtp" && to.User == nil {
		remedies = append(remedies, "on a trusted network, end the URL with ?starttls=off to send without encryption")
	}
	return remedies
}

func (s *session) close() {
	if s.client != nil {
		s.conn.timeout = time.Second
		_ = s.client.Quit() // the server has accepted the mail, or not
	}
	s.stop()
	s.conn.Close()
}

// refusals has the reason for each recipient that a server did not accept.
type refusals map[string]error

// send sends a letter to those of the recipients that the server accepts, and returns the others. An error applies to all.
// Without a letter it only asks whether the server would accept them.
func (s *session) send(l *letter, to []string) (refusals, error) {
	// The header names all recipients of the target, as far as the server can take their addresses.
	shown := s.settings.To
	if utf8, _ := s.client.Extension("SMTPUTF8"); !utf8 {
		if needsUTF8(s.settings.From) {
			return nil, lacksUTF8(s.settings.From)
		}
		shown = slices.DeleteFunc(slices.Clone(shown), needsUTF8)
	}
	s.client.SkipSMTPUTF8(!needsUTF8(s.settings.From) && !slices.ContainsFunc(shown, needsUTF8))
	if err := s.client.Mail(path(s.settings.From)); err != nil {
		return nil, s.failure("the sender", err)
	}
	refused := refusals{}
	for _, address := range to {
		if !slices.Contains(shown, address) {
			refused[address] = lacksUTF8(address)
		} else if err := s.client.Rcpt(path(address)); err != nil {
			refused[address] = s.failure("the recipient "+address, err)
			if reply, ok := errors.AsType[*textproto.Error](err); !ok || reply.Code == 421 { // the session is over
				return nil, refused[address]
			}
		}
	}
	if l == nil || !slices.ContainsFunc(to, func(address string) bool { return refused[address] == nil }) {
		return refused, nil
	}
	return refused, s.data(l, shown)
}

func (s *session) data(l *letter, to []string) error {
	m := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := errors.Join(m.From(s.settings.From), m.To(to...)); err != nil {
		return explain(err, err.Error())
	}
	m.SetMessageIDWithValue(l.id + "@" + domainOf(s.settings.From))
	m.SetDateWithValue(l.date)
	m.Subject(l.subject)
	m.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834: no out-of-office replies
	m.SetBodyString(mail.TypeTextPlain, l.body)
	w, err := s.client.Data()
	if err != nil {
		return s.failure("the mail", err)
	}
	if _, err = m.WriteTo(w); err == nil && s.proceed != nil && !s.proceed(s.ctx) {
		err = context.Canceled
	}
	if err != nil {
		s.client = nil // any further command would end the text with a dot
		return s.failure("the mail", err)
	}
	s.conn.timeout = dataTimeout
	if err = w.Close(); err == nil {
		return nil
	}
	if _, replied := errors.AsType[*textproto.Error](err); replied {
		return s.failure("the mail", err)
	}
	return wait.RetryAfter(fmt.Errorf("%w: %w", errUnconfirmed, s.failure("the mail", err)), unconfirmedPause)
}

// failure words the error of a step. A reply of 5xx is final (RFC 5321 §4.2.1).
func (s *session) failure(what string, err error) error {
	reply, replied := errors.AsType[*textproto.Error](err)
	if !replied {
		if s.ctx.Err() != nil {
			err = s.ctx.Err()
		}
		return explain(err, err.Error())
	}
	advice := ""
	if reply.Code == 535 {
		what, advice = "the user or the password", ": check the password in the member's --device-secrets file"
	}
	text := plain(fmt.Sprintf("%s: %d %s", what, reply.Code, reply.Msg), 400) + advice
	if reply.Code/100 == 5 {
		return wait.Refused(errors.New("the server refuses " + text))
	}
	return errors.New("the server defers " + text)
}

// needsUTF8 reports whether an address, apart from its display name, needs the extension of RFC 6531.
func needsUTF8(address string) bool {
	return strings.ContainsFunc(path(address), func(r rune) bool { return r > unicode.MaxASCII })
}

func lacksUTF8(address string) error {
	return wait.Refused(fmt.Errorf("the server does not support SMTPUTF8, which the address %s needs", address))
}

// A sessionConn gives the server a timeout for each command, and ends when the server has said too much.
type sessionConn struct {
	net.Conn
	limited io.Reader
	timeout time.Duration
	heard   bool // the server has sent something
}

func (c *sessionConn) Read(p []byte) (int, error) {
	n, err := c.limited.Read(p)
	c.heard = c.heard || n > 0
	return n, err
}

func (c *sessionConn) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(c.timeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}
