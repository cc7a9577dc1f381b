// Package proxy lets servers see the clients behind a load balancer that speaks HAProxy's PROXY protocol, version 1 or 2.
//
// A server that uses [Listen] can rely on the following:
//
//  1. Only the named proxies are believed. Connections from other addresses are passed on untouched.
//  2. A connection from a proxy must begin with a header, and is closed otherwise. If headers were optional, the clients of a
//     proxy that sends none could write their own.
//  3. No connection from a proxy has a loopback address, whatever its header says: loopback has rights of its own.
//  4. A proxy that is slow to send its header holds up nobody else.
package proxy

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pires/go-proxyproto"
)

const (
	// headerTimeout is how long a proxy may take to send its header.
	headerTimeout = 5 * time.Second
	// maxWaiting is how many connections may wait for their headers. Further ones stay in the system's backlog.
	maxWaiting = 256
	// warnInterval is the shortest time between two warnings of a listener, since health checks repeat a mistake every second.
	warnInterval = time.Minute
)

// Parse reads addresses such as 10.0.0.5 and networks such as 10.0.0.0/29.
func Parse(texts []string) (proxies []netip.Prefix, err error) {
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

// Listen returns a listener that reads the headers of the proxies that connect to l. Closing it closes l.
func Listen(l net.Listener, proxies []netip.Prefix, logger *slog.Logger) net.Listener {
	if len(proxies) == 0 {
		return l
	}
	ctx, cancel := context.WithCancel(context.Background())
	p := &listener{Listener: l, proxies: proxies, logger: logger, ready: make(chan accepted), closed: ctx, cancel: cancel}
	p.running.Go(p.acceptAll)
	return p
}

type listener struct {
	net.Listener
	proxies []netip.Prefix
	logger  *slog.Logger
	warned  atomic.Int64 // when last, in Unix nanoseconds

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
	waiting := make(chan struct{}, maxWaiting)
	for l.closed.Err() == nil {
		c, err := l.Listener.Accept()
		tcp, _ := c.(*net.TCPConn)
		if tcp == nil || !l.isProxy(addrOf(c.RemoteAddr())) {
			l.pass(accepted{c, err})
			continue
		}
		waiting <- struct{}{} // all give way when the listener is closed
		l.running.Go(func() {
			defer func() { <-waiting }()
			l.greet(tcp)
		})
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
func (l *listener) greet(tcp *net.TCPConn) {
	defer context.AfterFunc(l.closed, func() { reset(tcp) })()
	_ = tcp.SetReadDeadline(time.Now().Add(headerTimeout))
	r := bufio.NewReaderSize(tcp, headerBuffer)
	if _, err := r.Peek(1); err != nil { // a health check that only connects
		reset(tcp)
		return
	}
	header, err := proxyproto.Read(r)
	if err = errors.Join(err, tcp.SetReadDeadline(time.Time{})); err != nil {
		reset(tcp)
		if now := time.Now(); now.Sub(time.Unix(0, l.warned.Load())) > warnInterval {
			l.warned.Store(now.UnixNano())
			l.logger.Warn("refused a connection from a --proxy address that did not begin with a PROXY protocol header",
				"from", tcp.RemoteAddr(), "on", l.Addr(), "error", err)
		}
		return
	}
	l.pass(accepted{conn: newConn(tcp, header, r)})
}

// reset closes a connection so that the client sees an error. Raw clients take an orderly end for success.
func reset(c net.Conn) {
	if tcp, ok := c.(socket); ok {
		_ = tcp.SetLinger(0)
	}
	_ = c.Close()
}
