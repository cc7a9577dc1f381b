// Package login finds the access token that the command line shows to a server, and by which it recognises the server.
//
// It takes the first of these that exists:
//
//  1. the variable PRINTQ_TOKEN;
//  2. the token that printq login has kept for the server, or for another member of its cluster;
//  3. for a server on this machine, the administrator's token, if this user can read the cluster's secret. See [Identity.CheckPlain].
//
// A token leaves this machine only encrypted. The session that a person gets for a directory password is kept and used like a
// token. The password itself is not kept, and goes only to a verified server: see [Members].
package login

import (
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"printq/cmd/printq/internal/config"
	"printq/http"
	"printq/http/access"
	"printq/internal/connect"
	"printq/internal/disk"
	"printq/internal/texts"
)

// Env is the environment variable that may hold a token.
const Env = "PRINTQ_TOKEN"

// Sources are where to look.
type Sources struct {
	Token  string // of the variable Env
	Secret config.SecretSource
}

// Identity returns who the user is for a list of servers, which belong to one cluster. An error in a file of this user counts
// like its absence: the server will say what is missing.
func (s Sources) Identity(servers []string) *Identity {
	i := &Identity{token: texts.Word([]byte(s.Token)), named: s.Token != "", secret: s.Secret}
	if i.named {
		return i
	}
	kept, _ := read()
	for _, server := range servers {
		if kept[server] != "" {
			i.token, i.named = kept[server], true
			return i
		}
	}
	// The user may mean other members of a cluster for which there is a token.
	i.candidates, i.local = clusterTokens(kept), s.localTokens(kept)
	if len(i.candidates) == 1 {
		i.token = i.candidates[0]
	}
	return i
}

// An Identity is a connect.Identity.
type Identity struct {
	token string // empty: none, or one of the candidates
	named bool   // the user has given the token for these servers
	// candidates are the kept tokens, one for each cluster; local are those that count on this machine.
	candidates, local []string
	recognized        atomic.Pointer[string] // the candidate whose authority a server has shown; empty: none may be
	secret            config.SecretSource
	// administrator is the token for servers on this machine; nil: the secret was not found yet.
	administrator atomic.Pointer[string]
}

// administratorToken returns the token for servers on this machine, or "" if this user cannot read the secret. It looks again
// for each request until it finds one: a member that starts at the same time may be about to make it.
func (i *Identity) administratorToken() string {
	if token := i.administrator.Load(); token != nil {
		return *token
	}
	text, err := i.secret.Find()
	if err != nil {
		return ""
	}
	token := access.AdministratorToken(text).String()
	i.administrator.Store(&token)
	return token
}

// Token implements connect.Identity.
func (i *Identity) Token(server string) (token string, sure bool) {
	here := onThisHost(server)
	switch {
	case !here && !isEncrypted(server):
		return "", false
	case i.named:
		return i.token, true
	case !isEncrypted(server):
		return i.administratorToken(), false
	}
	if i.token == "" && i.recognized.Load() == nil {
		if token := recognize(server, i.candidates); token != "" {
			i.recognized.CompareAndSwap(nil, &token)
		}
	}
	token = i.current()
	if here && !slices.ContainsFunc(i.local, func(t string) bool { return sameCluster(t, token) }) {
		return i.administratorToken(), false
	}
	return token, token != ""
}

// current returns the token for the servers' cluster, or "". Once it has returned one, that does not change.
func (i *Identity) current() string {
	if token := i.recognized.Load(); token != nil {
		return *token
	}
	return i.token
}

// Check implements connect.Identity. A server has to show the certificate authority that the token names. If the
// administrator has given it another certificate, it has to be one that the system trusts, and the user or, at printq login,
// the cluster must have named the server.
func (i *Identity) Check(host string, chain []*x509.Certificate) error {
	token := i.current()
	if roots := authorityOf(token, chain); roots != nil {
		return connect.Verify(host, chain, roots)
	}
	if token != "" && !i.named {
		return errOtherAuthority
	}
	if err := connect.Verify(host, chain, nil); err != nil || token != "" {
		return err
	}
	// This connection has shown no cluster's authority, and may be used again: no token may be recognized from now on.
	if !i.recognized.CompareAndSwap(nil, new(string)) && i.current() != "" {
		return errOtherAuthority
	}
	return nil
}

var errOtherAuthority = errors.New("its certificate comes from another authority than that of your access token")

// CheckServer returns an error if no token may be sent to a server.
func CheckServer(server string) error {
	if !onThisHost(server) && !isEncrypted(server) {
		return fmt.Errorf("%s would get the token unencrypted, and others could read it: use https://", server)
	}
	return nil
}

func onThisHost(server string) bool {
	u, err := url.Parse(server)
	return err == nil && http.IsLoopback(u.Host)
}

func isEncrypted(server string) bool {
	u, err := url.Parse(server)
	return err == nil && u.Scheme == "https"
}

// Keep stores the token for a server in this user's configuration folder. Only the user can read the file. The token
// replaces earlier ones for its cluster, and also counts for the given members, unless another cluster has their addresses.
func Keep(server, token string, members ...string) error {
	kept, err := read()
	if err != nil {
		return err
	}
	for other, old := range kept {
		if sameCluster(old, token) {
			kept[other] = token
		}
	}
	for _, member := range members {
		if member != server && (kept[member] == "" || kept[member] == kept[server]) {
			kept[member] = token
		}
	}
	kept[server] = token
	return save(tokensFile, kept)
}

// The files in this user's configuration folder. Each has a text for each server.
const (
	tokensFile = "tokens.json"
	// authoritiesFile has what printq logout leaves of a token: the hash of its certificate authority, in hexadecimal.
	authoritiesFile = "authorities.json"
)

// save replaces a file by one that only the user can read.
func save(name string, byServer map[string]string) error {
	raw, err := json.MarshalIndent(byServer, "", "  ")
	if err != nil {
		return err
	}
	path, err := file(name)
	if err != nil {
		return err
	}
	return disk.WritePrivate(path, "tokens-", append(raw, '\n'), os.Rename)
}

// read returns the kept tokens by server.
func read() (map[string]string, error) { return load(tokensFile) }

func load(name string) (map[string]string, error) {
	kept := map[string]string{}
	path, err := file(name)
	if err != nil {
		return kept, err
	}
	raw, err := texts.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return kept, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &kept)
	}
	if err != nil {
		return map[string]string{}, fmt.Errorf("read the tokens of printq login in %s: %w", path, err)
	}
	return kept, nil
}

func file(name string) (string, error) {
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", fmt.Errorf("this user has no folder for tokens: %w: set %s instead", err, Env)
	}
	return filepath.Join(dir, "printq", name), nil
}
