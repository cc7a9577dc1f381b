package device

import (
	"context"
	"io"
	"net"
	"time"
)

const (
	// pollGrace is how long an interrupted poll waits for the printer to close the connection. Until the printer has done so, it may
	// reset a job's connection if it serves only one connection at a time.
	pollGrace = 100 * time.Millisecond
	// hangUpTime is how long any other poll waits for that.
	hangUpTime = time.Second
)

// A PollConn is a TCP connection, with or without TLS.
type PollConn interface {
	net.Conn
	CloseWrite() error
}

// Visit runs talk on the connection of a poll, and then closes the connection in order. talk may be nil; its reads fail once ctx has ended.
// It reports whether the printer has closed its side, too.
func Visit(ctx context.Context, conn PollConn, talk func()) (hungUp bool) {
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() {
		_ = conn.CloseWrite()
		time.AfterFunc(pollGrace, func() { _ = conn.Close() })
	})()
	if talk != nil {
		talk()
	}
	_ = conn.CloseWrite()
	_ = conn.SetReadDeadline(time.Now().Add(hangUpTime))
	_, err := io.Copy(io.Discard, conn)
	return err == nil
}
