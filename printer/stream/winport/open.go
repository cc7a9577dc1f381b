package winport

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
)

// Options say how a port is opened.
type Options struct {
	// Baud and Flow are the URI options of a COM port, in lower case. A zero value keeps the port's setting.
	Baud int
	Flow string
}

var (
	errBusy      = errors.New("the port is busy: another program is using it")
	errUnplugged = errors.New("the printer is unplugged or turned off, or the port's name is wrong (see printq site ports)")
)

// retryPause is the time between attempts to open a busy port, or to cancel a transfer.
const retryPause = 100 * time.Millisecond

// A Shared is a port that other programs use, too. It is open only during a connection, or while it is reserved.
type Shared struct {
	// Open opens the port without sharing. baud is 0 unless the port is serial.
	Open func() (d Driver, baud int, err error)
	// Undisturbed is cleared whenever the port is opened. If the caller sets it and later finds it still set, the port has stayed
	// open, so no other program has printed.
	Undisturbed atomic.Bool

	mu       sync.Mutex // guards what follows
	reserved bool
	kept     Driver // between two connections; else nil
	baud     int
}

// Named returns the port whose name is a result of winpath.Clean.
func Named(name string, o Options) *Shared {
	return &Shared{Open: func() (Driver, int, error) { return open(name, o) }}
}

// Connect waits for a busy port until ctx ends, because the other program may only be printing a receipt. If read is set, it drops
// what the printer still has to say to the port's previous user.
func (s *Shared) Connect(ctx context.Context, read bool) (*Conn, error) {
	for {
		d, baud, err := s.take()
		if err == nil {
			return newConn(s, d, baud, read), nil
		} else if !errors.Is(err, errBusy) || wait.Sleep(ctx, retryPause) != nil {
			return nil, err
		}
	}
}

// Reserve sets whether the port stays open between connections. A port that has failed is closed in any case.
func (s *Shared) Reserve(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reserved = on
	if !on && s.kept != nil {
		go s.kept.Close() // a driver may hang here, and Connect waits for a busy port
		s.kept = nil
	}
}

func (s *Shared) take() (d Driver, baud int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d, s.kept = s.kept, nil; d != nil {
		return d, s.baud, nil
	}
	s.Undisturbed.Store(false)
	if d, baud, err = s.Open(); err == nil {
		s.baud = baud
	}
	return d, baud, err
}

func (s *Shared) takeBack(d Driver, failed bool) error {
	s.mu.Lock()
	keeps := s.reserved && !failed && s.kept == nil
	if keeps {
		s.kept = d
	}
	s.mu.Unlock()
	if keeps {
		return nil
	}
	return d.Close()
}
