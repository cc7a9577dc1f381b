package access

import (
	"errors"
	"strings"

	"printq/internal/texts"
)

// An Invitation is what a new member needs to join a cluster. Its text is one word without punctuation: pqjoin1 and, in
// base32, the three fields one after the other.
type Invitation struct {
	// Secret admits one member. The queue keeps its hash.
	Secret Token
	// Authority is the hash of the cluster's certificate authority, by which the new member recognises the servers.
	Authority [32]byte
	// Servers are addresses of members, HOST:PORT.
	Servers []string
}

const invitationPrefix = "pqjoin1"

var errInvitation = errors.New("an invitation is one word that begins with " + invitationPrefix +
	", as printq member add prints it: check that all of it was copied")

// ParseInvitation reads an invitation's text.
func ParseInvitation(text string) (i Invitation, err error) {
	text, ok := strings.CutPrefix(strings.ToLower(texts.Word([]byte(text))), invitationPrefix)
	raw, err := encoding.DecodeString(text)
	const fixed = len(i.Secret) + len(i.Authority)
	if !ok || err != nil || len(raw) <= fixed {
		return i, errInvitation
	}
	copy(i.Secret[:], raw)
	copy(i.Authority[:], raw[len(i.Secret):])
	i.Servers = strings.Split(string(raw[fixed:]), ",")
	return i, nil
}

// String returns the invitation's text.
func (i Invitation) String() string {
	raw := append(i.Secret[:], i.Authority[:]...)
	return invitationPrefix + encoding.EncodeToString(append(raw, strings.Join(i.Servers, ",")...))
}
