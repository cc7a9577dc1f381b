package wire

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"printq/internal/expiry"
	"printq/internal/wait"
	"printq/node/authority"
)

// A Certificate is what the member shows to clients. It changes while the member runs: new connections get the new one,
// open ones keep theirs.
type Certificate interface {
	// Get is a tls.Config's GetCertificate.
	Get(*tls.ClientHelloInfo) (*tls.Certificate, error)
	// Watch keeps the certificate up to date until ctx ends.
	Watch(ctx context.Context)
	// Expiring returns when it ends, or nothing if there is none yet.
	Expiring() []expiry.Item
}

// A signedCertificate comes from the cluster's authority. The member's own is only in memory: after a restart there is a
// new one. For a name that members may share, all of them show the same one.
type signedCertificate struct {
	authority func(context.Context) (*authority.Authority, error)
	ready     func() error    // the member's readiness
	names     func() []string // by which clients reach this member
	shared    []string        // those that other members may have, too
	logger    *slog.Logger
	signed    chan struct{} // closed when current is first set
	current   atomic.Pointer[tls.Certificate]
	byName    atomic.Pointer[map[string]*tls.Certificate] // for each shared name
	// The names in current, and the hash of the authority; only Watch uses them.
	signedFor []string
	signedBy  [sha256.Size]byte
}

// NewSignedCertificate returns a certificate for the member's names that the cluster's authority signs. Shared are the names that
// other members may have, too. Ready returns the member's readiness.
func NewSignedCertificate(of func(context.Context) (*authority.Authority, error), ready func() error, names func() []string, shared []string, logger *slog.Logger) Certificate {
	return &signedCertificate{authority: of, ready: ready, names: names, shared: shared, logger: logger, signed: make(chan struct{})}
}

func (c *signedCertificate) Get(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	c.awaitFirst()
	if byName := c.byName.Load(); byName != nil {
		if shared := (*byName)[calledName(hello)]; shared != nil {
			return shared, nil
		}
	}
	if current := c.current.Load(); current != nil {
		return current, nil
	}
	return nil, errors.New("this member has no certificate yet, because the cluster has not formed")
}

// firstCertificateTimeout is how long a handshake waits for the first certificate. A new member asks the others for the
// authority once a second.
const firstCertificateTimeout = 5 * time.Second

// awaitFirst holds a handshake at a member that is ready before it has a certificate, because load balancers already send
// clients there. A member that is not ready refuses at once, so that clients try the next one.
func (c *signedCertificate) awaitFirst() {
	if c.current.Load() != nil || c.ready() != nil {
		return
	}
	select {
	case <-c.signed:
	case <-time.After(firstCertificateTimeout):
	}
}

// calledName returns the name by which a client calls this member. Most clients do not send an address as a name (RFC 6066 §3).
func calledName(hello *tls.ClientHelloInfo) string {
	if hello.ServerName != "" {
		return CanonicalName(hello.ServerName)
	}
	return CanonicalName(hello.Conn.LocalAddr().String())
}

// certificateInterval is how often a member checks whether its names, its addresses and the authority are still the same.
const certificateInterval = 10 * time.Second

func (c *signedCertificate) Watch(ctx context.Context) {
	wait.NowAndEvery(ctx, certificateInterval, func() {
		a, err := c.authority(ctx)
		if err != nil {
			return // the member is stopping
		}
		if err := errors.Join(c.renewShared(a, time.Now()), c.renew(a, time.Now())); err != nil {
			c.logger.Warn("cannot renew the certificate for clients", "error", err)
		}
	})
}

// renewShared gets the certificates that the shared names have now.
func (c *signedCertificate) renewShared(a *authority.Authority, now time.Time) (err error) {
	byName := map[string]*tls.Certificate{}
	for _, name := range c.shared {
		if byName[name], err = a.Shared(now, name); err != nil {
			return err
		}
	}
	c.byName.Store(&byName)
	return nil
}

// renew replaces the member's own certificate if it is time to. A month before the end is early enough for somebody to notice that it
// does not work, and an hour more keeps the alarm off if it does.
func (c *signedCertificate) renew(a *authority.Authority, now time.Time) error {
	names := c.names()
	if old := c.current.Load(); old != nil && slices.Equal(names, c.signedFor) && a.Hash() == c.signedBy &&
		!now.Before(old.Leaf.NotBefore) && now.Before(old.Leaf.NotAfter.Add(-authority.Lifetime/3-time.Hour)) {
		return nil
	}
	signed, err := a.Sign(now, names...)
	if err != nil {
		return err
	}
	if c.current.Swap(signed) == nil {
		close(c.signed)
	}
	c.signedFor, c.signedBy = names, a.Hash()
	c.logger.Info("clients can use TLS", "names", names, "until", signed.Leaf.NotAfter, "authority_sha256", fmt.Sprintf("%x", a.Hash()))
	return nil
}

func (c *signedCertificate) Expiring() []expiry.Item {
	current := c.current.Load()
	if current == nil {
		return nil
	}
	return []expiry.Item{expiry.OfChain(expiry.Member, "built-in", chainOf(current))}
}

func chainOf(c *tls.Certificate) []*x509.Certificate {
	chain := []*x509.Certificate{c.Leaf}
	for _, raw := range c.Certificate[1:] {
		if issuer, err := x509.ParseCertificate(raw); err == nil {
			chain = append(chain, issuer)
		}
	}
	return chain
}

// CanonicalName returns a host name or an address without its port, in the one spelling that all members agree on.
func CanonicalName(name string) string {
	if host, _, err := net.SplitHostPort(name); err == nil {
		name = host
	}
	if ip, err := netip.ParseAddr(strings.Trim(name, "[]")); err == nil {
		return ip.Unmap().WithZone("").String()
	}
	return strings.ToLower(strings.TrimSuffix(name, "."))
}
