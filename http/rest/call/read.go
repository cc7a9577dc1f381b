package call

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

// MaxWait is the longest that a client can make a long poll wait.
const MaxWait = 5 * time.Minute

// Read makes sure that this member's state is as new as the request, unless the client accepts stale state. Handlers
// call it before they read from the node.
func (m *Member) Read(w *Response, r *nethttp.Request, q *Query) error {
	if err := cmp.Or(q.Err, CheckConsistency(q.Values.Get("consistency"))); err != nil {
		return err
	}
	if q.Stale() {
		w.At = m.Node.Applied()
		return nil
	}
	at, err := m.Barrier(r.Context())
	w.At = at
	return cmp.Or(err, m.Access.CheckSession(r.Context())) // this member may only now have heard of a sign-out
}

func CheckConsistency(value string) error {
	if value != "" && value != "linearizable" && value != "stale" {
		return Invalid("consistency must be linearizable or stale, got %q", value)
	}
	return nil
}

func (m *Member) Barrier(ctx context.Context) (node.Position, error) {
	ctx, cancel := WithTimeout(ctx, m.ReadTimeout)
	defer cancel()
	at, err := m.Node.Barrier(ctx)
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		err = fmt.Errorf("%w: no majority of the members answered: retry, or use ?consistency=stale: %w", node.ErrNoQuorum, err)
	}
	return at, err
}

var errNoAuthority = errors.New("this member does not have the cluster's certificate authority")

// AwaitAuthority returns the certificate authority. A member that lacks it waits for another one to pass it on, but not for long.
func (m *Member) AwaitAuthority(ctx context.Context) (*authority.Authority, error) {
	ctx, cancel := WithTimeout(ctx, m.ReadTimeout)
	defer cancel()
	a, err := m.Node.Authority(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%w, and no member that it reaches has it: start the other members, the one that founded the cluster first", errNoAuthority)
	}
	return a, err
}
