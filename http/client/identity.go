package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"time"
)

// An Identity identifies the user to the servers, and checks theirs.
type Identity interface {
	// Token returns the access token for a server, one of Client.Servers; empty: none. It is not sure if the token may be
	// for another cluster.
	Token(server string) (token string, sure bool)
	// Check returns an error unless a server's certificates prove that it is the one that the user calls by this host.
	Check(host string, chain []*x509.Certificate) error
}

// SignIn gives the client an identity. Without one, it shows no token, and trusts what the system trusts. SignIn must be
// called before the first request.
func (c *Client) SignIn(i Identity) { c.identity = i }

type nobody struct{}

func (nobody) Token(string) (token string, sure bool)             { return "", false }
func (nobody) Check(host string, chain []*x509.Certificate) error { return Verify(host, chain, nil) }

// Verify checks a server's certificates against the roots, or if they are nil, against those of the system.
func Verify(host string, chain []*x509.Certificate, roots *x509.CertPool) error {
	options := x509.VerifyOptions{DNSName: host, Roots: roots, Intermediates: x509.NewCertPool()}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(options)
	return err
}

// A StrangerError means that a server did not prove its identity. Nothing was sent to it.
type StrangerError struct {
	Server string
	Err    error
}

func (e *StrangerError) Error() string {
	return fmt.Sprintf("%s does not prove that it belongs to your cluster: sign in with printq login %[1]s; "+
		"or if it runs with --insecure, call it http://%[1]s (%v)", e.Server, e.Err)
}

func (e *StrangerError) Unwrap() error { return e.Err }

const handshakeTimeout = 5 * time.Second

// dialTLS connects to a server, and checks its identity before anything is sent.
func (c *Client) dialTLS(ctx context.Context, network, addr string) (net.Conn, error) {
	plain, err := c.dialer.DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	host, _, _ := net.SplitHostPort(addr)
	secure := tls.Client(plain, &tls.Config{
		ServerName:         host,
		InsecureSkipVerify: true, // VerifyConnection does it
		VerifyConnection: func(s tls.ConnectionState) error {
			if err := c.identity.Check(host, s.PeerCertificates); err != nil {
				return &StrangerError{addr, err}
			}
			return nil
		},
	})
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	if err := secure.HandshakeContext(ctx); err != nil {
		plain.Close()
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	return secure, nil
}
