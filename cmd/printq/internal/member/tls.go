package member

import (
	"crypto/tls"
	"errors"
	"fmt"

	"printq/http/wire"
)

// newCertificate opens the administrator's certificate, or else prepares one that the cluster's authority signs.
func (m *Member) newCertificate() (err error) {
	if m.CertFile != "" {
		m.certificate, err = wire.OpenKeyPair(m.CertFile, m.KeyFile, m.logger)
		return err
	}
	m.certificate = wire.NewSignedCertificate(m.node.Authority, m.node.Ready, m.clientNames, m.sharedNames(), m.logger)
	return nil
}

// clientTLS returns the TLS configuration for the ports that clients connect to.
//
// Members send no session tickets. If a connection closes after a ticket and before the first answer, libcups with GnuTLS
// retries the read forever, so a CUPS queue never fails over (OpenPrinting/cups#827, fixed in CUPS 2.4.17).
func (m *Member) clientTLS() *tls.Config {
	return &tls.Config{GetCertificate: m.certificate.Get, SessionTicketsDisabled: true}
}

// checkCertificate reports what is wrong with the administrator's certificate, if there is one.
func (c *Config) checkCertificate() error {
	if c.CertFile == "" && c.KeyFile == "" {
		return nil
	}
	if c.CertFile == "" || c.KeyFile == "" {
		return errors.New("--tls-cert and --tls-key must be given together")
	}
	if _, err := wire.LoadKeyPair(c.CertFile, c.KeyFile); err != nil {
		return fmt.Errorf("--tls-cert and --tls-key: %w", err)
	}
	return nil
}
