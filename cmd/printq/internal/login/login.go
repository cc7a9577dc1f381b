// Package login finds the access token that the command line shows to a server, and by which it recognises the server.
//
// It takes the first of these that exists:
//
//  1. the variable PRINTQ_TOKEN;
//  2. the token that printq login has kept for the server;
//  3. for a server on this machine, the administrator's token, if this user can read the cluster's secret.
//
// A token leaves this machine only encrypted.
package login

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"

	"printq/cmd/printq/internal/client"
	"printq/cmd/printq/internal/secret"
	"printq/http"
	"printq/http/access"
	"printq/internal/typed"
)

// Env is the environment variable that may hold a token.
const Env = "PRINTQ_TOKEN"

// Sources are where to look.
type Sources struct {
	Token  string // of the variable Env
	Secret secret.Source
}

// Identity returns who the user is for a list of servers, which belong to one cluster. An error in a file of this user counts
// like its absence: the server will say what is missing.
func (s Sources) Identity(servers []string) *Identity {
	i := &Identity{token: typed.Word([]byte(s.Token)), named: s.Token != "", secret: s.Secret}
	if i.token == "" {
		kept, _ := read()
		i.token, i.named = choose(kept, servers)
	}
	return i
}

// choose returns the token that was kept for one of the servers. If none was, the user may mean other members of the cluster
// of which there is a token. That is not clear if there are several.
func choose(kept map[string]string, servers []string) (token string, named bool) {
	for _, server := range servers {
		if kept[server] != "" {
			return kept[server], true
		}
	}
	clusters := map[[32]byte]string{}
	for _, token := range kept {
		if hash, ok := access.AuthorityIn(token); ok {
			clusters[hash] = token
		}
	}
	if len(clusters) != 1 {
		return "", false
	}
	for _, token = range clusters {
	}
	return token, false
}

// An Identity is a client.Identity.
type Identity struct {
	token  string // empty: none
	named  bool   // the user has given the token for these servers
	secret secret.Source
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

// Token implements client.Identity.
func (i *Identity) Token(server string) (token string, sure bool) {
	here := onThisHost(server)
	switch {
	case !here && !isEncrypted(server):
		return "", false
	case i.token != "" && (i.named || !here):
		return i.token, true
	case here:
		return i.administratorToken(), false
	}
	return "", false
}

// Check implements client.Identity. A server has to show the certificate authority that the token names. If the
// administrator has given it another certificate, it has to be one that the system trusts, and the user must have named the
// server.
func (i *Identity) Check(host string, chain []*x509.Certificate) error {
	hash, ok := access.AuthorityIn(i.token)
	for _, c := range chain {
		if ok && sha256.Sum256(c.Raw) == hash {
			roots := x509.NewCertPool()
			roots.AddCert(c)
			return client.Verify(host, chain, roots)
		}
	}
	if i.token != "" && !i.named {
		return errors.New("its certificate comes from another authority than that of your access token")
	}
	return client.Verify(host, chain, nil)
}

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

// Keep stores the token for a server in this user's configuration folder. Only the user can read the file.
func Keep(server, token string) error {
	kept, err := read()
	if err != nil {
		return err
	}
	kept[server] = token
	raw, err := json.MarshalIndent(kept, "", "  ")
	if err != nil {
		return err
	}
	path, err := file()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "tokens-") // mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(append(raw, '\n'))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// read returns the kept tokens by server.
func read() (map[string]string, error) {
	kept := map[string]string{}
	path, err := file()
	if err != nil {
		return kept, err
	}
	raw, err := typed.ReadFile(path)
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

func file() (string, error) {
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", fmt.Errorf("this user has no folder for tokens: %w: set %s instead", err, Env)
	}
	return filepath.Join(dir, "printq", "tokens.json"), nil
}
