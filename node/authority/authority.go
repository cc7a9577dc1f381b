// Package authority is the certificate authority of a cluster. It signs what members show to clients, so that a client
// that trusts it trusts every member. What members show to each other has nothing to do with it.
package authority

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net/netip"
	"time"
)

// Lifetime is how long a member's certificate is valid.
const Lifetime = 90 * 24 * time.Hour

// An Authority is a certificate and its private key. It never changes and is safe for concurrent use.
type Authority struct {
	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// New makes the authority of a cluster.
func New(cluster string) (*Authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		SerialNumber: serial(),
		Subject:      pkix.Name{CommonName: "printq cluster " + cluster, SerialNumber: time.Now().UTC().Format(madeLayout)},
		// Fixed dates, because the clock of the member that makes it may be wrong.
		NotBefore: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), NotAfter: time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC),
		KeyUsage: x509.KeyUsageCertSign, BasicConstraintsValid: true, IsCA: true, MaxPathLenZero: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		return nil, err
	}
	certificate, err := x509.ParseCertificate(der)
	return &Authority{certificate, key}, err
}

// Parse reads what Encode has written.
func Parse(text []byte) (*Authority, error) {
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		return nil, fmt.Errorf("read certificate authority: %w", err)
	}
	key, ok := pair.PrivateKey.(*ecdsa.PrivateKey)
	if !ok || !pair.Leaf.IsCA {
		return nil, errors.New("read certificate authority: this is another kind of certificate")
	}
	return &Authority{pair.Leaf, key}, nil
}

// Encode returns the certificate and the private key in PEM. Only members may have it.
func (a *Authority) Encode() ([]byte, error) {
	key, err := x509.MarshalPKCS8PrivateKey(a.key)
	if err != nil {
		return nil, err
	}
	return append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), a.Certificate()...), nil
}

// Certificate returns the certificate in PEM, for clients to trust.
func (a *Authority) Certificate() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.certificate.Raw})
}

// Hash returns the SHA-256 of the certificate, by which a client that was told it recognises the authority.
func (a *Authority) Hash() [sha256.Size]byte { return sha256.Sum256(a.certificate.Raw) }

// Secret derives a secret that the cluster's members share, and nobody else knows, for one purpose.
func (a *Authority) Secret(purpose string) []byte {
	key, err := a.key.Bytes()
	if err != nil {
		panic(err) // a key on P-256 has them
	}
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(purpose))
	return mac.Sum(nil)
}

// Sign makes a key and a certificate for a server that clients call by these names, which are host names or addresses.
// It is valid from an hour before now, for clients whose clocks are behind, until Lifetime after now. The authority's
// own certificate follows in the chain.
func (a *Authority) Sign(now time.Time, names ...string) (*tls.Certificate, error) {
	if len(names) == 0 {
		return nil, errors.New("sign certificate: the server has no name")
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	return a.sign(key, serial(), now.Add(-time.Hour), now.Add(Lifetime), names)
}

// sign makes the certificate for a server's key.
func (a *Authority) sign(key *ecdsa.PrivateKey, number *big.Int, from, until time.Time, names []string) (*tls.Certificate, error) {
	template := &x509.Certificate{
		SerialNumber: number, Subject: pkix.Name{CommonName: "printq"}, NotBefore: from, NotAfter: until,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, BasicConstraintsValid: true,
	}
	for _, name := range names {
		if ip, err := netip.ParseAddr(name); err == nil {
			template.IPAddresses = append(template.IPAddresses, ip.AsSlice())
		} else {
			template.DNSNames = append(template.DNSNames, name)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.certificate, &key.PublicKey, deterministic{a.key})
	if err != nil {
		return nil, fmt.Errorf("sign certificate for %q: %w", names, err)
	}
	leaf, err := x509.ParseCertificate(der)
	return &tls.Certificate{Certificate: [][]byte{der, a.certificate.Raw}, PrivateKey: key, Leaf: leaf}, err
}

func serial() *big.Int {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	return serialOf(b)
}

func serialOf(b [16]byte) *big.Int {
	b[0] = b[0]&0x7f | 1 // positive, and of full length
	return new(big.Int).SetBytes(b[:])
}
