package ldaptest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Certificate writes ca.pem, and cert.pem and key.pem for a server at ip, into dir. It returns the path of ca.pem, and a
// configuration for both sides of a connection.
func Certificate(t testing.TB, dir string, ip net.IP) (caFile string, config *tls.Config) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("make a certificate: %v", err)
		}
	}
	write := func(name, kind string, der []byte, err error) {
		t.Helper()
		must(err)
		must(os.WriteFile(filepath.Join(dir, name), pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
	}
	caKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(err)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(err)
	from, to := time.Now().Add(-time.Hour), time.Now().Add(48*time.Hour)

	ca := &x509.Certificate{
		Subject: pkix.Name{CommonName: "Example Directory CA"}, NotBefore: from, NotAfter: to,
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, ca, ca, caKey.Public(), caKey)
	write("ca.pem", "CERTIFICATE", der, err)
	ca, err = x509.ParseCertificate(der)
	must(err)

	server := &x509.Certificate{Subject: pkix.Name{CommonName: ip.String()}, NotBefore: from, NotAfter: to, IPAddresses: []net.IP{ip}}
	cert, err := x509.CreateCertificate(rand.Reader, server, ca, key.Public(), caKey)
	write("cert.pem", "CERTIFICATE", cert, err)
	der, err = x509.MarshalPKCS8PrivateKey(key)
	write("key.pem", "PRIVATE KEY", der, err)

	config = &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: key}}}
	config.RootCAs.AddCert(ca)
	return filepath.Join(dir, "ca.pem"), config
}
