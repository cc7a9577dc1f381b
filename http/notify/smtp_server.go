package notify

import (
	"errors"
	"net"
	netmail "net/mail"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/wneessen/go-mail"
)

// A server is a mail server, as its URL describes it.
type server struct {
	*url.URL
	address  string
	password string
	options  []mail.Option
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
		return nil, errors.New("a password is never sent without TLS: remove either the user or starttls=off from the URL")
	case u.Scheme == "smtps":
		policy = mail.NoTLS // the connection has it from the start
	case u.User != nil:
		policy = mail.TLSMandatory
	}
	_, port, _ := net.SplitHostPort(address)
	number, _ := strconv.Atoi(port)
	s := &server{URL: u, address: address, options: []mail.Option{mail.WithPort(number), mail.WithTLSPolicy(policy)}}
	if u.User != nil {
		if s.password, err = n.Password(u.Scheme, u.User.Username(), address); err != nil {
			return nil, err
		}
		s.options = append(s.options, mail.WithUsername(u.User.Username()), mail.WithPassword(s.password),
			mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin))
	}
	return s, nil
}

// fullName matches a fully qualified domain name, and no IP address.
var fullName = regexp.MustCompile(`^(?i)([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z]([a-z0-9-]*[a-z0-9])?$`)

// helloName returns the argument of EHLO: the first full name, or else the address literal of the connection's local end
// (RFC 5321 §4.1.1.1). Servers may refuse anything else.
func helloName(names []string, local net.Addr) string {
	for _, name := range names {
		if name = strings.TrimSuffix(name, "."); fullName.MatchString(name) && !strings.HasPrefix(name, "localhost.") {
			return name
		}
	}
	at, _ := netip.ParseAddrPort(local.String())
	ip := at.Addr().Unmap().WithZone("")
	if ip.Is6() {
		return "[IPv6:" + ip.String() + "]"
	}
	return "[" + ip.String() + "]"
}

// path returns an address as commands have it: in angle brackets, and without a display name. Prepare has checked it.
func path(address string) string {
	parsed, err := netmail.ParseAddress(address)
	if err != nil {
		return "<" + address + ">"
	}
	return (&netmail.Address{Address: parsed.Address}).String()
}

// domainOf returns the domain to use in the Message-ID of a sender's mail.
func domainOf(from string) string {
	from = strings.TrimSuffix(path(from), ">")
	if domain := from[strings.LastIndex(from, "@")+1:]; fullName.MatchString(domain) {
		return domain
	}
	return "printq.invalid"
}
