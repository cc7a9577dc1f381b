package call

import (
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"unicode/utf8"

	"printq/http/api"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// ProposeAction proposes an action on a job or a printer under the request's idempotency key.
func (m *Member) ProposeAction(w *Response, r *nethttp.Request, cmd *queuepb.Command) (node.Answer, error) {
	if err := m.CheckVersion(r.Context(), queue.VersionOf(cmd)); err != nil {
		return node.Answer{}, err
	}
	cmd.Key = r.Header.Get(api.HeaderKey)
	if err := CheckKey(cmd.Key); err != nil {
		return node.Answer{}, err
	}
	answer, err := m.Propose(r.Context(), cmd, nil)
	if err == nil && answer.Repeated {
		w.Header().Set(api.HeaderRepeated, "true")
	}
	return answer, err
}

// CheckVersion refuses a request that needs a newer cluster version. Members would ignore its newer parts.
func (m *Member) CheckVersion(ctx context.Context, needed uint32) error {
	if needed == 0 || m.Node.Cluster().Version >= needed {
		return nil
	}
	ctx, cancel := WithTimeout(ctx, m.CommitTimeout)
	defer cancel()
	if _, err := m.Node.Barrier(ctx); err != nil { // this member may be behind
		return err
	}
	return RequireVersion(m.Node.Cluster().Version, needed)
}

func RequireVersion(have, needed uint32) error {
	if have < needed {
		return Impossible("this needs cluster version %d, and the cluster has %d: upgrade all members, and run printq version release if the version is held",
			needed, have)
	}
	return nil
}

// Propose commits a command within CommitTimeout.
func (m *Member) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	ctx, cancel := WithTimeout(ctx, m.CommitTimeout)
	defer cancel()
	answer, err := m.Node.Propose(ctx, cmd, payload)
	return answer, WithOutcome(err)
}

// WithOutcome marks the error of a command that timed out: nobody knows whether it will take effect.
func WithOutcome(err error) error {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return fmt.Errorf("%w: repeat the request with the same %s: %w", node.ErrUnknown, api.HeaderKey, err)
	}
	return err
}

func CheckKey(key string) error {
	if len(key) > queue.MaxKey {
		return Invalid("%s may have at most %d bytes, got %d", api.HeaderKey, queue.MaxKey, len(key))
	}
	if !utf8.ValidString(key) {
		return Invalid("%s must be valid UTF-8, but many HTTP libraries send headers in Latin-1: keep keys to ASCII, or percent-encode them", api.HeaderKey)
	}
	return CheckText(api.HeaderKey, key)
}

// withUsualKey returns a request whose key is in the usual header, if it came in X-Idempotency-Key, as other print services spell it.
func withUsualKey(r *nethttp.Request) *nethttp.Request {
	key := r.Header.Get("X-" + api.HeaderKey)
	if key == "" || r.Header.Get(api.HeaderKey) != "" {
		return r
	}
	r = r.Clone(r.Context())
	r.Header.Set(api.HeaderKey, key)
	return r
}
