// Package sitehub keeps a member's tunnels to the agents of sites.
//
// Every member has a tunnel to every agent, so a new leader has its own already. A caller can rely on the following:
//
//  1. A request goes only to an agent that has proved to have the key that the log names for the site. Removing the site, or
//     replacing its key, ends the tunnel as soon as this member has applied that.
//  2. Tunnels that come and go write no entries. The leader records only that a site has been absent for a minute, and that it is back.
//  3. A site whose key two processes use at the same time is stopped.
//  4. Handshakes take a limited share of the cores, and sites at which jobs wait go first.
//  5. An agent of a release before queue.OldestRelease gets no tunnel, and cannot join.
package sitehub

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/netip"
	"runtime"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/node"
	"printq/node/authority"
	"printq/printer/site/tunnel"
	"printq/queue"
	"printq/queue/queuepb"
)

// grace is how long after the end of a tunnel a request waits for the next one, so that nobody notices a reconnection.
const grace = 5 * time.Second

// A Node is what the hub uses of a [node.Node].
type Node interface {
	Sites() (*queue.Sites, <-chan struct{})
	Members() []*queue.Member
	Access() *queue.Access
	Authority(context.Context) (*authority.Authority, error)
	Cluster() node.ClusterStatus
	Applied() node.Position
	Barrier(context.Context) (node.Position, error)
	Propose(context.Context, *queuepb.Command, []byte) (node.Answer, error)
	Leads(term uint64) bool
	Decide(term uint64, decision *queuepb.Command) bool
	Answer(subject string, answer func(ctx context.Context, question []byte) ([]byte, error))
	AskLeader(ctx context.Context, subject string, question []byte) ([]byte, error)
}

// Options configure a Hub. All but Proxies are required.
type Options struct {
	Node   Node
	Member uint64
	// Proxies are the addresses from which members want a header of the PROXY protocol.
	Proxies []netip.Prefix
	// Arrived is called after a tunnel has been opened. It must not block.
	Arrived func(site string)
	Logger  *slog.Logger
}

// A Hub has one member's tunnels. Its methods may be called from any goroutine.
type Hub struct {
	Options
	started time.Time
	ctx     context.Context // of the tunnels; ends with Run
	stop    context.CancelFunc
	serving sync.WaitGroup // calls of ServeTunnel
	arrival chan struct{}  // holds a token if an absent site has connected since Run has looked
	gate    *gate

	mu      sync.Mutex               // guards what follows, and the beginning of ServeTunnel
	links   map[string]*link         // by site
	lost    map[string]time.Time     // when the last tunnel of a site has ended
	opened  map[string]chan struct{} // by site; closed and deleted when its tunnel is added
	refused map[string]Connection    // by site; the last try of an agent that is too old
	current identity
}

// A link is an open tunnel.
type link struct {
	*tunnel.Tunnel
	Connection
	key   []byte
	start string        // as in tunnel.Hello
	stale chan struct{} // holds a token if the agent may lack the newest roster
}

// New returns a hub. Tunnels may arrive before Run is called.
func New(o Options) *Hub {
	h := &Hub{
		Options: o, started: time.Now(), arrival: make(chan struct{}, 1),
		links: map[string]*link{}, lost: map[string]time.Time{}, opened: map[string]chan struct{}{}, refused: map[string]Connection{},
		gate: &gate{interval: time.Second / time.Duration(handshakeRate*runtime.GOMAXPROCS(0)), passes: map[string]chan struct{}{}},
	}
	h.ctx, h.stop = context.WithCancel(context.Background())
	o.Node.Answer(subject, h.answer)
	return h
}

// Run keeps the tunnels and the log in step until ctx ends. Then it closes all tunnels.
func (h *Hub) Run(ctx context.Context) {
	defer h.serving.Wait()
	defer func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.stop()
	}()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	var told tunnel.Roster
	var observer observer
	for known := (*queue.Sites)(nil); ctx.Err() == nil; {
		sites, changed := h.Node.Sites()
		if sites != known {
			known = sites
			h.revoke(sites)
		}
		told = h.announce(told)
		observer.observe(h, sites, time.Now())
		select {
		case <-ctx.Done():
		case <-changed:
		case <-ticker.C:
		case <-h.arrival:
		}
	}
}

// isLive reports whether a key is the one that a site, which may be nil, prints with.
func isLive(site *queue.Site, key []byte) bool {
	return site != nil && site.Cloned == 0 && bytes.Equal(site.Key, key)
}

// revoke ends the tunnels whose keys no longer count, and forgets the sites that are gone.
func (h *Hub) revoke(sites *queue.Sites) {
	h.gate.forget(func(name string) bool { return sites.ByName(name) == nil })
	h.mu.Lock()
	defer h.mu.Unlock()
	for name, l := range h.links {
		if !isLive(sites.ByName(name), l.key) {
			l.check()
		}
	}
	maps.DeleteFunc(h.opened, func(name string, _ chan struct{}) bool { return sites.ByName(name) == nil })
	maps.DeleteFunc(h.refused, func(name string, _ Connection) bool { return sites.ByName(name) == nil })
	for name := range h.lost {
		if sites.ByName(name) == nil {
			delete(h.lost, name)
		}
	}
}

// check makes the link's goroutine look at the key and send the roster.
func (l *link) check() { wait.Signal(l.stale) }

// find returns the tunnel of a site, or nil, and since when there has been none. The caller holds mu.
func (h *Hub) find(name string) (l *link, lost time.Time) {
	sites, _ := h.Node.Sites()
	if l = h.links[name]; l == nil {
		if lost = h.lost[name]; lost.IsZero() {
			lost = h.started
		}
		return nil, lost
	}
	if !wait.Closed(l.Done()) && isLive(sites.ByName(name), l.key) {
		return l, time.Time{}
	}
	return nil, time.Now()
}

// Reaches reports whether this member has a tunnel to a site.
func (h *Hub) Reaches(site string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	l, _ := h.find(site)
	return l != nil
}

// await returns the tunnel of a site. If the last one ended less than grace ago, it waits for the next.
func (h *Hub) await(ctx context.Context, site string) (*link, error) {
	for patience := grace; ; {
		h.mu.Lock()
		l, lost := h.find(site)
		if l == nil && h.opened[site] == nil {
			h.opened[site] = make(chan struct{})
		}
		opened := h.opened[site]
		h.mu.Unlock()
		if l != nil {
			return l, nil
		}
		patience = max(patience, h.gate.grace())
		wait := time.Until(lost.Add(patience))
		if sites, _ := h.Node.Sites(); wait <= 0 || sites.ByName(site) == nil {
			return nil, tunnel.ErrNotConnected
		}
		select {
		case <-opened:
		case <-time.After(wait):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// RoundTrip sends a request to the agent of a site. Its URL has the scheme http and tunnel.Host. The response is not to be trusted.
func (h *Hub) RoundTrip(site string, r *http.Request) (*http.Response, error) {
	l, err := h.await(r.Context(), site)
	if err != nil {
		if r.Body != nil {
			_ = r.Body.Close() // as every RoundTripper must
		}
		return nil, err
	}
	response, err := l.RoundTrip(r)
	if err != nil && r.Context().Err() == nil {
		err = fmt.Errorf("the line to the site broke: %w", err)
	}
	return response, err
}
