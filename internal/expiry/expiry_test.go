package expiry

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"testing"
	"testing/synctest"
	"time"
)

func TestDue(t *testing.T) {
	end := time.Now()
	for _, row := range []struct {
		kind        Kind
		life, ahead time.Duration
	}{{Token, 365 * day, 30 * day}, {Token, 27 * time.Hour, 9 * time.Hour}, {Member, 365 * day, 30 * day}, {Printer, 47 * day, 30 * day}, {Member, day, 6 * time.Hour}} {
		i := Item{Kind: row.kind, From: end.Add(-row.life), Until: end}
		if i.Due(end.Add(-row.ahead-time.Second)) || !i.Due(end.Add(-row.ahead)) || !i.Due(end.Add(day)) {
			t.Errorf("a %s for %v is not due from %v ahead", row.kind, row.life, row.ahead)
		}
	}
}

func TestBriefTokenIsNeverDue(t *testing.T) {
	end := time.Now()
	for _, life := range []time.Duration{45 * time.Second, 8 * time.Hour, day, day + time.Minute} {
		i := Item{Kind: Token, From: end.Add(-life), Until: end}
		if i.Due(end.Add(-time.Second)) || i.Due(end.Add(time.Hour)) {
			t.Errorf("a token for %v is due", life)
		}
	}
}

func TestServers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cert := func(name string, days time.Duration) *x509.Certificate {
			return &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(days * day)}
		}
		var s Servers
		leaf := cert("leaf", 300)
		err := s.Observer(Directory, "dc")(tls.ConnectionState{
			PeerCertificates: []*x509.Certificate{leaf}, VerifiedChains: [][]*x509.Certificate{{leaf, cert("old", 5)}, {leaf, cert("new", 20)}},
		})
		if items := s.Items(); err != nil || len(items) != 1 || items[0].Issuer != "CN=new" || time.Until(items[0].Until) != 20*day {
			t.Errorf("got %v, %v", items, err)
		}
		if time.Sleep(day + time.Second); len(s.Items()) != 0 {
			t.Error("a server that is no longer used is remembered")
		}
	})
}
