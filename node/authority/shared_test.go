package authority

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

const day = 24 * time.Hour

// A desktop follows the rule of CUPS 2.4: it remembers the first certificate until that expires, and accepts another one only
// if it expires later.
type desktop struct{ known *x509.Certificate }

func (d *desktop) accepts(c *tls.Certificate) bool {
	if d.known != nil && !d.known.Equal(c.Leaf) && !c.Leaf.NotAfter.After(d.known.NotAfter) {
		return false
	}
	if d.known == nil || d.known.NotAfter.Before(time.Now()) {
		d.known = c.Leaf
	}
	return c.Leaf.VerifyHostname("print.example") == nil && time.Now().After(c.Leaf.NotBefore) && time.Until(c.Leaf.NotAfter) > 90*day
}

// For two years a new desktop comes each week, and all of them print at any member. The first one has seen a member's own
// certificate before, and the authority is replaced now and then.
func TestSharedCertificateSatisfiesCUPS(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAuthority(t)
		time.Sleep(29 * day)
		own, err := a.Sign(time.Now(), "print.example")
		if err != nil {
			t.Fatal(err)
		}
		desktops := []*desktop{{own.Leaf}}
		for week := range 104 {
			desktops = append(desktops, &desktop{})
			for member := range 2 {
				text, _ := a.Encode()
				copied, _ := Parse(text)
				c, err := copied.Shared(time.Now().Add(time.Duration(member)*time.Millisecond), "print.example")
				if err != nil {
					t.Fatal(err)
				}
				for i, d := range desktops {
					if !d.accepts(c) {
						t.Fatalf("week %d: desktop %d knows a certificate until %v, and refuses member %d's until %v", week, i, d.known.NotAfter, member, c.Leaf.NotAfter)
					}
				}
			}
			if time.Sleep(7 * day); week%25 == 1 {
				a = newAuthority(t)
			}
		}
	})
}

func TestSharedCertificateWithSlowClock(t *testing.T) {
	a := newAuthority(t)
	maker, _ := a.Shared(time.Now(), "10.0.0.10")
	slow, _ := a.Shared(time.Now().Add(-time.Minute), "10.0.0.10")
	if !bytes.Equal(maker.Certificate[0], slow.Certificate[0]) || slow.Leaf.VerifyHostname("10.0.0.10") != nil {
		t.Errorf("the certificates end at %v and %v", maker.Leaf.NotAfter, slow.Leaf.NotAfter)
	}
}

// Members that were built with different versions of printq or Go must agree. The authority does not say when it was made.
func TestSharedCertificateNeverChanges(t *testing.T) {
	text, err := os.ReadFile("testdata/authority.pem")
	if err != nil {
		t.Fatal(err)
	}
	a, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	c, err := a.Shared(time.Date(2030, 6, 1, 0, 0, 0, 0, time.UTC), "print.example")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprintf("%x", sha256.Sum256(c.Certificate[0])), "e70a1d070473d1215a5581f2052b2b9036f6161cf4b9179b82e2cdc47f236663"; got != want {
		t.Errorf("the certificate has the hash %s, want %s", got, want)
	}
	if err := c.Leaf.CheckSignatureFrom(a.certificate); err != nil {
		t.Error(err)
	}
}
