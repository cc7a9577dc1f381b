package connect

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"time"
)

// An Identity identifies the user to the servers, and checks theirs.
type Identity interface {
	// Token returns the access token for a server, one of Settings.Servers; empty: none. It is not sure if the token may be
	// for another cluster.
	Token(server string) (token string, sure bool)
	// Check returns an error unless a server's certificates prove that it is the one that the user calls by this host.
	Check(host string, chain []*x509.Certificate) error
	// CheckPlain returns an error if a new connection without TLS must not be used.
	CheckPlain(*net.TCPConn) error
}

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

	commandLine bool
}

// ErrStranger matches every StrangerError.
var ErrStranger = errors.New("the server does not prove that it belongs to the cluster")

// Is makes the error match ErrStranger.
func (e *StrangerError) Is(target error) bool { return target == ErrStranger }

func (e *StrangerError) Error() string {
	if !e.commandLine {
		return fmt.Sprintf("%s does not prove that it belongs to your cluster: check the access token or the CA (%v)", e.Server, e.Err)
	}
	return fmt.Sprintf("%s does not prove that it belongs to your cluster: sign in with printq login %[1]s; "+
		"or if it runs with --insecure, call it http://%[1]s (%v)", e.Server, e.Err)
}

func (e *StrangerError) Unwrap() error { return e.Err }

// dial returns a function that connects to a server without TLS, or to the administrator's socket.
func (s *Settings) dial(d *net.Dialer) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		host, _, _ := net.SplitHostPort(addr)
		if path := s.sockets[host]; path != "" {
			return d.DialContext(ctx, "unix", path)
		}
		c, err := d.DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		if err := s.Identity.CheckPlain(c.(*net.TCPConn)); err != nil {
			c.Close()
			return nil, &net.OpError{Op: "dial", Net: network, Err: err}
		}
		return c, nil
	}
}

const handshakeTimeout = 5 * time.Second

// dialTLS returns a function that connects to a server, and checks its identity before anything is sent.
func (s *Settings) dialTLS(d *net.Dialer) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		plain, err := d.DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		host, _, _ := net.SplitHostPort(addr)
		secure := tls.Client(plain, &tls.Config{
			ServerName:         host,
			InsecureSkipVerify: true, // VerifyConnection does it
			VerifyConnection: func(c tls.ConnectionState) error {
				if err := s.Identity.Check(host, c.PeerCertificates); err != nil {
					return &StrangerError{addr, err, s.CommandLine}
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
}
