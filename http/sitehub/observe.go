package sitehub

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

const (
	// absentAfter is for how long the leader must have had no tunnel to a site before it records that.
	absentAfter = time.Minute
	// observeEvery is the least time between two such entries. Many sites that come back together share few.
	observeEvery = 250 * time.Millisecond
)

// An observer proposes which sites are absent or back while this member leads. What gets lost is proposed again.
type observer struct{ last time.Time }

func (o *observer) observe(h *Hub, sites *queue.Sites, now time.Time) {
	term := h.Node.Applied().Term
	if !h.Node.Leads(term) || now.Sub(o.last) < observeEvery {
		return
	}
	if news := h.news(sites, now); len(news.Absent)+len(news.Back) > 0 {
		o.last = now
		h.Node.Decide(term, &queuepb.Command{Term: term, Body: &queuepb.Command_ObserveSites{ObserveSites: news}})
	}
}

// news returns where the log and this member's tunnels differ.
func (h *Hub) news(sites *queue.Sites, now time.Time) *queuepb.ObserveSites {
	h.mu.Lock()
	defer h.mu.Unlock()
	news := new(queuepb.ObserveSites)
	for _, site := range sites.All() {
		l, lost := h.find(site.Name)
		since := max(lost.UnixNano(), site.Joined)
		switch {
		case l != nil && site.AbsentSince != 0:
			news.Back = append(news.Back, site.Name)
		case l == nil && site.AbsentSince == 0 && site.Joined != 0 && site.Cloned == 0 && now.Sub(time.Unix(0, since)) >= absentAfter:
			news.Absent, news.Since = append(news.Absent, site.Name), max(news.Since, since)
		}
	}
	return news
}

// A Connection describes an open tunnel, or one that was refused.
type Connection struct {
	Since time.Time `json:"t"`
	// From is the agent's IP address, or that of the last proxy. Software is the version of its program, and Protocol that of the tunnel.
	From     string `json:"f,omitempty"`
	Software string `json:"s,omitempty"`
	Protocol int    `json:"p"`
	// System is as in tunnel.Hello.
	System string `json:"o,omitempty"`
	// Refusal says why the agent got no tunnel, and what to do. It is empty for an open tunnel.
	Refusal string `json:"r,omitempty"`
}

// Connected returns this member's tunnels by site.
func (h *Hub) Connected() map[string]Connection {
	h.mu.Lock()
	defer h.mu.Unlock()
	connected := make(map[string]Connection, len(h.links))
	for name := range h.links {
		if l, _ := h.find(name); l != nil {
			connected[name] = l.Connection
		}
	}
	return connected
}

// Members ask the leader the question withRefused. A member of 0.16 asks an empty one, and would take a refused agent for connected.
const subject, withRefused = "sites", "with-refused"

func (h *Hub) answer(_ context.Context, question []byte) ([]byte, error) {
	all := map[string]Connection{}
	if string(question) == withRefused {
		h.mu.Lock()
		maps.Copy(all, h.refused)
		h.mu.Unlock()
	}
	maps.Copy(all, h.Connected())
	return json.Marshal(all)
}

// Connections returns the leader's tunnels by site, and the agents that it has refused as too old. The errors are those of node.AskLeader.
func (h *Hub) Connections(ctx context.Context) (connected map[string]Connection, err error) {
	answer, err := h.Node.AskLeader(ctx, subject, []byte(withRefused))
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(answer, &connected); err != nil {
		return nil, fmt.Errorf("read the leader's answer: %w", err)
	}
	return connected, nil
}
