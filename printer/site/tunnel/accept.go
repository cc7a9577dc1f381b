package tunnel

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/coder/websocket"
)

// A Caller is an agent that has proved to have a key, and waits for its Welcome. The member must end it with Dismiss or Open.
type Caller struct {
	Hello
	Key ed25519.PublicKey
	// Protocol is the version that both ends speak.
	Protocol int

	conn *conn
}

// Accept answers a request for a tunnel, and reads the agent's Hello until ctx ends. The chain of the certificate must end with the cluster's
// authority. After an error the request needs no other answer.
func Accept(ctx context.Context, w http.ResponseWriter, r *http.Request, certificate *tls.Certificate) (*Caller, error) {
	socket, err := websocket.Accept(w, r, nil)
	if err != nil {
		return nil, err
	}
	conn, state, err := secure(ctx, socket, tls.Server, &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{*certificate}, ClientAuth: tls.RequireAnyClientCert, SessionTicketsDisabled: true,
	})
	if err != nil {
		return nil, fmt.Errorf("TLS handshake: %w", err)
	}
	c := &Caller{conn: conn}
	if c.Key, _ = state.PeerCertificates[0].PublicKey.(ed25519.PublicKey); c.Key == nil {
		return nil, errors.Join(errors.New("the agent's key is not an Ed25519 key"), conn.Close())
	}
	if err := conn.during(ctx, func() (err error) { c.Hello, err = readHello(conn); return err }); err != nil {
		return nil, errors.Join(fmt.Errorf("read the agent's hello: %w", err), conn.Close())
	}
	var refusal Refusal
	if c.Protocol, refusal = c.agree(); refusal != "" {
		c.Dismiss(ctx, Welcome{Refusal: refusal})
		return nil, refusal
	}
	return c, nil
}

// Dismiss sends a last message, and closes the connection when the agent has, or when ctx ends.
func (c *Caller) Dismiss(ctx context.Context, w Welcome) {
	defer c.Close()
	w.Version = c.Protocol
	_ = c.conn.during(ctx, func() error { // an agent that does not get it asks again
		if err := writeMessage(c.conn, w); err != nil {
			return err
		}
		_, err := io.CopyN(io.Discard, c.conn, 1)
		return err
	})
}

// Close ends the connection without an answer. The agent tries again soon.
func (c *Caller) Close() { _ = c.conn.Close() }

// Open welcomes the agent. The tunnel outlasts ctx.
func (c *Caller) Open(ctx context.Context, w Welcome) (*Tunnel, error) {
	transport := &http.Transport{
		Protocols: onlyHTTP2(), DialContext: func(context.Context, string, string) (net.Conn, error) { return c.conn, nil },
		DisableCompression: true, MaxResponseHeaderBytes: maxHeader, ExpectContinueTimeout: pingAfter + pingTimeout,
		HTTP2: &http.HTTP2Config{
			MaxReadFrameSize: maxFrame, MaxReceiveBufferPerStream: memberStreamBuffer, StrictMaxConcurrentRequests: true,
			SendPingTimeout: pingAfter, PingTimeout: pingTimeout,
		},
	}
	var client *http.ClientConn
	w.Version = c.Protocol
	err := c.conn.during(ctx, func() (err error) {
		if err = writeMessage(c.conn, w); err == nil {
			client, err = transport.NewClientConn(context.Background(), "http", Host+":80")
		}
		return err
	})
	if err != nil {
		return nil, errors.Join(err, c.conn.Close())
	}
	return &Tunnel{c.conn, newPacer(client, &c.conn.written)}, nil
}

// Host is the host in the URLs of requests to an agent, whose scheme is http. It is never resolved.
const Host = "agent.invalid"

// ErrNotConnected means that a member has no tunnel to a site. No byte of the request was sent.
var ErrNotConnected = errors.New("the site is not connected")

// A Tunnel is the member's end. Its methods may be called from any goroutine.
type Tunnel struct {
	conn   *conn
	client *pacer
}

// RoundTrip sends a request to the agent. A small one passes large ones.
func (t *Tunnel) RoundTrip(r *http.Request) (*http.Response, error) { return t.client.RoundTrip(r) }

// Done is closed when the tunnel has ended.
func (t *Tunnel) Done() <-chan struct{} { return t.conn.closed }

// Close ends the tunnel and its requests.
func (t *Tunnel) Close() { _ = t.conn.Close() }
