package site

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"printq/internal/disk"
	"printq/internal/disk/boltfile"
	"printq/internal/wait"
	"printq/printer/site/tunnel"
)

const (
	siteFile = "site.json"
	// joiningFile has the key before the cluster has taken it. If the answer is lost, the same code still works with that key.
	joiningFile = "joining.json"
	// joinRounds is how often each address is tried.
	joinRounds = 3
)

// ErrNotJoined means that a directory belongs to no site.
var ErrNotJoined = errors.New("this computer has not joined a site: run printq site join CODE")

// An enrolment is what an agent knows of its cluster. Its JSON is the format of site.json.
type enrolment struct {
	Site string `json:"site"`
	// Seed is the private key (RFC 8032), and Code the hash of the code with which it has joined.
	Seed []byte `json:"key"`
	Code []byte `json:"code"`
	// These are as in tunnel.Code. The roster's authority replaces the code's.
	Authority []byte        `json:"authority"`
	Addresses []string      `json:"addresses"`
	Follow    bool          `json:"follow,omitempty"`
	Roster    tunnel.Roster `json:"roster,omitzero"`
}

func readEnrolment(path string) (e enrolment, err error) {
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return e, ErrNotJoined
	} else if err != nil {
		return e, err
	}
	if json.Unmarshal(b, &e) != nil || len(e.Seed) != ed25519.SeedSize || len(e.Authority) != len(tunnel.Code{}.Authority) || len(e.Addresses) == 0 {
		return enrolment{}, fmt.Errorf("%s is corrupt: get a code from printq site renew, and run printq site join with it", path)
	}
	return e, nil
}

func (e enrolment) write(path string) error {
	b, err := json.MarshalIndent(e, "", "  ")
	if err != nil {
		return err
	}
	return disk.WritePrivate(path, ".site-", append(b, '\n'), disk.Replace)
}

// dialer returns what makes tunnels with the site's key.
func (e enrolment) dialer(proxy *url.URL) (tunnel.Dialer, error) {
	key, template := ed25519.NewKeyFromSeed(e.Seed), new(x509.Certificate)
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return tunnel.Dialer{Certificate: tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, Authority: [32]byte(e.Authority), Proxy: proxy}, err
}

// learn takes over a roster unless it is older than the known one, and reports whether anything but its index has changed.
func (e *enrolment) learn(r tunnel.Roster) bool {
	if len(r.Members) == 0 || r.Cluster == e.Roster.Cluster && r.Index < e.Roster.Index {
		return false
	}
	news := !r.Same(e.Roster)
	e.Roster = r
	if len(r.Authority) == len(e.Authority) {
		e.Authority = r.Authority
	}
	return news
}

// addresses returns where to ask for a member, in the order in which to try them.
func (e enrolment) addresses(o Options, member uint64) []string {
	if len(o.Addresses) > 0 {
		return o.Addresses
	}
	var list []string
	for _, m := range e.Roster.Members {
		switch {
		case !e.Follow || tunnel.CheckAddress(m.Address) != nil:
		case m.ID == member:
			list = slices.Insert(list, 0, m.Address)
		default:
			list = append(list, m.Address)
		}
	}
	for _, address := range e.Addresses {
		if !slices.Contains(list, address) {
			list = append(list, address)
		}
	}
	return list
}

// NameIn returns the site that a directory belongs to, or "" if there is none.
func NameIn(dir string) string {
	e, _ := readEnrolment(filepath.Join(dir, siteFile))
	return e.Site
}

// Join makes a directory that of the code's site, with a new key. It may be repeated with the same code. The heads' stores are kept, and so is
// an earlier enrolment if the code is refused. An agent that runs there has to be started again.
func Join(ctx context.Context, o Options, code tunnel.Code) error {
	if err := o.Check(); err != nil {
		return err
	}
	e, err := prepare(o.Dir, code)
	if err != nil {
		return fmt.Errorf("save the site's key: %w", err)
	}
	proxy, _ := o.proxy() // checked
	dialer, err := e.dialer(proxy)
	if err != nil {
		return err
	}
	welcome, err := present(ctx, dialer, e.addresses(o, 0), tunnel.Hello{Software: o.Version, Secret: code.Secret[:]})
	if err != nil {
		return err
	}
	e.Site = welcome.Site
	e.learn(welcome.Roster)
	if err := e.write(filepath.Join(o.Dir, siteFile)); err != nil {
		return fmt.Errorf("save the site's key: %w: run the command again with the same code", err)
	}
	_ = os.Remove(filepath.Join(o.Dir, joiningFile)) // it has the same key
	return nil
}

// prepare returns the enrolment for a code, with a key that is on the disk.
func prepare(dir string, code tunnel.Code) (enrolment, error) {
	hash := code.Hash()
	for _, name := range []string{siteFile, joiningFile} {
		if e, err := readEnrolment(filepath.Join(dir, name)); err == nil && bytes.Equal(e.Code, hash[:]) {
			return e, nil
		}
	}
	e := enrolment{Site: code.Site, Seed: make([]byte, ed25519.SeedSize), Code: hash[:], Authority: code.Authority[:], Addresses: code.Addresses, Follow: code.Follow}
	_, _ = rand.Read(e.Seed) // never fails
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return e, err
	}
	return e, e.write(filepath.Join(dir, joiningFile))
}

// present says hello at one address after the other, until a member answers.
func present(ctx context.Context, dialer tunnel.Dialer, addresses []string, hello tunnel.Hello) (tunnel.Welcome, error) {
	failures := make([]error, len(addresses))
	began := time.Now()
	for round := 0; round < joinRounds && time.Since(began) < 2*tunnel.HandshakeTimeout; round++ {
		if wait.Sleep(ctx, time.Duration(round)*time.Second) != nil {
			return tunnel.Welcome{}, ctx.Err()
		}
		for i, address := range addresses {
			line, err := dialer.Dial(ctx, address, 0, hello)
			if refusal, refused := errors.AsType[tunnel.Refusal](err); refused {
				return tunnel.Welcome{}, refusal
			} else if err == nil {
				line.Close()
				return line.Welcome, nil
			}
			failures[i] = err
		}
		if !slices.ContainsFunc(failures, func(err error) bool { return !errors.Is(err, tunnel.ErrProxyRules) }) {
			return tunnel.Welcome{}, fmt.Errorf("%w: %w", ErrUnreachable, errors.Join(failures...))
		}
	}
	return tunnel.Welcome{}, fmt.Errorf("%w, so try the same code again later: %w", ErrUnreachable, errors.Join(failures...))
}

// ErrUnreachable means that no member has answered.
var ErrUnreachable = errors.New("the cluster cannot be reached")

// lockDir keeps a second agent out of a directory, which the cluster would take for a clone. bbolt has the lock for every system.
func lockDir(dir string) (io.Closer, error) {
	lock, err := boltfile.Open(filepath.Join(dir, "lock.db"), bbolt.Options{Timeout: time.Second})
	if errors.Is(err, berrors.ErrTimeout) {
		return nil, fmt.Errorf("%s is in use: another agent runs there", dir)
	} else if errors.Is(err, boltfile.ErrDamaged) {
		return nil, fmt.Errorf("%w; delete it, since it holds no data", err)
	} else if err != nil {
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	return lock, nil
}
