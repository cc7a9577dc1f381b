package streamtest

import (
	"net"
	"sync/atomic"
)

// A FakeSocket leads to a printer that acknowledges everything at once, and closes only when a test does.
type FakeSocket struct {
	net.Conn
	Printer net.Conn
	Closed  atomic.Bool
}

func (*FakeSocket) Write(p []byte) (int, error) { return len(p), nil }

func (*FakeSocket) Unacknowledged() (int, error) { return 0, nil }

func (*FakeSocket) CloseWrite() error { return nil }

func (s *FakeSocket) Close() error {
	s.Closed.Store(true)
	return s.Conn.Close()
}
