package notify

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/url"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// Limits and defaults of a target's settings.
const (
	maxURL        = 2048
	maxRecipients = 50
	defaultDelay  = 30 * time.Second
	minDelay      = time.Second
	// MaxDelay is the longest time for which a problem may have to last before it is mailed.
	MaxDelay = time.Hour
)

// ports are the default ports of the schemes that targets may have.
var ports = map[string]string{"http": "80", "https": "443", "smtp": "25", "smtps": "465"}

// Prepare checks the settings of a new target, as far as this member can without connecting, and completes them: with
// the address that is shown, and with a webhook's secret or the defaults of mail.
func (n *Notifier) Prepare(s *queuepb.TargetSettings) error {
	u, address, err := parseURL(s.Url)
	if err != nil {
		return err
	}
	if err := n.Policy.CheckHost(address); err != nil {
		return fmt.Errorf("targets follow the address rules of devices: %w", err)
	}
	s.Address = u.Scheme + "://" + u.Host
	if strings.HasPrefix(u.Scheme, "smtp") {
		if s.Slack {
			return errors.New("the format slack is for a webhook: give its URL, such as https://HOST/PATH")
		}
		if _, err := n.serverOf(s.Url); err != nil {
			return err
		}
		s.Mail = cmp.Or(s.Mail, &queuepb.MailSettings{})
		return prepareMail(s.Mail)
	}
	if s.Mail.GetSupplies() {
		return errors.New("low supplies are reported only by mail: give a URL such as smtp://HOST")
	}
	if proto.Equal(s.Mail, &queuepb.MailSettings{JobNames: true}) && !s.Slack { // the one setting that both kinds have
		s.Mail, s.JobNames = nil, true
	}
	if s.Mail != nil {
		return errors.New("a webhook has no sender, recipients, delay or link, and a chat has no job names: for mail, give a URL such as smtp://HOST")
	}
	s.Secret = make([]byte, 32)
	rand.Read(s.Secret)
	return nil
}

// parseURL also returns the HOST:PORT to connect to. Its errors do not repeat the URL.
func parseURL(text string) (u *url.URL, address string, err error) {
	if len(text) > maxURL {
		return nil, "", fmt.Errorf("the URL may have at most %d bytes, got %d", maxURL, len(text))
	}
	u, err = url.Parse(text)
	if err != nil || ports[u.Scheme] == "" || u.Hostname() == "" || strings.Contains(text, " ") || plain(u.Host, 300) != u.Host {
		return nil, "", errors.New("the URL must be that of a webhook, such as https://HOST/PATH, or of a mail server, such as smtp://HOST")
	}
	port := cmp.Or(u.Port(), ports[u.Scheme])
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
		return nil, "", errors.New("the URL's port must be 1 to 65535")
	}
	return u, net.JoinHostPort(u.Hostname(), port), nil
}

func prepareMail(m *queuepb.MailSettings) error {
	m.Delay, m.Link = cmp.Or(m.Delay, int64(defaultDelay)), strings.TrimRight(m.Link, "/")
	switch delay := time.Duration(m.Delay); {
	case m.From == "" || len(m.To) == 0:
		return errors.New("mail needs a sender (from) and at least one recipient (to)")
	case len(m.To) > maxRecipients:
		return fmt.Errorf("mail may have %d recipients, got %d: use a mailing list", maxRecipients, len(m.To))
	case delay < minDelay || delay > MaxDelay:
		return fmt.Errorf("delay must be %v to %v, got %v", minDelay, MaxDelay, delay)
	case m.Link != "" && !isLink(m.Link):
		return errors.New("link must be the URL at which readers reach printq, such as https://print.example.org:8631")
	}
	for _, address := range append([]string{m.From}, m.To...) {
		if _, err := mail.ParseAddress(address); err != nil || plain(address, 254) != address {
			return fmt.Errorf("%q is not a mail address such as ann@example.org", plain(address, 80))
		}
	}
	return nil
}

func isLink(text string) bool {
	u, _, err := parseURL(text)
	return err == nil && strings.HasPrefix(u.Scheme, "http") && u.User == nil && !strings.ContainsAny(text, "?#")
}
