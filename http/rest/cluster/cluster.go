package cluster

import (
	"context"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/queue"
	"printq/queue/queuepb"
)

// cluster answers from this member's own state, because clients need it most when there is no quorum.
func (h *Handler) cluster(w *call.Response, r *nethttp.Request) error {
	if q := call.ParseQuery(r, "consistency"); q.Err != nil {
		return q.Err
	}
	c := h.describeCluster()
	if h.Access.Insecure() {
		c.Alarms = append(c.Alarms, fmt.Sprintf("member %d runs with --insecure: whoever reaches it may print, read documents and change everything", h.ID))
	}
	return w.JSON(nethttp.StatusOK, c)
}

// transfer hands leadership to another member.
func (h *Handler) transfer(w *call.Response, r *nethttp.Request) error {
	var body api.Transfer
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	if until := h.node.Cluster().Pinned; until.After(h.membersTime()) {
		return &queue.Refusal{Code: "leader-pinned", Values: []string{until.Format(time.RFC3339)}}
	}
	if err := call.CheckDeadline(r); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), h.CommitTimeout)
	defer cancel()
	if err := h.node.Transfer(ctx, body.To); err != nil {
		return call.WithOutcome(err)
	}
	return w.JSON(nethttp.StatusOK, h.describeCluster())
}

// membersTime returns the time by a majority of the clocks. Unlike Now, it does not follow a log that is ahead and may be set back.
func (h *Handler) membersTime() time.Time { return time.Now().Add(h.node.Cluster().ClockCorrection) }

func (h *Handler) describeCluster() api.Cluster {
	s := h.node.Cluster()
	c := view.ClusterOf(s, h.version)
	c.Invitations = invitationsOf(h.node.Members(), time.Now().Add(s.ClockCorrection))
	return c
}

// pinLeader keeps the members' roles as they are for some time. A leader that dies is still succeeded.
func (h *Handler) pinLeader(w *call.Response, r *nethttp.Request) error {
	var body api.Pin
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	lasts := time.Duration(0)
	if !call.IsZero(body.Lasts) {
		if lasts, err = call.ParseDuration("lasts", body.Lasts, queue.MaxPin); err != nil {
			return err
		}
	}
	now := h.membersTime()
	pin := &queuepb.PinLeader{Now: now.UnixNano(), Until: now.Add(lasts).UnixNano(), Cause: cause}
	return h.change(w, r, &queuepb.Command{Body: &queuepb.Command_PinLeader{PinLeader: pin}})
}

// confirmClock says that the members' clocks are right (R31).
func (h *Handler) confirmClock(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	return h.change(w, r, &queuepb.Command{Body: &queuepb.Command_ConfirmClock{ConfirmClock: &queuepb.ConfirmClock{Cause: cause}}})
}

// holdVersion keeps the cluster version where it is, or lets the leader raise it again.
func (h *Handler) holdVersion(hold bool) func(*call.Response, *nethttp.Request) error {
	return func(w *call.Response, r *nethttp.Request) error {
		var body api.Cause
		cause, err := h.ReadCause(w, r, &body, &body)
		if err != nil {
			return err
		}
		return h.change(w, r, &queuepb.Command{Body: &queuepb.Command_HoldVersion{HoldVersion: &queuepb.HoldVersion{Hold: hold, Cause: cause}}})
	}
}

// change commits a command, and answers with the cluster.
func (h *Handler) change(w *call.Response, r *nethttp.Request, c *queuepb.Command) error {
	answer, err := h.Propose(r.Context(), c, nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	return w.JSON(nethttp.StatusOK, h.describeCluster())
}
