package tunnel

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"printq/internal/texts"

	"github.com/coder/websocket"
)

// ErrOtherCluster means that the server at an address has no certificate of the expected authority.
var ErrOtherCluster = errors.New("the server is not of this site's cluster, or the cluster has a new certificate authority: check the address, or join with a code from printq site renew")

// ErrNoRelay means that a member has answered, and cannot pass the tunnel on to the one that was asked for.
var ErrNoRelay = errors.New("the tunnel cannot be passed on")

// ErrNoMember means that a member has answered, and does not know the one that was asked for.
var ErrNoMember = errors.New("the members have changed")

// ErrProxyRules means that an HTTP proxy will pass no tunnel until somebody changes a setting. Its text begins a sentence.
var ErrProxyRules = errors.New("the proxy")

// A Dialer makes the tunnels of an agent.
type Dialer struct {
	// Certificate has the site's Ed25519 key. Nothing else in it counts.
	Certificate tls.Certificate
	// Authority is as in Code.
	Authority [32]byte
	// Proxy is an HTTP proxy. Nil means that of the environment.
	Proxy *url.URL
}

// A Line is the agent's end of a tunnel. The agent must Serve or Close it.
type Line struct {
	Welcome
	conn *conn
}

// Dial asks at an address for a member, or for any if that is 0. It takes at most HandshakeTimeout. The error may be a Refusal.
func (d Dialer) Dial(ctx context.Context, address string, member uint64, hello Hello) (*Line, error) {
	ctx, cancel := context.WithTimeout(ctx, HandshakeTimeout)
	defer cancel()
	socket, err := d.upgrade(ctx, address, member)
	l := new(Line)
	if err == nil {
		l.conn, _, err = secure(ctx, socket, tls.Client, &tls.Config{
			MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{d.Certificate},
			InsecureSkipVerify: true, VerifyConnection: d.verify,
		})
	}
	if err == nil {
		if err = l.conn.during(ctx, func() error { return l.greet(hello) }); err != nil {
			l.Close()
		}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("%s does not answer within %v", address, HandshakeTimeout)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", address, err)
	}
	return l, nil
}

func (d Dialer) upgrade(ctx context.Context, address string, member uint64) (*websocket.Conn, error) {
	u, err := urlOf(address, member)
	if err != nil {
		return nil, err
	}
	// The TLS inside is verified, and has the post-quantum key exchange. This one is cheap, since all agents reconnect at once.
	outer := &tls.Config{InsecureSkipVerify: true, CurvePreferences: []tls.CurveID{tls.CurveP256, tls.CurveP384}}
	// No server chooses the second protocol. A load balancer can route by it, so that no member has to relay.
	outer.NextProtos = []string{"http/1.1", fmt.Sprint("printq-", member)}
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, OnProxyConnectResponse: checkProxy, MaxResponseHeaderBytes: maxHeader,
		// net/http drops NextProtos for a WebSocket when it makes the handshake itself, as it does behind a proxy.
		TLSClientConfig: outer, DialTLSContext: (&tls.Dialer{Config: outer}).DialContext,
	}
	if d.Proxy != nil {
		transport.Proxy = http.ProxyURL(d.Proxy)
	}
	defer transport.CloseIdleConnections()
	client := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	header := http.Header{}
	if key, ok := d.Certificate.PrivateKey.(ed25519.PrivateKey); ok {
		header.Set(keyHeader, hex.EncodeToString(key.Public().(ed25519.PublicKey)))
	}
	socket, response, err := websocket.Dial(ctx, u.String(), &websocket.DialOptions{HTTPClient: client, HTTPHeader: header})
	if failed, ok := errors.AsType[*url.Error](err); ok {
		if dial, ok := failed.Err.(*net.OpError); ok && dial.Op == "dial" {
			return nil, dial.Err // without the address, which the caller names
		}
		return nil, failed.Err
	}
	if err == nil || response == nil {
		return socket, err
	}
	return nil, declined(response)
}

// declined returns the error for a response that opens no WebSocket.
func declined(response *http.Response) error {
	switch problem := texts.ClipLine(response.Header.Get(problemHeader), maxProblem); {
	case problem == "":
	case response.StatusCode == http.StatusBadGateway:
		return fmt.Errorf("%w: %s", ErrNoRelay, problem)
	case response.StatusCode == http.StatusGone:
		return fmt.Errorf("%w: %s", ErrNoMember, problem)
	default:
		return errors.New(problem)
	}
	return fmt.Errorf("it answers %s instead of opening a WebSocket: it must be a member of a release that has sites, or a proxy that passes WebSockets to one",
		texts.ClipLine(response.Status, 64))
}

func checkProxy(_ context.Context, proxy *url.URL, connect *http.Request, response *http.Response) error {
	switch response.StatusCode {
	case http.StatusOK:
		return nil
	case http.StatusProxyAuthRequired, http.StatusUnauthorized:
		if offered := schemes(response.Header); len(offered) > 0 && !slices.ContainsFunc(offered, func(s string) bool { return strings.EqualFold(s, "Basic") }) {
			return fmt.Errorf("%w %s takes only %s authentication, and printq has only Basic: have it allow Basic, or let this computer pass without a password",
				ErrProxyRules, proxy.Host, texts.ClipLine(strings.Join(offered, " or "), 64))
		}
		return fmt.Errorf("%w %s wants a password, or another one: write it as http://USER:PASSWORD@%[2]s", ErrProxyRules, proxy.Host)
	case http.StatusForbidden:
		advice := "have it allow that address"
		if !strings.HasSuffix(connect.Host, ":443") {
			advice += ", or offer the cluster on port 443, the only one that many proxies pass, and name that with --address"
		}
		return fmt.Errorf("%w %s answers %s for %s: %s", ErrProxyRules, proxy.Host, texts.ClipLine(response.Status, 64), connect.Host, advice)
	}
	return fmt.Errorf("the proxy %s answers %s", proxy.Host, texts.ClipLine(response.Status, 64))
}

var quoted = regexp.MustCompile(`"(\\.|[^"\\])*"`)

// schemes returns the kinds of authentication that a proxy offers. Commas separate both challenges and their parameters.
func schemes(h http.Header) (names []string) {
	list := quoted.ReplaceAllString(strings.Join(h.Values("Proxy-Authenticate"), ","), "")
	for item := range strings.SplitSeq(list, ",") {
		before, _, parameter := strings.Cut(item, "=")
		if words := strings.Fields(before); len(words) > 1 || len(words) == 1 && !parameter {
			names = append(names, words[0])
		}
	}
	return names
}

// verify accepts any server whose certificate the authority has signed: only members have one. It ignores the dates, because a small
// computer may have no clock that runs without power.
func (d Dialer) verify(state tls.ConnectionState) error {
	chain := state.PeerCertificates
	if len(chain) != 2 || sha256.Sum256(chain[1].Raw) != d.Authority || chain[0].CheckSignatureFrom(chain[1]) != nil {
		return ErrOtherCluster
	}
	return nil
}

func (l *Line) greet(hello Hello) error {
	hello.Version = Version
	hello.Oldest = oldestVersion
	hello.System = runtime.GOOS
	if err := writeMessage(l.conn, hello); err != nil {
		return err
	}
	switch err := readMessage(l.conn, &l.Welcome); {
	case err != nil:
		return fmt.Errorf("the member has hung up: %w", err)
	case l.Refusal != "":
		return Refusal(texts.ClipLine(string(l.Refusal), maxProblem))
	case l.Version < oldestVersion || l.Version > Version:
		return fmt.Errorf("the member has chosen version %d of the protocol, which this agent does not speak", l.Version)
	}
	return nil
}

// Close ends the tunnel.
func (l *Line) Close() { _ = l.conn.Close() }

// Serve answers the member's requests until the tunnel or ctx ends. Handlers may still be running then; their contexts have ended.
func (l *Line) Serve(ctx context.Context, h http.Handler, logger *slog.Logger) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, l.Close)
	server := &http.Server{
		Handler: h, Protocols: onlyHTTP2(), MaxHeaderBytes: maxHeader, ReadHeaderTimeout: HandshakeTimeout,
		BaseContext: func(net.Listener) context.Context { return ctx },
		ErrorLog:    slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: maxStreams, MaxReadFrameSize: maxFrame,
			MaxReceiveBufferPerStream: agentStreamBuffer, MaxReceiveBufferPerConnection: agentBuffer,
			SendPingTimeout: pingAfter, PingTimeout: pingTimeout,
		},
	}
	_ = server.Serve(&oneListener{conn: l.conn}) // the error only says that the connection has ended
}

// A oneListener accepts one connection, and ends with it.
type oneListener struct {
	conn     *conn
	accepted bool
}

func (l *oneListener) Accept() (net.Conn, error) {
	if !l.accepted {
		l.accepted = true
		return l.conn, nil
	}
	<-l.conn.closed
	return nil, net.ErrClosed
}

func (l *oneListener) Close() error   { return l.conn.Close() }
func (l *oneListener) Addr() net.Addr { return l.conn.LocalAddr() }
