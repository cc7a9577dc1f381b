package client

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

type guess struct {
	nobody
	sure bool
}

func (g guess) Token(string) (string, bool) { return "pq1_other", g.sure }

// A token that was guessed, from the secret of another cluster, must not keep a client from what anybody may do.
func TestGuessedToken(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" {
			w.WriteHeader(http.StatusUnauthorized)
			w.Write([]byte(`{"type":"urn:printq:problem:sign-in","title":"Sign in"}`))
			return
		}
		w.Write([]byte(`{}`))
	}))
	defer server.Close()
	for _, sure := range []bool{false, true} {
		c, err := New(server.URL, 5*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		c.SignIn(guess{sure: sure})
		if err := c.Get(t.Context(), "/", nil, nil); (err != nil) != sure {
			t.Errorf("sure %v: %v", sure, err)
		}
	}
}

// Nothing is sent to a server that does not prove who it is, and the user does not wait for the timeout. If another server
// can, the request goes there.
func TestStranger(t *testing.T) {
	asked := 0
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { asked++; w.Write([]byte(`{}`)) })
	stranger, friend := httptest.NewTLSServer(handler), httptest.NewServer(handler)
	defer stranger.Close()
	defer friend.Close()
	c, err := New(stranger.URL, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	err = c.Call(t.Context(), &Request{Method: http.MethodPost, Path: "/"}, nil, nil)
	if found, ok := errors.AsType[*StrangerError](err); !ok || asked != 0 || !strings.Contains(found.Error(), "printq login 127.0.0.1:") {
		t.Errorf("%v, %d requests", err, asked)
	}
	if c, err = New(stranger.URL+","+friend.URL, time.Hour); err != nil {
		t.Fatal(err)
	}
	if err = c.Call(t.Context(), &Request{Method: http.MethodPost, Path: "/"}, nil, nil); err != nil || asked != 1 {
		t.Errorf("%v, %d requests", err, asked)
	}
}

func TestBaseURL(t *testing.T) {
	for server, want := range map[string]string{
		"127.0.0.1": "http://127.0.0.1:8631", "localhost:1": "http://localhost:1", "[::1]:1": "http://[::1]:1",
		"print-1": "https://print-1:8631", "10.0.0.1:1": "https://10.0.0.1:1", "http://10.0.0.1": "http://10.0.0.1:8631",
		"https://127.0.0.1:1/": "https://127.0.0.1:1",
	} {
		if got, err := baseURL(server); got != want {
			t.Errorf("%s: %s, %v, want %s", server, got, err, want)
		}
	}
}

func TestDataDirectoryAsServer(t *testing.T) {
	for server, want := range map[string]bool{
		"/var/lib/printq": true, "data/1": true, "./1": true, "print-1": false, "10.0.0.1:8631": false, "https://print-1/": false,
	} {
		if isPath(server) != want {
			t.Errorf("%s: %v", server, !want)
		}
	}
}
