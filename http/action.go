package http

import (
	"context"
	"errors"
	"fmt"
	nethttp "net/http"

	"printq/http/api"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// proposeAction proposes an action on a job or a printer under the request's idempotency key.
func (s *Server) proposeAction(w *response, r *nethttp.Request, cmd *queuepb.Command) (node.Answer, error) {
	// The version is checked without the key: cluster version 1 accepts one, and ignores it.
	if err := s.checkVersion(r.Context(), queue.VersionOf(cmd)); err != nil {
		return node.Answer{}, err
	}
	cmd.Key = r.Header.Get(api.HeaderKey)
	if err := checkKey(cmd.Key); err != nil {
		return node.Answer{}, err
	}
	answer, err := s.propose(r.Context(), cmd, nil)
	if err == nil && answer.Repeated {
		w.Header().Set(api.HeaderRepeated, "true")
	}
	return answer, err
}

// checkVersion refuses a request that needs a newer cluster version. Members would ignore its newer parts.
func (s *Server) checkVersion(ctx context.Context, needed uint32) error {
	if needed == 0 || s.node.Cluster().Version >= needed {
		return nil
	}
	ctx, cancel := withTimeout(ctx, s.options.CommitTimeout)
	defer cancel()
	if _, err := s.node.Barrier(ctx); err != nil { // this member may be behind
		return err
	}
	return requireVersion(s.node.Cluster().Version, needed)
}

func requireVersion(have, needed uint32) error {
	if have < needed {
		return fmt.Errorf("%w: this needs cluster version %d, and the cluster has %d: upgrade all members, and run printq version release if the version is held",
			queue.ErrState, needed, have)
	}
	return nil
}

// propose commits a command within CommitTimeout.
func (s *Server) propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	ctx, cancel := withTimeout(ctx, s.options.CommitTimeout)
	defer cancel()
	answer, err := s.node.Propose(ctx, cmd, payload)
	return answer, withOutcome(err)
}

// withOutcome marks the error of a command that timed out: nobody knows whether it will take effect.
func withOutcome(err error) error {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return fmt.Errorf("%w: repeat the request with the same %s: %w", node.ErrUnknown, api.HeaderKey, err)
	}
	return err
}

func checkKey(key string) error {
	if len(key) > queue.MaxKey {
		return invalid("%s may have at most %d bytes, got %d", api.HeaderKey, queue.MaxKey, len(key))
	}
	return checkText(api.HeaderKey, key)
}
