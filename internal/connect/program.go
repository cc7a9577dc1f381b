package connect

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base32"
	"errors"
	"fmt"
	"net"
	"strings"
	"unicode"
)

// byteOrderMark begins the files that some editors save.
const byteOrderMark = "\ufeff"

// A program is the Identity of a client that was given a token, a CA, both or neither.
type program struct {
	token string
	roots *x509.CertPool // nil: the authority that the token names, or else those of the system
}

func newProgram(s *Settings) (Identity, error) {
	p := program{token: strings.TrimSpace(strings.TrimPrefix(s.Token, byteOrderMark))}
	if strings.ContainsFunc(p.token, func(r rune) bool { return r <= ' ' || r >= unicode.MaxASCII }) {
		return nil, errors.New("an access token is one word of ASCII letters, digits and underscores")
	}
	for _, server := range s.Servers {
		rest, plain := strings.CutPrefix(server, "http://")
		if host, _, _ := strings.Cut(rest, "/"); p.token != "" && plain && !IsLoopback(host) && !s.IsSocket(server) {
			return nil, fmt.Errorf("%s would get the token unencrypted, and others could read it: use https://", server)
		}
	}
	if s.CA != nil {
		if p.roots = x509.NewCertPool(); !p.roots.AppendCertsFromPEM(bytes.TrimPrefix(s.CA, []byte(byteOrderMark))) {
			return nil, errors.New("the CA has no certificate in PEM format: printq ca prints one")
		}
	}
	return p, nil
}

func (p program) Token(string) (token string, sure bool) { return p.token, true }

func (program) CheckPlain(*net.TCPConn) error { return nil }

func (p program) Check(host string, chain []*x509.Certificate) error {
	if hash, ok := AuthorityIn(p.token); ok && p.roots == nil {
		return Verify(host, chain, AuthorityOf(hash, chain))
	}
	return Verify(host, chain, p.roots)
}

// AuthorityIn returns the hash of the certificate authority in a token, pq1_SECRET_CA. Without one, ok is false.
func AuthorityIn(token string) (hash [sha256.Size]byte, ok bool) {
	parts := strings.Split(strings.ToUpper(token), "_")
	raw, err := base32.StdEncoding.WithPadding(base32.NoPadding).DecodeString(parts[len(parts)-1])
	if len(parts) != 3 || err != nil || len(raw) != len(hash) {
		return hash, false
	}
	return [sha256.Size]byte(raw), true
}

// AuthorityOf returns a pool with the certificate of the chain that has the hash, or nil if there is none.
func AuthorityOf(hash [sha256.Size]byte, chain []*x509.Certificate) *x509.CertPool {
	for _, c := range chain {
		if sha256.Sum256(c.Raw) == hash {
			roots := x509.NewCertPool()
			roots.AddCert(c)
			return roots
		}
	}
	return nil
}
