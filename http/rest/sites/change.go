package sites

import (
	"cmp"
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/printer/site/tunnel"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	// How long a code works by default, and at most. A computer may travel to its site by mail.
	defaultLifetime = "24h"
	maxLifetime     = 90 * 24 * time.Hour
	// maxAddresses keeps a code within the length that agents accept.
	maxAddresses = 16
)

// addSite also gives a new code to a site that has never joined, so a client whose response was lost can ask again.
func (h *Handler) addSite(w *call.Response, r *nethttp.Request) error {
	var body api.NewSite
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	return h.invite(w, r, &body.SiteCodeRequest, &queuepb.InviteSite{Name: body.Name, Cause: cause})
}

func (h *Handler) renewSite(w *call.Response, r *nethttp.Request) error {
	var body api.SiteCodeRequest
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	return h.invite(w, r, &body, &queuepb.InviteSite{Name: r.PathValue("site"), Renew: true, Cause: cause})
}

// invite makes a code. It is only in the response: the log keeps a hash.
func (h *Handler) invite(w *call.Response, r *nethttp.Request, body *api.SiteCodeRequest, m *queuepb.InviteSite) error {
	lifetime, err := call.ParseDuration("expires_in", cmp.Or(body.ExpiresIn, defaultLifetime), maxLifetime)
	if err := cmp.Or(queue.CheckSiteName(m.Name), err, checkAddresses(body.Addresses)); err != nil {
		return err
	}
	authority, err := h.AwaitAuthority(r.Context())
	if err != nil {
		return err
	}
	if m.Addresses = body.Addresses; m.Addresses == nil && m.Renew {
		if _, err := h.Barrier(r.Context()); err != nil {
			return err
		}
		m.Addresses = h.Node.Access().Sites().ByName(m.Name).GetAddresses()
	}
	code := tunnel.NewCode(m.Name, authority.Hash(), m.Addresses, len(m.Addresses) == 0)
	if code.Follow {
		code.Addresses = h.JoinAddresses(r.Context(), 0)
	}
	hash, expires := code.Hash(), h.Now().Add(lifetime)
	m.Sha256, m.Expires = hash[:], expires.UnixNano()
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: m}}, nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	w.Header().Set("Cache-Control", "no-store")
	return w.JSON(nethttp.StatusCreated, api.SiteCode{Name: m.Name, Code: code.String(), Expires: expires.UTC(), Addresses: code.Addresses})
}

func checkAddresses(addresses []string) error {
	if len(addresses) > maxAddresses {
		return call.Invalid("a code may have at most %d addresses, got %d", maxAddresses, len(addresses))
	}
	for _, address := range addresses {
		if err := tunnel.CheckAddress(address); err != nil {
			return call.AsInvalid(err)
		}
	}
	return nil
}

func (h *Handler) removeSite(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	m := &queuepb.RemoveSite{Name: r.PathValue("site"), Cause: cause}
	if err := cmp.Or(err, queue.CheckSiteName(m.Name)); err != nil {
		return err
	}
	answer, err := h.ProposeAction(w, r, &queuepb.Command{Body: &queuepb.Command_RemoveSite{RemoveSite: m}})
	if err != nil {
		return err
	}
	w.At = answer.Position
	w.WriteHeader(nethttp.StatusNoContent)
	return nil
}
