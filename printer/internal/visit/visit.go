// Package visit ends the connection of a poll in order.
package visit

import (
	"context"
	"io"
	"net"
	"time"
)

const (
	// Grace is how long an interrupted poll waits for the printer to close the connection.
	Grace = 100 * time.Millisecond
	// hangUpTime is how long any other poll waits for that.
	hangUpTime = time.Second
)

// A Conn is a TCP connection, with or without TLS.
type Conn interface {
	net.Conn
	CloseWrite() error
}

// Run uses a connection for a poll, and closes it. talk may be nil; its reads fail once ctx has ended.
func Run(ctx context.Context, conn Conn, talk func()) {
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
