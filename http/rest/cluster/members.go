package cluster

import (
	"context"
	"crypto/sha256"
	"errors"
	"net"
	nethttp "net/http"
	"slices"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/internal/connect"
	"printq/queue"
	"printq/queue/queuepb"
)

// How members come and go. The leader takes the steps; these requests only write into the log who is wanted.

// invitationLifetime is how long a new member has to join.
const invitationLifetime = time.Hour

// inviteMember makes an invitation. If its answer is lost, the client can ask for another one: what nobody uses expires.
func (h *Handler) inviteMember(w *call.Response, r *nethttp.Request) error {
	var body api.Invite
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	authority, err := h.AwaitAuthority(r.Context())
	if err != nil {
		return err
	}
	i := access.Invitation{Secret: access.NewToken(), Authority: authority.Hash(), Servers: h.JoinAddresses(r.Context(), body.Replaces)}
	hash, expires := i.Secret.Hash(), h.membersTime().Add(invitationLifetime).Truncate(time.Second)
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_InviteMember{
		InviteMember: &queuepb.InviteMember{Sha256: hash[:], Expires: expires.UnixNano(), Replaces: body.Replaces, Cause: cause},
	}}, nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	return w.JSON(nethttp.StatusCreated, api.Invitation{Member: answer.Member, Replaces: body.Replaces, Expires: expires.UTC(), Token: i.String()})
}

// joinMember lets in a new member that knows the secret of an invitation.
func (h *Handler) joinMember(w *call.Response, r *nethttp.Request) error {
	var body api.Join
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	secret, err := access.ParseToken(body.Secret)
	if err != nil {
		return call.Invalid("secret: %v", err)
	}
	hash := secret.Hash()
	if err := h.checkInvitation(r.Context(), hash); err != nil {
		return err
	}
	if err := h.checkReached(r.Context(), body.Peer); err != nil {
		return err
	}
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_JoinMember{
		JoinMember: &queuepb.JoinMember{Sha256: hash[:], Key: body.Key, Http: body.HTTP, Peer: body.Peer, Spare: body.Spare},
	}}, nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	welcome := api.Welcome{Member: answer.Member, Cluster: h.node.Cluster().Cluster, Members: []api.KnownMember{}}
	for _, m := range h.node.Members() {
		if queue.Belongs(m) {
			welcome.Members = append(welcome.Members, api.KnownMember{ID: m.Id, HTTP: m.Http, Peer: m.Peer, Key: m.Key})
		}
	}
	return w.JSON(nethttp.StatusOK, welcome)
}

// checkInvitation refuses a secret that this cluster has not given out. Strangers must not be able to fill the log.
func (h *Handler) checkInvitation(ctx context.Context, hash [sha256.Size]byte) error {
	known := func() bool {
		return slices.ContainsFunc(h.node.Members(), func(m *queue.Member) bool { return string(m.Invitation) == string(hash[:]) })
	}
	if known() {
		return nil
	}
	if _, err := h.Barrier(ctx); err != nil { // it may have been made through another member just now
		return err
	}
	if !known() {
		return &queue.Refusal{Code: "no-invitation"}
	}
	return nil
}

// reachTimeout is how long a new member has to accept a connection.
const reachTimeout = 3 * time.Second

// checkReached connects to a new member's address for other members. With a wrong one it would belong to the cluster and
// never hear from it.
func (h *Handler) checkReached(ctx context.Context, peer string) error {
	elsewhere := func(m *queue.Member) bool { return queue.Belongs(m) && !connect.IsLoopback(m.Peer) }
	if connect.IsLoopback(peer) && slices.ContainsFunc(h.node.Members(), elsewhere) {
		return call.Invalid("other machines cannot reach the new member at %s: start it with --peer HOST:PORT and an address that they can reach", peer)
	}
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	c, err := new(net.Dialer).DialContext(ctx, "tcp", peer)
	if err != nil {
		return call.Invalid("member %d cannot connect to the new member at %s (%v): open that port in the firewall, "+
			"or start the new member with --advertise-peer HOST:PORT and an address that the others can reach", h.ID, peer, err)
	}
	return c.Close()
}

// removeMember asks a member to leave. It answers when the member has left, or after ?wait.
func (h *Handler) removeMember(w *call.Response, r *nethttp.Request) error {
	id, err := call.ParseNumber("the member's id", r.PathValue("member"), 1, call.MaxNumber)
	if err != nil {
		return err
	}
	q := call.ParseQuery(r, "wait")
	wait := q.Duration("wait", call.MaxWait)
	if q.Err != nil {
		return q.Err
	}
	var body api.Cause
	if err := h.ReadBody(w, r, &body); err != nil {
		return err
	}
	cause, err := call.CauseOf(body)
	if err != nil {
		return err
	}
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_RemoveMember{
		RemoveMember: &queuepb.RemoveMember{Member: id, Cause: cause},
	}}, nil)
	if errors.Is(err, queue.ErrNoMember) && h.hasLeft(id) {
		err = nil // somebody asks again
	}
	if err != nil {
		return err
	}
	w.At = answer.Position
	ctx, cancel := context.WithTimeout(r.Context(), wait)
	defer cancel()
	defer context.AfterFunc(h.Stopping, cancel)()
	return w.JSON(nethttp.StatusOK, api.Removal{Left: h.node.WaitLeft(ctx, id) == nil})
}

// renewAuthority replaces the certificate authority, whose key a stolen machine had.
func (h *Handler) renewAuthority(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	hash, err := h.node.PrepareAuthority()
	if err != nil {
		return err
	}
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_RenewAuthority{
		RenewAuthority: &queuepb.RenewAuthority{Sha256: hash[:], Cause: cause},
	}}, nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	w.WriteHeader(nethttp.StatusNoContent)
	return nil
}

func (h *Handler) hasLeft(id uint64) bool {
	return slices.ContainsFunc(h.node.Members(), func(m *queue.Member) bool { return m.Id == id && m.Left != 0 })
}

// invitationsOf returns the invitations that can still be used.
func invitationsOf(members []*queue.Member, now time.Time) (list []api.Invitation) {
	for _, m := range members {
		if m.Expires > now.UnixNano() {
			list = append(list, api.Invitation{Member: m.Id, Replaces: m.Replaces, Expires: view.TimeOf(m.Expires)})
		}
	}
	return list
}
