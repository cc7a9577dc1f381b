package login

import (
	"crypto/x509"
	"encoding/hex"
	"maps"
	"net"
	"slices"
	"strings"

	"printq/http/access"
	"printq/internal/connect"
)

// An anonymous is a connect.Identity that has no token, and checks servers with this function.
type anonymous func(host string, chain []*x509.Certificate) error

func (anonymous) Token(string) (string, bool) { return "", true }

func (anonymous) CheckPlain(*net.TCPConn) error { return nil }

func (a anonymous) Check(host string, chain []*x509.Certificate) error { return a(host, chain) }

// knownAuthority returns the identity that trusts the system's authorities, and that of the user's last sign-in at one of the
// servers. Those of the user's other clusters do not count: each could sign a certificate for any name.
func knownAuthority(servers []string) anonymous {
	known, _ := load(authoritiesFile)
	kept, _ := read()
	maps.Copy(known, authoritiesIn(kept))
	var hash [32]byte // zero: none
	for _, server := range slices.Backward(servers) {
		for _, name := range spellings(server) {
			if raw, _ := hex.DecodeString(known[name]); len(raw) == len(hash) {
				hash = [32]byte(raw)
			}
		}
	}
	return func(host string, chain []*x509.Certificate) error {
		return connect.Verify(host, chain, connect.AuthorityOf(hash, chain))
	}
}

// spellings returns the URLs under which something may be kept for a server: one on this machine is used with or without TLS.
func spellings(server string) []string {
	_, rest, _ := strings.Cut(server, "://")
	return []string{"http://" + rest, "https://" + rest}
}

// authoritiesIn returns the entries of authoritiesFile for tokens by server.
func authoritiesIn(tokens map[string]string) map[string]string {
	hashes := map[string]string{}
	for server, token := range tokens {
		if hash, ok := access.AuthorityIn(token); ok {
			hashes[server] = hex.EncodeToString(hash[:])
		}
	}
	return hashes
}

// Forget removes the kept tokens for the clusters of the servers or, without servers, for all. It returns the servers that had
// one. Their authorities stay known, so that the next person can sign in with a password.
func Forget(servers ...string) (forgotten []string, err error) {
	kept, err := read()
	if err != nil {
		return nil, err
	}
	gone := maps.Clone(kept)
	maps.DeleteFunc(gone, func(_, token string) bool {
		return len(servers) > 0 && !slices.ContainsFunc(servers, func(server string) bool {
			return slices.ContainsFunc(spellings(server), func(name string) bool { return kept[name] == token || sameCluster(kept[name], token) })
		})
	})
	if len(gone) == 0 {
		return nil, nil
	}
	maps.DeleteFunc(kept, func(server, _ string) bool { return gone[server] != "" })
	if err := save(tokensFile, kept); err != nil {
		return nil, err
	}
	known, _ := load(authoritiesFile)
	maps.Copy(known, authoritiesIn(gone))
	return slices.Sorted(maps.Keys(gone)), save(authoritiesFile, known)
}
