package lpd

import (
	"context"

	"printq/http/access"
	"printq/http/tcpserver"
	"printq/node"
	"printq/queue/queuepb"
)

// A guardedNode commits only what the client of the context may do.
type guardedNode struct {
	Node
	access *access.Gate
}

func (n guardedNode) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	return tcpserver.Guard(n.Node, n.access).Propose(ctx, cmd, payload)
}

// rights are what the commands need.
var rights = map[byte]access.Right{
	printWaiting: access.Look, receiveJob: access.Print, shortState: access.Look, longState: access.Look, removeJobs: access.Print,
}
