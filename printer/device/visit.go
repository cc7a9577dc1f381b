package device

import (
	"context"
	"net"
)

// PollGrace is how long an interrupted poll waits for the printer to close the connection. Until the printer has done so, it may reset
// a job's connection if it serves only one connection at a time.
const PollGrace = Grace

// Visit runs talk on the connection of a poll, and then closes the connection gracefully. talk may be nil. Its reads fail once ctx has
// ended.
func Visit(ctx context.Context, conn *net.TCPConn, talk func()) { UseConn(ctx, conn, talk) }
