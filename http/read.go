package http

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/node"
	"printq/node/authority"
)

// maxWait is the longest that a client can make a long poll wait.
const maxWait = 5 * time.Minute

// read makes sure that this member's state is as new as the request, unless the client accepts stale state. Handlers
// call it before they read from the node.
func (s *Server) read(w *response, r *nethttp.Request, q *query) error {
	if err := cmp.Or(q.err, checkConsistency(q.values.Get("consistency"))); err != nil {
		return err
	}
	if q.stale() {
		w.at = s.node.Applied()
		return nil
	}
	at, err := s.barrier(r.Context())
	w.at = at
	return cmp.Or(err, s.options.Access.CheckSession(r.Context())) // this member may only now have heard of a sign-out
}

func checkConsistency(value string) error {
	if value != "" && value != "linearizable" && value != "stale" {
		return invalid("consistency must be linearizable or stale, got %q", value)
	}
	return nil
}

func (s *Server) barrier(ctx context.Context) (node.Position, error) {
	ctx, cancel := withTimeout(ctx, s.options.ReadTimeout)
	defer cancel()
	at, err := s.node.Barrier(ctx)
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		err = fmt.Errorf("%w: no majority of the members answered: retry, or use ?consistency=stale: %w", node.ErrNoQuorum, err)
	}
	return at, err
}

var errNoAuthority = errors.New("this member does not have the cluster's certificate authority")

// awaitAuthority returns the certificate authority. A member that lacks it waits for another one to pass it on, but not for long.
func (s *Server) awaitAuthority(ctx context.Context) (*authority.Authority, error) {
	ctx, cancel := withTimeout(ctx, s.options.ReadTimeout)
	defer cancel()
	a, err := s.node.Authority(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%w, and no member that it reaches has it: start the other members, the one that founded the cluster first", errNoAuthority)
	}
	return a, err
}
