package member

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"printq/cmd/printq/internal/login"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
	"printq/node"
	"printq/queue"
)

// joinTimeout is how long a new member looks for one that lets it in.
const joinTimeout = 30 * time.Second

// join makes this a member of a running cluster, if Config.Join says so. The ports are open already: the others try them.
func (m *Member) join(ctx context.Context) error {
	if m.Join == nil {
		return nil
	}
	i := m.Join
	sources := login.Sources{Token: i.Secret.WithAuthority(i.Authority)}
	identify := func(servers []string) newcomer { return newcomer{sources.Identity(servers)} }
	c, err := client.New("https://"+strings.Join(i.Servers, ",https://"), joinTimeout, connect.As(identify))
	if err != nil {
		return err
	}
	defer c.CloseIdle()
	m.logger.Info("joining the cluster", "at", i.Servers)
	m.ID, err = node.Join(m.Dir, m.ports.http.Addr().String(), m.ports.peer.Addr().String(), func(key ed25519.PublicKey) (*node.Welcome, error) {
		httpAddr, peerAddr := m.announced()
		var w api.Welcome
		r := &client.Request{Method: http.MethodPost, Path: "/v1/members/join", Repeatable: true}
		err := c.Call(ctx, r, api.Join{Secret: i.Secret.String(), Key: key, HTTP: httpAddr, Peer: peerAddr, Spare: m.Spare}, &w)
		return welcomeOf(&w), err
	})
	if stranger, ok := errors.AsType[*connect.StrangerError](err); ok {
		return fmt.Errorf("join the cluster: %s does not belong to the cluster that made the invitation: %w", stranger.Server, stranger.Err)
	}
	if errors.Is(err, client.ErrNoServer) {
		return fmt.Errorf("join the cluster: no member answers at %v: is one of them up, and does a firewall let this machine through? (%w)", i.Servers, err)
	}
	if err != nil {
		return fmt.Errorf("join the cluster: %w", err)
	}
	m.logger.Info("joined the cluster; later starts need only --data and the flags that you gave beside --join", "member", m.ID)
	return nil
}

func welcomeOf(w *api.Welcome) *node.Welcome {
	known := &node.Welcome{Member: w.Member, Cluster: w.Cluster}
	for _, m := range w.Members {
		known.Members = append(known.Members, &queue.Member{Id: m.ID, Http: m.HTTP, Peer: m.Peer, Key: m.Key})
	}
	return known
}

// A newcomer recognises the servers by the invitation, and has no access token.
type newcomer struct{ *login.Identity }

// Token implements connect.Identity.
func (newcomer) Token(string) (token string, sure bool) { return "", true }
