package wire

import (
	"bytes"
	"net"
	"time"
)

// isProxyHeader reports whether the first bytes of a connection are a header of the PROXY protocol, version 1 or 2. Those of
// the load balancers that a member names never get this far.
func isProxyHeader(first []byte) bool {
	return bytes.HasPrefix(first, []byte("PROXY ")) || bytes.HasPrefix(first, []byte("\r\n\r\n\x00\r\nQUIT\n"))
}

// warnOfProxy logs at most once a minute, since health checks repeat the mistake every second.
func (l *Listener) warnOfProxy(from net.Addr) {
	now, last := time.Now(), l.warned.Load()
	if now.Sub(time.Unix(0, last)) > time.Minute && l.warned.CompareAndSwap(last, now.UnixNano()) {
		l.Logger.Warn("refused a connection that begins with a PROXY protocol header: name the load balancer with --proxy", "from", from, "on", l.Addr())
	}
}
