package sitehub

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"printq/http/nodetest"
	"printq/node"
	"printq/node/authority"
	"printq/printer/reach"
	"printq/printer/site"
	"printq/printer/site/tunnel"
	"printq/queue"
	"printq/queue/queuepb"
)

// A cluster is several hubs that share one state machine. The first one leads.
type cluster struct {
	*nodetest.Node
	t       *testing.T
	hubs    []*Hub
	servers []*httptest.Server

	mu        sync.Mutex
	members   []*queue.Member
	changed   chan struct{}
	authority *authority.Authority
}

// A member is a cluster as one hub sees it.
type member struct {
	*cluster
	id uint64
}

func newCluster(t *testing.T, members int) *cluster {
	c := &cluster{Node: nodetest.New("p"), t: t, changed: make(chan struct{})}
	c.authority, _ = c.Node.Authority(t.Context())
	for range members {
		c.addMember()
	}
	return c
}

func (c *cluster) addMember() {
	id := uint64(len(c.hubs) + 1)
	h := New(Options{Node: member{c, id}, Member: id, Arrived: func(string) {}, Logger: slog.New(slog.DiscardHandler)})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { h.ServeTunnel(w, r, func() {}) }))
	c.t.Cleanup(server.Close)
	background(c.t, func(ctx context.Context) { h.Run(ctx) })
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hubs, c.servers = append(c.hubs, h), append(c.servers, server)
	c.members = append(c.members, &queue.Member{Id: id, Http: server.Listener.Addr().String()})
}

// background runs f until the returned function is called or the test ends.
func background(t *testing.T, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { f(ctx) })
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}

func (c *cluster) Members() []*queue.Member {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.members
}

func (c *cluster) Authority(context.Context) (*authority.Authority, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.authority, nil
}

func (c *cluster) Sites() (*queue.Sites, <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.Access().Sites(), c.changed
}

func (c *cluster) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.changed)
	c.changed = make(chan struct{})
	return c.Node.Propose(ctx, cmd, payload)
}

func (m member) Leads(uint64) bool { return m.id == 1 }

func (m member) Decide(_ uint64, cmd *queuepb.Command) bool {
	_, err := m.Propose(context.Background(), cmd, nil)
	return err == nil
}

func (m member) Answer(string, func(context.Context, []byte) ([]byte, error)) {}

func (m member) AskLeader(ctx context.Context, _ string, question []byte) ([]byte, error) {
	return m.hubs[0].answer(ctx, question)
}

func (c *cluster) must(cmd *queuepb.Command) {
	c.t.Helper()
	if _, err := c.Propose(c.t.Context(), cmd, nil); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) site(name string) *queue.Site { return c.Access().Sites().ByName(name) }

// invite returns a code that has only the first member's address, so that it relays the other tunnels.
func (c *cluster) invite(name string, lifetime time.Duration) tunnel.Code {
	c.t.Helper()
	code := tunnel.NewCode(name, c.authority.Hash(), []string{c.servers[0].URL}, false)
	hash := code.Hash()
	c.must(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{
		Name: name, Sha256: hash[:], Expires: time.Now().Add(lifetime).UnixNano(), Renew: c.site(name) != nil,
	}}})
	return code
}

// join returns the options of a new agent, which may reach loopback.
func (c *cluster) join(name string) site.Options {
	c.t.Helper()
	o := site.Options{Dir: c.t.TempDir(), Version: "v-" + name, Reach: reach.Options{Nets: []string{"127.0.0.1"}}}
	if err := site.Join(c.t.Context(), o, c.invite(name, time.Hour)); err != nil {
		c.t.Fatal(err)
	}
	return o
}

func (c *cluster) run(o site.Options) (a *site.Agent, stop func()) {
	c.t.Helper()
	a, err := site.New(o)
	if err != nil {
		c.t.Fatal(err)
	}
	return a, background(c.t, func(ctx context.Context) {
		if err := a.Run(ctx); err != nil {
			c.t.Error(err)
		}
	})
}

// awaitTunnels waits until every hub has a tunnel to the site, or none has.
func (c *cluster) awaitTunnels(site string, want bool) {
	c.t.Helper()
	for _, h := range c.hubs {
		await(c.t, "the tunnels of "+site, func() bool { return h.Reaches(site) == want })
	}
}

// cut ends a hub's tunnel, as a broken line would.
func (h *Hub) cut(site string) {
	h.mu.Lock()
	l := h.links[site]
	h.mu.Unlock()
	if l != nil {
		l.Close()
	}
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timeout waiting for %s", what)
		}
	}
}

// listen returns the address of a TCP server that calls serve for each connection.
func listen(t *testing.T, serve func(*net.TCPConn)) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				serve(c.(*net.TCPConn))
			}()
		}
	}()
	return l.Addr().String()
}

// A route is the http.RoundTripper of one site.
type route struct {
	hub  *Hub
	site string
}

func (a route) RoundTrip(r *http.Request) (*http.Response, error) { return a.hub.RoundTrip(a.site, r) }
