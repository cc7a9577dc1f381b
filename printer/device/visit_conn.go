package device

import (
	"context"
	"io"
	"net"
	"time"
)

// This file ends the connection of a poll in order.

const (
	// Grace is how long an interrupted poll waits for the printer to close the connection.
	Grace = 100 * time.Millisecond
	// hangUpTime is how long any other poll waits for that.
	hangUpTime = time.Second
)

// A PollConn is a TCP connection, with or without TLS.
type PollConn interface {
	net.Conn
	CloseWrite() error
}

// UseConn uses a connection for a poll, and closes it. talk may be nil; its reads fail once ctx has ended.
func UseConn(ctx context.Context, conn PollConn, talk func()) {
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() {
		_ = conn.CloseWrite()
		time.AfterFunc(Grace, func() { _ = conn.Close() })
	})()
	if talk != nil {
		talk()
	}
	_ = conn.CloseWrite()
	_ = conn.SetReadDeadline(time.Now().Add(hangUpTime))
	_, _ = io.Copy(io.Discard, conn) // however it ends, the connection is over
}
