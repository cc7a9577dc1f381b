package device

import (
	"context"
	"net"

	"printq/printer/internal/visit"
)

// PollGrace is how long an interrupted poll waits for the printer to close the connection. A printer that serves one
// connection at a time may reset the job's until then.
const PollGrace = visit.Grace

// Visit uses a connection for a poll, and closes it in order. talk may be nil; its reads fail once ctx has ended.
func Visit(ctx context.Context, conn *net.TCPConn, talk func()) { visit.Run(ctx, conn, talk) }
