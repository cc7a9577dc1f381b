package device

import (
	"context"
	"io"
	"net"
	"time"
)

const (
	// PollGrace is how long an interrupted poll waits for the printer to close the connection. A printer that serves one
	// connection at a time may reset the job's until then.
	PollGrace = 100 * time.Millisecond
	// hangUpTime is how long any other poll waits for that.
	hangUpTime = time.Second
)

// Visit uses a connection for a poll, and closes it in order. talk may be nil; its reads fail once ctx has ended.
func Visit(ctx context.Context, conn *net.TCPConn, talk func()) {
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() {
		_ = conn.CloseWrite()
		time.AfterFunc(PollGrace, func() { _ = conn.Close() })
	})()
	if talk != nil {
		talk()
	}
	_ = conn.CloseWrite()
	_ = conn.SetReadDeadline(time.Now().Add(hangUpTime))
	_, _ = io.Copy(io.Discard, conn) // however it ends, the connection is over
}
