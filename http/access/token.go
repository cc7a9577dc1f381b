package access

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"strings"

	"printq/internal/connect"
	"printq/internal/texts"
)

// A Token is the secret with which a client identifies itself: 256 random bits. Its text is
//
//	pq1_SECRET or pq1_SECRET_CA
//
// where SECRET and CA are in base32. CA is the hash of the cluster's certificate authority, by which the client recognises the
// right servers. The servers ignore it.
type Token [32]byte

const tokenPrefix = "pq1_"

var (
	encoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
	errToken = errors.New("an access token begins with " + tokenPrefix + " and has 52 letters and digits after it")
)

// NewToken returns a random token.
func NewToken() (t Token) {
	_, _ = rand.Read(t[:]) // never fails
	return t
}

// AdministratorToken returns the token that a cluster's secret stands for. Whoever can read the secret on a member's host
// administers the cluster, and needs no token of the queue.
func AdministratorToken(secret string) Token {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte("printq administrator 1"))
	return Token(mac.Sum(nil))
}

// ParseToken reads a token's text.
func ParseToken(text string) (t Token, err error) {
	text, ok := strings.CutPrefix(strings.ToLower(texts.Word([]byte(text))), tokenPrefix)
	secret, _, _ := strings.Cut(text, "_")
	raw, err := encoding.DecodeString(secret)
	if !ok || err != nil || len(raw) != len(t) {
		return t, errToken
	}
	return Token(raw), nil
}

// AuthorityIn returns the hash of the certificate authority in a token's text. Without one, ok is false.
func AuthorityIn(text string) (hash [32]byte, ok bool) {
	return connect.AuthorityIn(texts.Word([]byte(text)))
}

// String returns the token's text, without a CA.
func (t Token) String() string { return tokenPrefix + encoding.EncodeToString(t[:]) }

// WithAuthority returns the token's text with the hash of the cluster's certificate authority.
func (t Token) WithAuthority(hash [32]byte) string { return WithAuthority(t.String(), hash) }

// Hash returns what the queue keeps of the token.
func (t Token) Hash() [32]byte { return sha256.Sum256(t[:]) }
