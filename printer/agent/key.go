package agent

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"strings"
)

// LoadKey reads the head's key and certificate from DIR/head.pem, and creates them if the file does not exist. It
// also returns the head's identity. With another key it is another head.
func LoadKey(dir string) (tls.Certificate, string, error) {
	c, err := LoadCertificate(filepath.Join(dir, "head.pem"), "printq head")
	if err != nil {
		return c, "", fmt.Errorf("load the print agent's key: %w", err)
	}
	return c, Identity(c.Leaf), nil
}

// NewSecret returns a random secret that begins with the head's identity. So a member knows the head at the first
// contact, and sends the secret to no other.
func NewSecret(identity string) string { return identity + "." + rand.Text() }

// identityIn returns the identity that a secret begins with, or "" if an administrator has chosen the secret.
func identityIn(secret string) string {
	identity, _, found := strings.Cut(secret, ".")
	if !found || !isIdentity(identity) {
		return ""
	}
	return identity
}

func isIdentity(text string) bool {
	raw, err := hex.DecodeString(text)
	return err == nil && len(raw) == sha256.Size
}

// TLSConfig returns the configuration of a head's listener.
func TLSConfig(c tls.Certificate) *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{c}}
}
