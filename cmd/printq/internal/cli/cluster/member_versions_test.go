package cluster

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"printq/http/api"
	"printq/http/client"
)

func TestOlderMembersAreAsked(t *testing.T) {
	serve := func(h http.HandlerFunc) string {
		s := httptest.NewServer(h)
		t.Cleanup(s.Close)
		return s.Listener.Addr().String()
	}
	old := serve(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(api.Health{Member: 2, Version: "1.0"})
	})
	hangs := serve(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	unasked := serve(func(http.ResponseWriter, *http.Request) { t.Error("a member was asked without need") })
	c, err := client.New(serve(http.NotFound), time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	v := &api.Cluster{ID: 1, Software: "2.0", Members: []api.Member{
		{ID: 1, HTTP: unasked, Connected: true, KnowsVersion: 10, Software: "2.0"},
		{ID: 2, HTTP: old, Connected: true},
		{ID: 3, HTTP: hangs, Connected: true, KnowsVersion: 9},
		{ID: 4, HTTP: unasked, KnowsVersion: 9},
		{ID: 5, HTTP: old, Connected: true, KnowsVersion: 9}, // another member answers there
	}}
	completeVersions(t.Context(), c, v, nil)
	for i, want := range []string{"2.0", "1.0", "", "", ""} {
		if got := v.Members[i].Software; got != want {
			t.Errorf("member %d has %q, want %q", i+1, got, want)
		}
	}
}
