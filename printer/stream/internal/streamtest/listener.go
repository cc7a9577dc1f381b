package streamtest

import (
	"net"
	"net/url"
	"testing"

	"printq/printer/reach"
)

// ServedSocket returns a device whose printer handles one connection at a time.
func ServedSocket(t *testing.T, options url.Values, serve func(*net.TCPConn)) *Device {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	Must(t, err)
	t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.AcceptTCP(); err == nil; conn, err = l.AcceptTCP() {
			serve(conn)
			conn.Close()
		}
	}()
	d, err := NewSocket("//"+l.Addr().String(), options, reach.Unlimited())
	Must(t, err)
	return d
}
