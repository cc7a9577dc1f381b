package check

import (
	"context"
	"io"
	"sync"
	"time"

	"printq/printer/codec/dialect"
)

const (
	dialTime = 5 * time.Second
	// drainTime is how long close waits for the printer to take what was sent.
	drainTime = 5 * time.Second
	// maxGreeting is how many bytes are kept of what the printer sends first.
	maxGreeting = 16 << 10
)

// A link is a connection to the printer. One goroutine reads it and one writes it, so a printer that hangs blocks nobody. close ends both.
type link struct {
	conn    io.ReadWriteCloser
	reports chan dialect.Report // closed when the connection has ended
	writes  chan []byte         // each is a whole job or query
	written chan struct{}       // closed when the writer has ended
	quit    chan struct{}

	mu       sync.Mutex // guards greeting
	greeting []byte
}

func dial(ctx context.Context, p Printer, d *dialect.Dialect) (*link, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTime)
	defer cancel()
	conn, err := p.Dial(ctx)
	if err != nil {
		return nil, err
	}
	l := &link{conn: conn, reports: make(chan dialect.Report), writes: make(chan []byte, 8), written: make(chan struct{}), quit: make(chan struct{})}
	go l.write()
	go func() {
		defer close(l.reports)
		_ = d.Read(l, func(r dialect.Report) bool { // any error is a disconnection
			select {
			case l.reports <- r:
			case <-l.quit:
			}
			return true
		})
	}()
	return l, nil
}

func (l *link) write() {
	defer close(l.written)
	for data := range l.writes {
		if _, err := l.conn.Write(data); err != nil {
			l.conn.Close() // so that the reader notices
			return
		}
	}
}

// Read is for the dialect. It keeps the first bytes.
func (l *link) Read(p []byte) (int, error) {
	n, err := l.conn.Read(p)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.greeting = append(l.greeting, p[:min(n, maxGreeting-len(l.greeting))]...)
	return n, err
}

// firstBytes returns what the printer has sent first.
func (l *link) firstBytes() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return string(l.greeting)
}

// send queues data, and reports whether there was room.
func (l *link) send(data string) bool {
	if data == "" {
		return true
	}
	select {
	case l.writes <- []byte(data):
		return true
	default:
		return false
	}
}

// close lets the printer take what is queued, so that no job is left half sent, and then ends the connection.
func (l *link) close() {
	close(l.quit)
	close(l.writes)
	select {
	case <-l.written:
	case <-time.After(drainTime):
	}
	l.conn.Close()
	<-l.written
	for range l.reports {
	}
}
