// Package tcpserver is what the front ends for bare TCP protocols (raw and lpd) have in common: it limits, drains and
// ends connections, and submits the documents that come over them. It knows no protocol.
//
// A front end can rely on the following:
//
//  1. [Serve] runs each connection in its own goroutine, as far as Options.Limiter admits them. A connection for
//     which Conn.Refused is not nil may only be told so. Serve returns when all connections have ended. While memory is
//     low, new connections wait for earlier ones to end.
//  2. Only Conn.End closes a connection in good order. In any other case, even if the process is killed, the client
//     sees a reset.
//  3. A read or write on a [Conn] that makes no progress for Options.Idle fails with os.ErrDeadlineExceeded.
//  4. [Submit] returns nil only when the job is committed. Every error tells which outcome it leaves.
package tcpserver

import (
	"context"
	"io"

	"printq/node"
	"printq/queue/queuepb"
)

// A Node is the member that takes the documents. Its errors are those of packages queue and node.
type Node interface {
	// Propose returns when the command is committed and applied on this member.
	Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error)
	// Upload stores a document of at most max bytes.
	Upload(ctx context.Context, r io.Reader, max int64) (*node.Document, error)
	// Barrier returns when this member has applied everything that was committed before the call.
	Barrier(ctx context.Context) (node.Position, error)
	Printer(name string) (*node.PrinterStatus, error)
}
