// Package expiry says when to warn of the end of a certificate or an access token (R35), and remembers the certificates of the
// servers that a member connects to.
package expiry

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	day = 24 * time.Hour
	// notice is how long before its end something is announced.
	notice = 30 * day
	// briefToken is the longest life of a token that is never announced. It is a day and a margin, because the client's clock
	// sets a token's end, and the leader's clock sets its beginning.
	briefToken = day + 5*time.Minute
)

// A Kind says what expires. It is a label of metrics.
type Kind string

// All kinds but Token are certificates.
const (
	Token     Kind = "token"
	Member    Kind = "member"
	Directory Kind = "directory"
	Provider  Kind = "provider"
	Printer   Kind = "printer"
	Target    Kind = "target"
)

// An Item is something that expires.
type Item struct {
	Kind Kind
	// Name is that of the token, or the file or server that has the certificate.
	Name string
	// Issuer names the authority whose certificate ends before that of the server; empty: none does.
	Issuer      string
	From, Until time.Time
}

// Due reports whether it is time to warn. What is meant to be short-lived is announced late: a token in the last third of its
// life, and a certificate for up to a week in the last quarter, when a program should have renewed it. A token for up to a day,
// such as one for a shift, is meant to expire, and is never due.
func (i Item) Due(now time.Time) bool {
	ahead, life := notice, i.Until.Sub(i.From)
	switch {
	case i.Kind == Token && life <= briefToken:
		return false
	case i.Kind == Token:
		ahead = min(notice, life/3)
	case life <= 7*day:
		ahead = life / 4
	}
	return i.Until.Sub(now) <= ahead
}

// OfChain returns the certificate that ends first in a chain, which begins with that of the server.
func OfChain(kind Kind, name string, chain []*x509.Certificate) Item {
	first := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	i := Item{Kind: kind, Name: name, From: first.NotBefore, Until: first.NotAfter}
	if first != chain[0] {
		i.Issuer = first.Subject.String()
	}
	return i
}

// maxServers bounds what Servers remembers.
const maxServers = 20_000

// Servers remembers the certificate of each server for a day after the last handshake. The zero value is ready for use.
type Servers struct {
	mu   sync.Mutex // guards seen
	seen map[string]sighting
}

type sighting struct {
	Item
	at time.Time
}

// Observer returns a tls.Config.VerifyConnection that notes a server's certificate and refuses nothing. With an empty name, the
// one from the handshake counts. It returns nil if s is nil.
func (s *Servers) Observer(kind Kind, name string) func(tls.ConnectionState) error {
	if s == nil {
		return nil
	}
	return func(state tls.ConnectionState) error {
		var best Item
		for _, chain := range state.VerifiedChains { // one valid chain is enough
			if i := OfChain(kind, name, chain); i.Until.After(best.Until) {
				best = i
			}
		}
		if best.Kind != "" {
			best.Name = cmp.Or(name, state.ServerName, state.PeerCertificates[0].Subject.String())
			s.note(best)
		}
		return nil
	}
}

func (s *Servers) note(i Item) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen == nil {
		s.seen = map[string]sighting{}
	}
	key := string(i.Kind) + " " + i.Name
	if _, known := s.seen[key]; known || len(s.seen) < maxServers {
		s.seen[key] = sighting{i, time.Now()}
	}
}

// Items returns the certificates, in no order.
func (s *Servers) Items() (items []Item) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.seen, func(_ string, x sighting) bool { return time.Since(x.at) > day })
	for _, x := range s.seen {
		items = append(items, x.Item)
	}
	return items
}
