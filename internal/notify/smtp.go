package notify

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/url"
	"strconv"
	"strings"

	"github.com/wneessen/go-mail"

	"printq/queue/queuepb"
)

// A server is a mail server, as its URL describes it.
type server struct {
	*url.URL
	address string
	options []mail.Option
}

// serverOf reads smtp://[USER@]HOST[:PORT][?starttls=required|off] or smtps://[USER@]HOST[:PORT]. With a user, TLS is required.
func (n *Notifier) serverOf(text string) (*server, error) {
	u, address, err := parseURL(text)
	if err != nil {
		return nil, err
	}
	policy, known := map[string]mail.TLSPolicy{"": mail.TLSOpportunistic, "starttls=required": mail.TLSMandatory, "starttls=off": mail.NoTLS}[u.RawQuery]
	_, hasPassword := u.User.Password()
	switch {
	case hasPassword:
		return nil, errors.New("the URL must not contain the password: put it into the file of printq serve --device-secrets on every member")
	case !known || len(u.Path) > 1 || u.Scheme == "smtps" && u.RawQuery != "":
		return nil, errors.New("a mail server is smtps://[USER@]HOST[:PORT], or smtp://[USER@]HOST[:PORT] with an optional ?starttls=required or ?starttls=off")
	case u.User != nil && policy == mail.NoTLS:
		return nil, errors.New("a password is never sent without TLS: leave out the user, or starttls=off")
	case u.Scheme == "smtps":
		policy = mail.NoTLS // the connection has it from the start
	case u.User != nil:
		policy = mail.TLSMandatory
	}
	_, port, _ := net.SplitHostPort(address)
	number, _ := strconv.Atoi(port)
	s := &server{u, address, []mail.Option{mail.WithPort(number), mail.WithTLSPolicy(policy), mail.WithTimeout(Timeout), mail.WithoutNoop(), mail.WithoutRset()}}
	if u.User != nil {
		password, err := n.Policy.Secret(u.Scheme, u.User.Username(), address)
		if err != nil {
			return nil, err
		}
		s.options = append(s.options, mail.WithUsername(u.User.Username()), mail.WithPassword(password),
			mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin))
	}
	return s, nil
}

// sendMail makes one attempt. Without a letter it only checks that the server takes the connection and the password.
func (n *Notifier) sendMail(ctx context.Context, s *queuepb.TargetSettings, l *letter) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	err := n.converse(ctx, s, l)
	if err == nil {
		return nil
	}
	if ctx.Err() != nil { // it has closed the connection
		err = ctx.Err()
	}
	return explain(err, err.Error())
}

func (n *Notifier) converse(ctx context.Context, s *queuepb.TargetSettings, l *letter) error {
	to, err := n.serverOf(s.Url)
	if err != nil {
		return err
	}
	conn, err := n.Policy.Dialer(Timeout).DialContext(ctx, "tcp", to.address)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	dial := func(context.Context, string, string) (net.Conn, error) {
		bounded := boundedConn{conn, io.LimitReader(conn, 2*maxResponse)}
		if to.Scheme == "smtps" {
			return tls.Client(bounded, &tls.Config{ServerName: to.Hostname()}), nil
		}
		return bounded, nil
	}
	client, err := mail.NewClient(to.Hostname(), append(to.options, mail.WithDialContextFunc(dial))...)
	if err != nil {
		return err
	}
	if err := client.DialWithContext(ctx); err != nil {
		return err
	}
	defer client.Close() // its error does not matter: the server has accepted the mail, or not
	if l == nil {
		return nil
	}
	m := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := errors.Join(m.From(s.Mail.From), m.To(s.Mail.To...)); err != nil {
		return err
	}
	m.Subject(l.subject)
	m.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834: no out-of-office replies
	m.SetBodyString(mail.TypeTextPlain, l.body)
	return withoutMessageID(client.Send(m), m)
}

// withoutMessageID removes from an error what differs in each attempt.
func withoutMessageID(err error, m *mail.Msg) error {
	if err == nil {
		return nil
	}
	text, _, _ := strings.Cut(err.Error(), ", affected message ID: "+m.GetMessageID())
	return errors.New(text)
}

// A boundedConn ends when the server has said too much.
type boundedConn struct {
	net.Conn
	limited io.Reader
}

func (c boundedConn) Read(p []byte) (int, error) { return c.limited.Read(p) }
