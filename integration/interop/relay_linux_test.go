package interop

import (
	"bytes"
	"io"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
)

// cutInPage puts a relay in front of an IPP printer. The first raster upload gets as far as the middle of the given
// page, counted over all copies, and then it is time to kill the leader. A kill alone would hit that place only by chance.
func cutInPage(t *testing.T, p printer, page int) printer {
	t.Helper()
	u, err := url.Parse(p.uri)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &relay{t: t, target: u.Host, page: page}
	t.Cleanup(func() { l.Close(); r.work.Wait() })
	r.work.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			r.work.Go(func() { r.serve(conn) })
		}
	})
	u.Scheme, u.Host = "http", l.Addr().String() // the relay has to read the data, so printq must not choose TLS
	p.uri = u.String()
	p.midJob = func() bool { p.advance(); return r.cut.Load() }
	return p
}

type relay struct {
	t      *testing.T
	target string
	page   int // at least 2
	cut    atomic.Bool
	work   sync.WaitGroup
}

// serve relays a connection until the member closes it or dies.
func (r *relay) serve(member net.Conn) {
	defer member.Close()
	program, err := net.Dial("tcp", r.target)
	if err != nil {
		r.t.Error(err)
		return
	}
	defer program.Close()
	r.work.Go(func() { io.Copy(member, program); member.Close() })
	var received []byte
	for b := make([]byte, 32<<10); !r.cut.Load(); {
		n, err := member.Read(b)
		sent := len(received)
		received = append(received, b[:n]...)
		if at, ok := middleOfPage(received, r.page); ok {
			program.Write(received[sent:at])
			r.cut.Store(true)
			io.Copy(io.Discard, member)
			return
		}
		if _, writeErr := program.Write(b[:n]); err != nil || writeErr != nil {
			return
		}
	}
	io.Copy(program, member)
}

// middleOfPage returns the offset of the middle of a PWG raster page, if data reaches that far. It assumes that the page
// is about as long as the one before.
func middleOfPage(data []byte, page int) (at int, ok bool) {
	const header = 1796
	parts := bytes.SplitN(data, []byte("PwgRaster"), page+1)
	if len(parts) <= page {
		return 0, false
	}
	at = len(data) - len(parts[page]) + (header+len(parts[page-1]))/2
	return at, at <= len(data)
}
