package authority

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"fmt"
	"io"
	"time"
)

// Members of all versions must derive the same certificate, so nothing in this file may change.
const (
	// sharedPeriod is how often a shared certificate is replaced.
	sharedPeriod = 30 * 24 * time.Hour
	// sharedLifetime is long enough for a shared certificate to outlast any that Sign made before. It ends in the middle of a
	// period: CUPS remembers the next certificate when the last one expires, and all members should agree at that moment.
	sharedLifetime = 135 * 24 * time.Hour
	// madeLayout is the format of the time at which an authority was made, in the serial number of its subject.
	madeLayout = "20060102T150405Z"
)

// Shared returns the key and certificate for a host name or address that several members answer to. All members get the same
// bytes without asking each other, and a certificate for a later time expires later.
//
// CUPS needs both: it remembers the first certificate that it sees for a name, and stops the queue at any other that does not
// expire later (httpCredentialsGetTrust in CUPS 2.4). Periods begin when the authority is made, so that this also holds
// for the certificates of a new authority.
func (a *Authority) Shared(now time.Time, name string) (*tls.Certificate, error) {
	scalar := a.Secret("shared key for " + name)
	scalar[0] &= 0x7f // below the order of the curve
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), scalar)
	if err != nil {
		return nil, fmt.Errorf("derive the key for %q: %w", name, err)
	}
	begin := a.periodAt(now)
	number := serialOf([16]byte(a.Secret(fmt.Sprintf("shared serial number for %s at %d", name, begin.Unix()))))
	return a.sign(key, number, begin.Add(-time.Hour), begin.Add(sharedLifetime), []string{name})
}

// periodAt returns when the period began that now lies in.
func (a *Authority) periodAt(now time.Time) time.Time {
	first, err := time.Parse(madeLayout, a.certificate.Subject.SerialNumber)
	if err != nil { // older authorities do not say
		first = a.certificate.NotBefore
	}
	// A member whose clock is a little behind that of the authority's maker is in the first period, too.
	if now.Before(first) && first.Sub(now) < time.Hour {
		return first
	}
	into := (now.Sub(first)%sharedPeriod + sharedPeriod) % sharedPeriod
	return now.Add(-into).UTC()
}

// A deterministic signer gives equal signatures for equal messages (RFC 6979).
type deterministic struct{ *ecdsa.PrivateKey }

// Sign implements crypto.Signer.
func (d deterministic) Sign(_ io.Reader, digest []byte, o crypto.SignerOpts) ([]byte, error) {
	return d.PrivateKey.Sign(nil, digest, o)
}
