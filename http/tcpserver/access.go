package tcpserver

import (
	"context"

	"printq/http/access"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// Admit returns a context for what a client may do at a printer, or says that it has not the right. Only its address
// counts.
func Admit(ctx context.Context, g *access.Gate, c *Conn, via queue.Via, right access.Right, printer string) (context.Context, error) {
	caller := g.At(c.RemoteAddr(), via)
	ctx = node.WithClaim(ctx, node.Claim{Printer: printer, Via: via, Host: c.Host()})
	return access.With(ctx, caller), g.Enter(caller, right, printer)
}

// Guard returns a Node that commits only what the client of the context may do.
func Guard(n Node, g *access.Gate) Node { return guarded{n, g} }

type guarded struct {
	Node
	access *access.Gate
}

func (n guarded) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	if err := n.access.Allow(ctx, cmd); err != nil {
		return node.Answer{}, err
	}
	return n.Node.Propose(ctx, cmd, payload)
}
