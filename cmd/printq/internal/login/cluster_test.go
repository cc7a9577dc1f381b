package login

import (
	"crypto/tls"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"printq/cmd/printq/internal/config"
	"printq/http/access"
	"printq/http/client"
	"printq/internal/connect"
	"printq/node/authority"
)

// newCluster returns a token, and the address of a member that answers with the token that it was sent.
func newCluster(t *testing.T) (token, member string) {
	a, err := authority.New("c")
	if err != nil {
		t.Fatal(err)
	}
	signed, err := a.Sign(time.Now(), "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	}))
	s.TLS, s.Config.ErrorLog = &tls.Config{Certificates: []tls.Certificate{*signed}}, slog.NewLogLogger(slog.DiscardHandler, 0)
	s.StartTLS()
	t.Cleanup(s.Close)
	return access.NewToken().WithAuthority(a.Hash()), s.Listener.Addr().String()
}

// sent returns the token that a server gets, or "" if it answers no request.
func sent(t *testing.T, s Sources, server string) (token string) {
	c, err := client.New(s.Encrypt(server), time.Minute, connect.As(s.Identity))
	if err != nil {
		t.Fatal(err)
	}
	defer c.CloseIdle()
	_ = c.Get(t.Context(), "/", nil, &token)
	return token
}

func TestOtherMembers(t *testing.T) {
	home(t)
	one, first := newCluster(t)
	two, second := newCluster(t)
	_, stranger := newCluster(t)
	keep(t, one, "https://one.invalid:8631")
	keep(t, two, "https://two.invalid:8631")
	for server, want := range map[string]string{first: one, second: two, "https://" + second: two, "https://" + stranger: ""} {
		if got := sent(t, Sources{}, server); got != want {
			t.Errorf("%s got %q, want %q", server, got, want)
		}
	}
	administrator := Sources{Secret: config.SecretSource{Text: clusterSecret}}
	for _, server := range []string{stranger, "http://" + first} {
		if got := (Sources{}).Encrypt(server); got != server {
			t.Errorf("%s has become %s", server, got)
		}
	}
	if got := administrator.Encrypt(first); got != first {
		t.Errorf("the administrator uses a token from elsewhere at %s", got)
	}
	keep(t, one, "http://127.0.0.1:1")
	if got := sent(t, administrator, first); got != one {
		t.Errorf("after signing in on this machine: %q", got)
	}
}

func TestKeepForAllMembers(t *testing.T) {
	home(t)
	token := func(cluster byte) string { return access.NewToken().WithAuthority([32]byte{cluster}) }
	first, renewed, other, rebuilt := token(1), token(1), token(2), token(3)
	for _, step := range []struct {
		server, token string
		members       []string
		want          map[string]string
	}{
		{"a", first, []string{"a", "b"}, map[string]string{"a": first, "b": first}},
		{"b", renewed, nil, map[string]string{"a": renewed, "b": renewed}},
		{"c", other, []string{"b"}, map[string]string{"b": renewed, "c": other}},
		{"a", rebuilt, []string{"a", "b", "c"}, map[string]string{"a": rebuilt, "b": rebuilt, "c": other}},
	} {
		if err := Keep(step.server, step.token, step.members...); err != nil {
			t.Fatal(err)
		}
		for server, want := range step.want {
			if i := (Sources{}).Identity([]string{server}); i.token != want || !i.named {
				t.Errorf("after signing in at %s: %s has %q", step.server, server, i.token)
			}
		}
	}
}
