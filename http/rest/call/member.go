// Package call has what the handlers of the JSON API share while they answer one request: its body and query, the caller's
// rights, limits, linearizable reads, proposals, the response, and the problem that an error becomes.
package call

import (
	"context"
	"log/slog"
	"time"

	"printq/http/access"
	"printq/node"
	"printq/node/authority"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Node is what this package uses of the member's node. Package http describes the methods.
type Node interface {
	Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error)
	Barrier(ctx context.Context) (node.Position, error)
	Applied() node.Position
	Access() *queue.Access
	Authority(ctx context.Context) (*authority.Authority, error)
	Cluster() node.ClusterStatus
	Members() []*queue.Member
}

// ContactEvery is how often a request that waits checks that the member is not left behind (R34).
const ContactEvery = time.Second

// A Member is the cluster member that answers requests. All fields are required, and none changes.
type Member struct {
	ID uint64
	// Node must be guarded by Access, so that it does only what the caller of a context may do.
	Node   Node
	Access *access.Gate
	Logger *slog.Logger
	// The options of package http with these names.
	BodyTimeout, WriteTimeout, CommitTimeout, ReadTimeout time.Duration
	// Stopping ends when the server begins to shut down.
	Stopping context.Context
	// LeftBehind is that of node.Node. Requests that wait for news ask it every ContactEvery.
	LeftBehind func() error
	// Now returns the time by which clients set their deadlines.
	Now func() time.Time
	// Observe records a request that has ended, and StreamCut a stream whose client left or stopped reading.
	Observe   func(route string, status int, started time.Time)
	StreamCut func()
}
