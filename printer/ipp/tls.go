package ipp

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"time"

	"printq/internal/notify/expiry"
	"printq/internal/text/typed"
	"printq/printer/reach"
)

// handshake returns the connection with TLS. Nothing of a request is sent before that, so every error is a dialError.
func handshake(ctx context.Context, conn net.Conn, config *tls.Config, limit time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	secure := tls.Client(conn, config)
	err := secure.HandshakeContext(ctx)
	if err == nil {
		return secure, nil
	}
	_ = conn.Close()
	return nil, &dialError{fmt.Errorf("TLS: %w%s", err, remedy(err))}
}

// remedy returns what to add to the error of a handshake.
func remedy(err error) string {
	if bad, ok := errors.AsType[*tls.CertificateVerificationError](err); ok && len(bad.UnverifiedCertificates) > 0 {
		return fmt.Sprintf("; if this is the right printer, add ?pin=%s to its URI, or ?ca=FILE with the certificate of its issuer",
			fingerprint(bad.UnverifiedCertificates[0]))
	}
	switch {
	case errors.Is(err, errOtherKey), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return ""
	case errors.As(err, new(tls.RecordHeaderError)):
		return "; the printer does not speak TLS on this port: name its TLS port, or write ipp://"
	}
	// Old firmware sends an alert, answers in its own version, or just closes the connection.
	return "; the printer probably offers only RSA key exchange or TLS 1.0 and 1.1, which printq refuses as insecure: " +
		"update its firmware or turn on TLS 1.2 with ECDHE there, or write ipp:// on a trusted network"
}

var errOtherKey = errors.New("not the pinned one")

// fingerprint returns the SHA-256 of a certificate's public key, in hex.
func fingerprint(c *x509.Certificate) string {
	sum := sha256.Sum256(c.RawSubjectPublicKeyInfo)
	return hex.EncodeToString(sum[:])
}

// maxCA is the size of the largest file of certificates, in bytes. The system's own has about 200 KiB.
const maxCA = 4 << 20

// tlsConfig returns how the printer is authenticated.
func (a *Address) tlsConfig(policy *reach.Policy) (*tls.Config, error) {
	host, _, _ := net.SplitHostPort(a.Host)
	config := &tls.Config{ServerName: host, VerifyConnection: policy.Certificates().Observer(expiry.Printer, a.Host)}
	if a.CA != "" {
		file, err := policy.ReadFile(a.CA, maxCA)
		if err != nil {
			return nil, fmt.Errorf("read the option ca: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(typed.Text(file)) {
			return nil, fmt.Errorf("read the option ca: %s contains no certificate in PEM", a.CA)
		}
	}
	if a.Pin != nil {
		config.InsecureSkipVerify = true // VerifyConnection is stricter: it checks the key itself
		config.VerifyConnection = func(s tls.ConnectionState) error {
			seen := sha256.Sum256(s.PeerCertificates[0].RawSubjectPublicKeyInfo)
			if subtle.ConstantTimeCompare(seen[:], a.Pin) != 1 {
				return fmt.Errorf("the printer's key is %x, which is %w; if the printer has a new key, write ?pin=%[1]x", seen, errOtherKey)
			}
			return nil
		}
	}
	return config, nil
}
