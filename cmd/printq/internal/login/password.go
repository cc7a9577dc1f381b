package login

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
)

var errNoDirectory = errors.New("has no directory of user names and passwords: sign in with an access token, without --user")

// Members are the servers at which a person signs in with a password. Each connection is verified before anything is sent on it.
//
// Package client is of no use here: it repeats requests, and each wrong password brings an account closer to being locked.
type Members struct {
	// Servers are base URLs, all with https.
	Servers []string

	transport *http.Transport // follows no redirect, unlike an http.Client
	left      time.Duration   // of the timeout; it does not pass while the user types
	next      int             // the first of Servers that has not failed
	failure   error           // the most telling failure of those before it
}

// Find returns the members in a list, as client.New takes it, if one of them is verified and has a directory. The certificates of
// the members must come from the authority in ca, which is in PEM. If ca is nil, they must come from one that the system
// trusts, or from that of the user's last sign-in at these servers. Find and SignIn together take at most timeout.
//
// If a member is not verified and no other one answers, the error is a *connect.StrangerError.
func Find(ctx context.Context, servers string, ca []byte, timeout time.Duration) (*Members, error) {
	s, err := parseEncrypted(servers)
	if err != nil {
		return nil, err
	}
	s.CA = ca
	if ca == nil {
		s.Identity = knownAuthority(s.Servers)
	}
	m := &Members{Servers: s.Servers, left: timeout}
	if m.transport, err = s.Transport(); err != nil {
		return nil, err
	}
	return m, m.advance(ctx)
}

// HasDirectory reports whether the servers say that they have a directory. They are not verified, so the answer is good for
// nothing but the choice of a prompt.
func HasDirectory(ctx context.Context, servers string) bool {
	s, err := parseEncrypted(servers)
	if err != nil {
		return false
	}
	s.Identity = anonymous(func(string, []*x509.Certificate) error { return nil })
	m := &Members{Servers: s.Servers, left: answerTime}
	if m.transport, err = s.Transport(); err != nil {
		return false
	}
	defer m.transport.CloseIdleConnections()
	return m.advance(ctx) == nil
}

// HasSession reports whether what printq login has kept for a list of servers is a session, and not an access token.
func HasSession(servers string) bool {
	s, err := connect.Parse(servers)
	if err != nil {
		return false
	}
	kept := Sources{}.Identity(s.Servers).current()
	_, err = access.ParseToken(kept)
	return kept != "" && err != nil
}

// parseEncrypted parses a list of servers, which must use TLS. So must those on this machine: while a member is down, any user
// can listen on its port.
func parseEncrypted(servers string) (*connect.Settings, error) {
	s, err := connect.Parse(servers)
	if err != nil {
		return nil, err
	}
	if strings.Contains(servers, "http://") {
		return nil, errors.New("a password is sent only encrypted: use https://")
	}
	for i, server := range s.Servers {
		if s.IsSocket(server) {
			return nil, errors.New("whoever can open a data directory needs no password: name a member as HOST or HOST:PORT")
		}
		s.Servers[i] = strings.Replace(server, "http://", "https://", 1)
	}
	return s, nil
}

// answerTime is how long a member has to say whether it has a directory.
const answerTime = 10 * time.Second

// share returns how long the next request may take. A member that hangs must leave time for those after it.
func (m *Members) share() time.Duration {
	if m.next < len(m.Servers)-1 {
		return m.left / 2
	}
	return m.left
}

// advance skips the members that cannot check a password. It returns an error if none is left.
func (m *Members) advance(ctx context.Context) error {
	for m.next < len(m.Servers) {
		var methods api.SignInMethods
		_, err := m.call(ctx, http.MethodGet, nil, &methods, min(m.share(), answerTime))
		if err == nil && methods.Directory == nil {
			err = fmt.Errorf("%s %w", m.Servers[m.next], errNoDirectory)
		}
		if err == nil {
			return nil
		}
		m.skip(err)
	}
	return m.failure
}

// SignIn exchanges a password for a session, and returns the server that did it. It turns to the next member only if one has given
// no verdict on the password, and asks none twice.
func (m *Members) SignIn(ctx context.Context, name, password string) (*api.Session, string, error) {
	defer m.transport.CloseIdleConnections()
	body, _ := json.Marshal(api.SignIn{Name: name, Password: password, Token: true}) // cannot fail: strings
	for {
		session, server := new(api.Session), m.Servers[m.next]
		resp, err := m.call(ctx, http.MethodPost, body, session, m.share())
		if err == nil {
			return session, server, usable(session.Token, resp)
		}
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Status < http.StatusInternalServerError {
			return nil, "", err
		}
		m.skip(err)
		if err := m.advance(ctx); err != nil {
			return nil, "", err
		}
	}
}

// usable returns an error unless later commands, which have only the session, will recognize the server that sent a response.
func usable(session string, resp *http.Response) error {
	if session == "" {
		return fmt.Errorf("%s has answered without a session", resp.Request.URL.Host)
	}
	if err := (Sources{Token: session}).Identity(nil).Check(resp.Request.URL.Hostname(), resp.TLS.PeerCertificates); err != nil {
		return fmt.Errorf("%s has the site's own certificate, for which --ca is not enough: make this computer trust its issuer (%w)",
			resp.Request.URL.Host, err)
	}
	return nil
}

// skip gives up on the next member, and records why.
func (m *Members) skip(err error) {
	m.next++
	if m.failure == nil || weight(err) > weight(m.failure) {
		m.failure = err
	}
}

// weight says how much a member's failure tells the user.
func weight(err error) int {
	switch {
	case errors.Is(err, client.ErrNoServer):
		return 0
	case errors.Is(err, connect.ErrStranger):
		return 1
	case errors.Is(err, errNoDirectory):
		return 2
	}
	return 3
}

// maxAnswer limits what is read of a response.
const maxAnswer = 1 << 20

// call sends one request to /v1/sign-in at the next member, and decodes the answer into out. The response's body is closed.
func (m *Members) call(ctx context.Context, method string, body []byte, out any, limit time.Duration) (*http.Response, error) {
	began := time.Now()
	defer func() { m.left -= time.Since(began) }()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, m.Servers[m.next]+"/v1/sign-in", bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if body != nil {
		r.Header.Set("Content-Type", "application/json")
	}
	var answer []byte
	resp, err := m.transport.RoundTrip(r)
	if err == nil {
		defer resp.Body.Close()
		answer, err = io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	}
	if stranger, ok := errors.AsType[*connect.StrangerError](err); ok {
		return nil, stranger
	}
	if err != nil {
		return nil, fmt.Errorf("%w: check that printq serve is running at %s (%w)", client.ErrNoServer, r.URL.Host, err)
	}
	if resp.StatusCode == http.StatusOK && json.Unmarshal(answer, out) == nil {
		return resp, nil
	}
	p := new(api.Problem)
	if json.Unmarshal(answer, p) != nil || p.Title == "" {
		p = &api.Problem{Title: resp.Status, Detail: r.URL.String() + " was not answered by printq"}
	}
	p.Status = resp.StatusCode
	return nil, p
}
