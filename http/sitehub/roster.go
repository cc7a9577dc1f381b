package sitehub

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"net/http"
	"time"

	"printq/internal/connect"
	"printq/node/authority"
	"printq/printer/site/tunnel"
	"printq/queue"
)

// An identity is what this member shows to agents. They ignore the certificate's name and dates.
type identity struct {
	cluster     string
	authority   *authority.Authority
	certificate *tls.Certificate
}

// identity waits until the member has the cluster's authority.
func (h *Hub) identity(ctx context.Context) (identity, error) {
	a, err := h.Node.Authority(ctx)
	if err != nil {
		return identity{}, err
	}
	h.mu.Lock()
	id := h.current
	h.mu.Unlock()
	if id.authority == a && id.cluster != "" {
		return id, nil
	}
	id = identity{cluster: h.Node.Cluster().Cluster, authority: a}
	if id.certificate, err = a.Sign(time.Now(), "member.invalid"); err != nil {
		return identity{}, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.current = id
	return id, nil
}

// Address returns where others reach a member's client port, or "" if that is not known.
func Address(m *queue.Member) string { return connect.MemberAddr(m.Http, m.Peer) }

// members returns those that belong to the cluster. One that has no vote may get it at any time.
func (h *Hub) members() (members []tunnel.Member) {
	for _, m := range h.Node.Members() {
		if queue.Belongs(m) {
			members = append(members, tunnel.Member{ID: m.Id, Address: Address(m)})
		}
	}
	return members
}

func (h *Hub) roster(cluster string) tunnel.Roster {
	r := tunnel.Roster{Cluster: cluster, Index: h.Node.Applied().Index} // first, so that the rest is not older
	r.Members, r.Authority = h.members(), h.Node.Access().Authority()
	return r
}

// announce has the roster sent to all agents if it differs from the last one, and returns it.
func (h *Hub) announce(last tunnel.Roster) tunnel.Roster {
	r := h.roster("")
	if r.Same(last) {
		return last
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, l := range h.links {
		l.check()
	}
	return r
}

// tell sends the roster to an agent. Without an error, the agent has been alive since the call.
func (h *Hub) tell(l *link, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(h.ctx, timeout)
	defer cancel()
	h.mu.Lock()
	cluster := h.current.cluster
	h.mu.Unlock()
	body, err := json.Marshal(h.roster(cluster))
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://"+tunnel.Host+tunnel.RosterPath, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := l.RoundTrip(r)
	if err != nil {
		return err
	}
	return response.Body.Close() // an agent that cannot save the roster is alive, too
}
