package http

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/node/authority"
	"printq/queue/queuepb"
)

// An orphan is a member that waits in vain for the certificate authority.
type orphan struct{ *nodetest.Node }

func (orphan) Authority(ctx context.Context) (*authority.Authority, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestRequestsDoNotWaitForeverForTheAuthority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New()
		s := newServer(t, n, func(o *Options) { o.Node = orphan{n} })
		for path, body := range map[string]string{"/v1/members": "{}", "/v1/tokens": `{"name":"ann"}`} {
			p := decode[api.Problem](t, ask(s, "POST", path, body), nethttp.StatusServiceUnavailable)
			if !strings.Contains(p.Detail, "certificate authority") || p.Outcome != api.OutcomeNone {
				t.Errorf("%s: %+v", path, p)
			}
		}
	})
}

// decode returns the JSON of an answer that must have the given status.
func decode[T any](t *testing.T, w *httptest.ResponseRecorder, status int) (v T) {
	t.Helper()
	if w.Code != status {
		t.Fatalf("status %d, want %d: %s", w.Code, status, w.Body)
	}
	if err := json.Unmarshal(w.Body.Bytes(), &v); err != nil {
		t.Fatal(err)
	}
	return v
}

func TestJoin(t *testing.T) {
	n := nodetest.New()
	s := newServer(t, n, func(o *Options) { o.Member = 1 })
	made := decode[api.Invitation](t, ask(s, "POST", "/v1/members", `{"replaces":2}`), nethttp.StatusCreated)
	if made.Member != 3 || made.Replaces != 2 || time.Until(made.Expires) > time.Hour || time.Until(made.Expires) < time.Hour-time.Minute {
		t.Errorf("%+v", made)
	}
	i, err := access.ParseInvitation(made.Token)
	if err != nil || len(i.Servers) != 1 || i.Servers[0] != "127.0.0.1:1" {
		t.Fatalf("%+v, %v: want the address of member 1 alone", i, err)
	}
	listed := decode[api.Cluster](t, ask(s, "GET", "/v1/cluster", ""), nethttp.StatusOK)
	if len(listed.Invitations) != 1 || listed.Invitations[0].Member != 3 || listed.Invitations[0].Token != "" {
		t.Errorf("%+v", listed.Invitations)
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	join := func(secret access.Token, key byte, peer string) *httptest.ResponseRecorder {
		body, _ := json.Marshal(api.Join{Secret: secret.String(), Key: []byte(strings.Repeat(string(key), ed25519.PublicKeySize)), HTTP: "127.0.0.1:9", Peer: peer})
		return ask(s, "POST", "/v1/members/join", string(body))
	}
	before := n.Stats().Applied
	for name, a := range map[string]struct {
		answer *httptest.ResponseRecorder
		status int
		want   string
	}{
		"a secret that nobody was given": {join(access.NewToken(), 'k', l.Addr().String()), 403, "no such invitation"},
		"an address that nobody reaches": {join(i.Secret, 'k', "127.0.0.1:1"), 400, "--advertise-peer HOST:PORT"},
	} {
		if p := decode[api.Problem](t, a.answer, a.status); !strings.Contains(p.Detail, a.want) {
			t.Errorf("%s: %s", name, p.Detail)
		}
	}
	if n.Stats().Applied != before {
		t.Error("a stranger has written to the log")
	}
	for range 2 { // the first answer may be lost
		w := decode[api.Welcome](t, join(i.Secret, 'k', l.Addr().String()), nethttp.StatusOK)
		if w.Member != 3 || w.Cluster != "c0ffee" || len(w.Members) != 3 || w.Members[2].Peer != l.Addr().String() || w.Members[2].Key[0] != 'k' {
			t.Errorf("%+v", w)
		}
	}
	if p := decode[api.Problem](t, join(i.Secret, 'x', l.Addr().String()), 403); p.Code != "invitation-used" || !strings.Contains(p.Detail, "printq member replace 3") {
		t.Errorf("%+v", p)
	}
}

func TestRemoveMember(t *testing.T) {
	n := nodetest.New()
	s := newServer(t, n)
	remove := func(id, status int) (left bool) {
		t.Helper()
		return decode[api.Removal](t, ask(s, "DELETE", fmt.Sprintf("/v1/members/%d?wait=1ms", id), `{"why":"broken"}`), status).Left
	}
	if remove(2, nethttp.StatusOK) || !n.Members()[1].Leaving {
		t.Errorf("a member that is still needed: %v", n.Members()[1])
	}
	n.Commit(&queuepb.Command{Body: &queuepb.Command_DismissMember{DismissMember: &queuepb.DismissMember{Member: 2}}})
	if !remove(2, nethttp.StatusOK) {
		t.Error("a member that has left is said to be needed")
	}
	remove(1, nethttp.StatusConflict) // the last one
	remove(9, nethttp.StatusNotFound)
}
