package sitehub

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"printq/internal/wait"
	"printq/printer/site/tunnel"
	"printq/queue"
	"printq/queue/queuepb"
)

// probeTimeout is how long an agent may take to show that it is alive when another process comes with its key.
const probeTimeout = 3 * time.Second

// ServeTunnel answers a request to tunnel.Path, and returns when the tunnel has ended. It calls known once the caller is known to be a site:
// each has only one tunnel to each member, so its connection needs no other limit.
func (h *Hub) ServeTunnel(w http.ResponseWriter, r *http.Request, known func()) {
	if !h.enter() {
		tunnel.Decline(w, http.StatusServiceUnavailable, fmt.Errorf("member %d is stopping", h.Member))
		return
	}
	defer h.serving.Done()
	q, err := tunnel.ParseRequest(r)
	switch {
	case err != nil:
		tunnel.Decline(w, http.StatusBadRequest, err)
	case q.Member == 0, q.Member == h.Member:
		h.accept(w, r, q, known)
	case q.Relayed:
		tunnel.Decline(w, http.StatusBadGateway, fmt.Errorf("the address of member %d leads to member %d: start it with its own --advertise-http", q.Member, h.Member))
	default:
		h.relay(w, r, q.Member, known)
	}
}

func (h *Hub) enter() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.ctx.Err() != nil {
		return false
	}
	h.serving.Add(1)
	return true
}

func (h *Hub) relay(w http.ResponseWriter, r *http.Request, id uint64, known func()) {
	members := h.members()
	i := slices.IndexFunc(members, func(m tunnel.Member) bool { return m.ID == id })
	if i < 0 {
		tunnel.Decline(w, http.StatusGone, fmt.Errorf("member %d knows no member %d", h.Member, id))
		return
	}
	defer time.AfterFunc(2*tunnel.HandshakeTimeout, known).Stop() // the other member has sent a stranger away by then
	tunnel.Relay(h.ctx, w, r, h.Member, id, members[i].Address, h.Proxies)
}

func (h *Hub) accept(w http.ResponseWriter, r *http.Request, q tunnel.Request, known func()) {
	ctx, cancel := context.WithTimeout(h.ctx, tunnel.HandshakeTimeout)
	defer cancel()
	sites, _ := h.Node.Sites()
	id, err := h.identity(ctx)
	if err == nil {
		err = h.gate.admit(ctx, sites.ByKey(q.Key).GetName())
	}
	if err != nil {
		tunnel.Decline(w, http.StatusServiceUnavailable, fmt.Errorf("member %d is not ready: %w", h.Member, err))
		return
	}
	c, err := tunnel.Accept(ctx, w, r, id.certificate)
	if err != nil {
		h.Logger.Debug("no tunnel", "from", q.From, "err", err)
		return
	}
	defer c.Close()
	if isTooOld(c.Hello) { // before it uses up a code
		c.Dismiss(ctx, tunnel.Welcome{Refusal: h.refuseOld(c, q.From)})
		return
	}
	site, err := h.siteOf(ctx, c)
	welcome := tunnel.Welcome{Site: site, Roster: h.roster(id.cluster), Via: q.Via, Rest: min(time.Duration(len(sites.All()))*restPerSite, maxRest)}
	switch refusal, refused := errors.AsType[tunnel.Refusal](err); {
	case refused:
		c.Dismiss(ctx, tunnel.Welcome{Refusal: refusal})
	case err != nil:
		h.Logger.Debug("no tunnel", "from", q.From, "err", err)
	case c.Secret != nil:
		c.Dismiss(ctx, welcome)
	default:
		if t, err := c.Open(ctx, welcome); err == nil {
			l := &link{Tunnel: t, key: c.Key, start: c.Start, stale: make(chan struct{}, 1)}
			l.Connection = Connection{Since: time.Now(), From: q.From, Software: c.Software, System: c.System, Protocol: c.Protocol}
			h.keep(site, l, known)
		}
	}
}

// siteOf returns the site whose key a caller has, after it has joined if it asks for that. The error may be a tunnel.Refusal.
func (h *Hub) siteOf(ctx context.Context, c *tunnel.Caller) (string, error) {
	if c.Secret != nil {
		return h.join(ctx, c)
	}
	switch site, err := h.lookUp(ctx, func(s *queue.Sites) *queue.Site { return s.ByKey(c.Key) }); {
	case err != nil:
		return "", err
	case site == nil:
		return "", tunnel.Refusal("the cluster does not know this computer's key: the site was removed, or another computer has joined in its place. " +
			"Ask for a new code, run printq site join with it, and restart the agent")
	case site.Cloned != 0:
		return "", tunnel.Refusal(fmt.Sprintf("site %s is stopped, because two computers had its key: switch the copy off, "+
			"get a code from printq site renew %[1]s, and run printq site join with it", site.Name))
	default:
		return site.Name, nil
	}
}

// lookUp finds a site. Before it says that there is none, or that it is stopped, it makes sure that this member is not behind.
func (h *Hub) lookUp(ctx context.Context, find func(*queue.Sites) *queue.Site) (*queue.Site, error) {
	sites, _ := h.Node.Sites()
	if site := find(sites); site != nil && site.Cloned == 0 {
		return site, nil
	}
	if _, err := h.Node.Barrier(ctx); err != nil {
		return nil, err
	}
	sites, _ = h.Node.Sites()
	return find(sites), nil
}

// join uses up a code. Only a code that can still be used is proposed, so that strangers cannot fill the log.
func (h *Hub) join(ctx context.Context, c *tunnel.Caller) (string, error) {
	hash := sha256.Sum256(c.Secret)
	site, err := h.lookUp(ctx, func(s *queue.Sites) *queue.Site { return s.ByInvitation(hash[:]) })
	if err != nil {
		return "", err
	}
	switch {
	case site == nil:
		err = &queue.Refusal{Code: "no-site-code"}
	case site.Expires == 0 && isLive(site, c.Key): // the answer was lost
	case site.Expires == 0:
		err = &queue.Refusal{Code: "site-code-used", Values: []string{site.Name, stamp(site.Joined)}}
	case site.Expires <= time.Now().UnixNano():
		err = &queue.Refusal{Code: "site-code-expired", Values: []string{site.Name, stamp(site.Expires)}}
	default:
		_, err = h.Node.Propose(ctx, &queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: hash[:], Key: c.Key}}}, nil)
	}
	if refusal, ok := errors.AsType[*queue.Refusal](err); ok {
		return "", tunnel.Refusal(refusal.Error())
	}
	return site.GetName(), err
}

func stamp(unixNano int64) string { return time.Unix(0, unixNano).UTC().Format(time.RFC3339) }

// keep adds a link, and serves it until it ends.
func (h *Hub) keep(site string, l *link, known func()) {
	defer context.AfterFunc(h.ctx, l.Close)()
	before := h.roster("")
	if !h.add(site, l) {
		return
	}
	defer h.remove(site, l)
	if !h.roster("").Same(before) { // announce has missed the link
		l.check()
	}
	known()
	h.Arrived(site)
	if sites, _ := h.Node.Sites(); sites.ByName(site).GetAbsentSince() != 0 {
		wait.Signal(h.arrival)
	}
	for {
		if sites, _ := h.Node.Sites(); !isLive(sites.ByName(site), l.key) {
			return
		}
		select {
		case <-l.Done():
			return
		case <-l.stale:
		}
		if sites, _ := h.Node.Sites(); isLive(sites.ByName(site), l.key) && h.tell(l, tunnel.HandshakeTimeout) != nil {
			return
		}
	}
}

// add makes a link the site's, unless its agent is a clone.
//
// The new agent answers a request that was sent after the old one had been seen, and the old one answers a request that was sent after the new
// one had. If both do and their processes differ, they have run at the same time. No delay on the line can make a restart look like that.
func (h *Hub) add(site string, l *link) bool {
	h.mu.Lock()
	old := h.links[site]
	h.mu.Unlock()
	if h.tell(l, tunnel.HandshakeTimeout) != nil {
		return false
	}
	if old != nil && old.start != l.start && slices.Equal(old.key, l.key) && h.tell(old, probeTimeout) == nil {
		h.stopClones(site, old, l)
		return false
	}
	h.mu.Lock()
	now := h.links[site]
	added := now == old || now == nil // else another has come meanwhile, and this one has to show itself again
	if added {
		h.links[site] = l
		delete(h.refused, site)
		if opened := h.opened[site]; opened != nil {
			close(opened)
			delete(h.opened, site)
		}
	}
	h.mu.Unlock()
	if added && old != nil {
		old.Close()
	}
	return added
}

func (h *Hub) remove(site string, l *link) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.links[site] == l {
		delete(h.links, site)
		h.lost[site] = time.Now()
	}
}

// stopClones stops a site. If that fails, the second agent is noticed again when it comes back.
func (h *Hub) stopClones(site string, first, second *link) {
	ctx, cancel := context.WithTimeout(h.ctx, tunnel.HandshakeTimeout)
	defer cancel()
	_, err := h.Node.Propose(ctx, &queuepb.Command{Body: &queuepb.Command_StopSite{StopSite: &queuepb.StopSite{Name: site, Key: second.key}}}, nil)
	h.Logger.Warn("two agents have the key of one site", "site", site, "first", first.From, "second", second.From, "stopped", err == nil)
}
