package emulator

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"net"
	"sync/atomic"
	"time"
)

// A Key is a printer's key with a self-signed certificate. Its methods are safe for concurrent use.
type Key struct {
	// MaxVersion is the highest version of TLS, such as tls.VersionTLS12. The default is the newest. Set it before serving.
	MaxVersion uint16

	current atomic.Pointer[tls.Certificate]
}

// NewKey returns a random key.
func NewKey() *Key {
	k := new(Key)
	k.Replace()
	return k
}

// Replace makes a new key for the connections that follow.
func (k *Key) Replace() {
	public, private, _ := ed25519.GenerateKey(nil) // the system's random numbers do not fail
	template := &x509.Certificate{NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(10, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		panic(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		panic(err)
	}
	k.Use(tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private, Leaf: leaf})
}

// Use is like Replace, with a given certificate that has its Leaf.
func (k *Key) Use(c tls.Certificate) { k.current.Store(&c) }

// Pin returns the value of the option pin for the current key.
func (k *Key) Pin() string {
	sum := sha256.Sum256(k.current.Load().Leaf.RawSubjectPublicKeyInfo)
	return hex.EncodeToString(sum[:])
}

// Server returns the printer's side of a TLS connection. The first read or write makes the handshake. A nil Key returns conn.
func (k *Key) Server(conn net.Conn) net.Conn {
	if k == nil {
		return conn
	}
	return tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{*k.current.Load()}, MaxVersion: k.MaxVersion})
}

// StartTLS is like [JetDirect.Start], with TLS. A printer may have one port of each kind, or only one of them.
func (p *JetDirect) StartTLS(key *Key) (string, error) { return p.start(key) }

// ServeTLS is like [JetDirect.Serve], with TLS.
func (p *JetDirect) ServeTLS(ln net.Listener, key *Key) error {
	g := newGate(ln, false)
	g.key = key
	if err := p.enter(g); err != nil {
		ln.Close()
		return err
	}
	p.serving.Add(1)
	defer p.serving.Done()
	return p.serve(g)
}

// StartTLSAt is like [JetDirect.StartAt], with TLS.
func (p *JetDirect) StartTLSAt(addr string, key *Key) error {
	g, err := gateAt(addr, p.options.SocketBuffer, func(g *gate) error {
		g.key = key
		return p.enter(g)
	})
	if err == nil {
		p.serving.Go(func() { p.serve(g) })
	}
	return err
}
