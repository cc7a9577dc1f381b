package ipp

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"time"

	"printq/internal/expiry"
	"printq/internal/texts"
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
		return fmt.Sprintf("; if this is the right printer, add pin=%s to its URI, or ca=FILE with the certificate of its issuer, in a file that --device-path allows",
			reach.PinOf(bad.UnverifiedCertificates[0]))
	}
	return reach.PinRemedy(err, "write ipp://")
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
		if !config.RootCAs.AppendCertsFromPEM(texts.Saved(file)) {
			return nil, fmt.Errorf("read the option ca: %s contains no certificate in PEM", a.CA)
		}
	}
	if a.Pin != nil {
		config.InsecureSkipVerify = true // VerifyConnection is stricter: it checks the key itself
		config.VerifyConnection = reach.Pin(a.Pin).Verify
	}
	return config, nil
}
