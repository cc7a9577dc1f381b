package reach

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"strings"
)

// This file recognizes a printer by its public key. Printers have self-signed certificates, so no authority vouches for them.

// A Pin is the SHA-256 of a public key.
type Pin []byte

// PinOf returns the pin of a certificate's key.
func PinOf(c *x509.Certificate) Pin {
	sum := sha256.Sum256(c.RawSubjectPublicKeyInfo)
	return sum[:]
}

// ParsePin reads the value of the option pin. Colons are ignored.
func ParsePin(value string) (Pin, error) {
	p, err := hex.DecodeString(strings.ReplaceAll(value, ":", ""))
	if err != nil || len(p) != sha256.Size {
		return nil, fmt.Errorf("pin must be a SHA-256 of 64 hex digits, got %s", value)
	}
	return p, nil
}

// String returns the pin in hex.
func (p Pin) String() string { return hex.EncodeToString(p) }

// ErrOtherKey means that the printer has presented a key that is not the pinned one.
var ErrOtherKey = errors.New("not the pinned one")

// Verify is for tls.Config.VerifyConnection. A nil Pin accepts every key.
func (p Pin) Verify(s tls.ConnectionState) error {
	if seen := PinOf(s.PeerCertificates[0]); p != nil && !bytes.Equal(seen, p) {
		return fmt.Errorf("the printer's key is %s, which is %w; if the printer was replaced, reset or has a new certificate, accept its key with printq printer adopt", seen, ErrOtherKey)
	}
	return nil
}

// Config returns the configuration of a client that trusts what Verify accepts.
func (p Pin) Config() *tls.Config {
	return &tls.Config{InsecureSkipVerify: true, VerifyConnection: p.Verify} // Verify checks the key itself
}

// TakePin removes the options tls and pin of a socket. The pin is nil without TLS, and with pin=any.
func TakePin(options url.Values) (secure bool, p Pin, err error) {
	defer options.Del("tls")
	defer options.Del("pin")
	mode, value := options.Get("tls"), options.Get("pin")
	switch {
	case !options.Has("tls") && !options.Has("pin"):
		return false, nil, nil
	case !options.Has("tls"):
		return false, nil, errors.New("pin needs tls=on")
	case !strings.EqualFold(mode, "on"):
		return false, nil, fmt.Errorf("tls must be on, got %q: remove the option for plain TCP", mode)
	case value == "":
		return false, nil, errors.New("tls=on needs pin=SHA256, which printq printer add HOST finds, or pin=any to accept every key")
	case strings.EqualFold(value, "any"):
		return true, nil, nil
	}
	p, err = ParsePin(value)
	return true, p, err
}

// PinRemedy returns what to add to the error of a handshake. plain says how to print without TLS, such as "write ipp://".
func PinRemedy(err error, plain string) string {
	switch {
	case errors.Is(err, ErrOtherKey), errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return ""
	case errors.As(err, new(tls.RecordHeaderError)):
		return "; the printer does not speak TLS on this port: name its TLS port, or " + plain
	}
	// Old firmware sends an alert, answers in its own version, or just closes the connection.
	return "; the printer probably offers only RSA key exchange or TLS 1.0 and 1.1, which printq refuses as insecure: " +
		"update its firmware or turn on TLS 1.2 with ECDHE there, or " + plain + " on a trusted network"
}
