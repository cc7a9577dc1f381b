package wire

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pires/go-proxyproto"
)

// This file lets servers see the clients behind a load balancer that speaks HAProxy's PROXY protocol, version 1 or 2.
//
// A server that uses [ListenBehind] can rely on the following:
//
//  1. Only the named proxies are believed. Connections from other addresses are passed on untouched.
//  2. A connection from a proxy must begin with a header, and is closed otherwise. If headers were optional, the clients of a
//     proxy that sends none could write their own.
//  3. No connection from a proxy has a loopback address, whatever its header says: loopback has rights of its own.
//     If both the proxy and its client have one, the connection is from 0.0.0.0.
//  4. The connections of a proxy are accepted in the order of their arrival. One that is slow to send its header holds up later ones
//     for no more than half a second.
//  5. A proxy may withhold the header until its client sends something, as AWS's network load balancer does. Such
//     connections wait as long as the server lets clients be silent, unless newer ones need their places.

const (
	// headerTimeout is how long a proxy may take from the first byte of its header to the last. A connection also keeps its
	// place among the waiting for that long.
	headerTimeout = 5 * time.Second
	// headerGrace is how long later connections wait for a header, since it may name the same client as theirs.
	headerGrace = 500 * time.Millisecond
	// maxWaiting is how many connections may wait for their headers. A further one takes the place of the one that has been
	// silent longest, or stays in the system's backlog.
	maxWaiting = 256
	// warnInterval is the shortest time between two warnings of a listener, since health checks repeat a mistake every second.
	warnInterval = time.Minute
)

// ParseProxies reads addresses such as 10.0.0.5 and networks such as 10.0.0.0/29.
func ParseProxies(texts []string) (proxies []netip.Prefix, err error) {
	for _, text := range texts {
		text = strings.TrimSpace(text)
		network, err := netip.ParsePrefix(text)
		if addr, errAddr := netip.ParseAddr(text); errAddr == nil {
			network, err = addr.Unmap().Prefix(addr.Unmap().BitLen())
		}
		if err != nil {
			return nil, fmt.Errorf("want an address such as 10.0.0.5 or a network such as 10.0.0.0/29, got %q", text)
		}
		if network.Bits() == 0 {
			return nil, fmt.Errorf("%s would let anybody claim any address: name only the load balancers", text)
		}
		proxies = append(proxies, network)
	}
	return proxies, nil
}

// ListenBehind returns a listener that reads the headers of the proxies that connect to l. Closing it closes l. Silence is
// how long a connection may wait for its first byte.
func ListenBehind(l net.Listener, proxies []netip.Prefix, silence time.Duration, logger *slog.Logger) net.Listener {
	if len(proxies) == 0 {
		return l
	}
	return newListener(l, proxies, limits{headerTimeout, silence, maxWaiting}, logger)
}

type limits struct {
	header, silence time.Duration
	waiting         int
}

func newListener(l net.Listener, proxies []netip.Prefix, limits limits, logger *slog.Logger) *listener {
	ctx, cancel := context.WithCancel(context.Background())
	p := &listener{
		Listener: l, proxies: proxies, limits: limits, logger: logger, lines: Lines{Grace: headerGrace},
		waiting: make(chan struct{}, limits.waiting), crowded: make(chan struct{}), ready: make(chan accepted), closed: ctx, cancel: cancel,
	}
	p.running.Go(p.acceptAll)
	return p
}

type listener struct {
	net.Listener
	proxies []netip.Prefix
	limits  limits
	logger  *slog.Logger
	warned  atomic.Int64 // when last, in Unix nanoseconds

	waiting chan struct{} // holds a token for each connection that waits for its header
	crowded chan struct{} // asks a silent connection for its place; receivers are served in order
	lines   Lines
	ready   chan accepted
	closed  context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

type accepted struct {
	conn net.Conn
	err  error
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case a := <-l.ready:
		return a.conn, a.err
	case <-l.closed.Done():
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *listener) Close() error {
	l.cancel()
	defer l.running.Wait()
	return l.Listener.Close()
}

func (l *listener) acceptAll() {
	for l.closed.Err() == nil {
		c, err := l.Listener.Accept()
		tcp, _ := c.(*net.TCPConn)
		if tcp == nil || !l.isProxy(addrOf(c.RemoteAddr())) {
			l.pass(accepted{c, err})
			continue
		}
		l.takePlace()
		place := l.lines.Join(addrOf(tcp.RemoteAddr()).String(), tcp)
		l.running.Go(func() {
			defer func() { <-l.waiting }()
			defer place.Leave()
			l.greet(tcp, place)
		})
	}
}

// takePlace waits for a place among the waiting connections. All of them give way when the listener is closed.
func (l *listener) takePlace() {
	var crowded chan struct{}
	if len(l.waiting) == cap(l.waiting) {
		crowded = l.crowded
	}
	select {
	case l.waiting <- struct{}{}:
	case crowded <- struct{}{}:
		l.waiting <- struct{}{}
	}
}

func (l *listener) isProxy(addr netip.Addr) bool {
	return slices.ContainsFunc(l.proxies, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// pass hands a connection to Accept.
func (l *listener) pass(a accepted) {
	select {
	case l.ready <- a:
	case <-l.closed.Done():
		if a.conn != nil {
			reset(a.conn)
		}
	}
}

// greet reads a proxy's header, and passes the connection on as its client's.
func (l *listener) greet(tcp *net.TCPConn, place *Place) {
	keep := context.AfterFunc(l.closed, func() { reset(tcp) })
	defer keep()
	r := bufio.NewReaderSize(headerReader{tcp, place}, headerBuffer)
	if !l.awaitFirstByte(tcp, r) {
		reset(tcp)
		return
	}
	_ = tcp.SetReadDeadline(time.Now().Add(l.limits.header))
	header, err := proxyproto.Read(r)
	if err = errors.Join(err, tcp.SetReadDeadline(time.Time{})); err != nil {
		reset(tcp)
		l.warn("refused a connection from a --proxy address that did not begin with a PROXY protocol header", tcp, err)
		return
	}
	_ = place.Await(l.closed) // pass notices that the listener is closed
	if keep() {               // once it is accepted, Close must leave it alone
		l.pass(accepted{conn: newConn(tcp, header, r)})
	}
}

type headerReader struct {
	tcp   *net.TCPConn
	place *Place
}

func (r headerReader) Read(p []byte) (int, error) { return r.place.Read(r.tcp, p) }

// awaitFirstByte reports false if the connection ends first, as a health check does, or has to be given up.
func (l *listener) awaitFirstByte(tcp *net.TCPConn, r *bufio.Reader) bool {
	began := time.Now()
	peek := func(limit time.Duration) error {
		_ = tcp.SetReadDeadline(began.Add(limit))
		_, err := r.Peek(1)
		return err
	}
	err := peek(l.limits.header)
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return err == nil
	}
	peeked := make(chan error)
	go func() { peeked <- peek(l.limits.silence) }()
	select {
	case err = <-peeked:
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return err == nil
		}
		err = fmt.Errorf("nothing came for %v", l.limits.silence)
	case <-l.crowded:
		reset(tcp)
		<-peeked
		err = fmt.Errorf("more than %d connections wait for their headers", l.limits.waiting)
	}
	l.warn("closed a silent connection from a --proxy address", tcp, err)
	return false
}

func (l *listener) warn(message string, tcp *net.TCPConn, err error) {
	if now := time.Now(); now.Sub(time.Unix(0, l.warned.Load())) > warnInterval {
		l.warned.Store(now.UnixNano())
		l.logger.Warn(message, "from", tcp.RemoteAddr(), "on", l.Addr(), "error", err)
	}
}

// reset closes a connection so that the client sees an error. Raw clients take an orderly end for success.
func reset(c net.Conn) {
	if tcp, ok := c.(socket); ok {
		_ = tcp.SetLinger(0)
	}
	_ = c.Close()
}
