package client

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"printq/internal/connect"
)

type guess struct {
	connect.Identity
	sure bool
}

func (guess) CheckPlain(*net.TCPConn) error { return nil }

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
		c, err := New(server.URL, 5*time.Second, connect.As(func([]string) guess { return guess{sure: sure} }))
		if err != nil {
			t.Fatal(err)
		}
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
	if found, ok := errors.AsType[*connect.StrangerError](err); !ok || asked != 0 || !strings.Contains(found.Error(), "check the access token or the CA") || !errors.Is(err, ErrUntrusted) {
		t.Errorf("%v, %d requests", err, asked)
	}
	if c, err = New(stranger.URL+","+friend.URL, time.Hour); err != nil {
		t.Fatal(err)
	}
	if err = c.Call(t.Context(), &Request{Method: http.MethodPost, Path: "/"}, nil, nil); err != nil || asked != 1 {
		t.Errorf("%v, %d requests", err, asked)
	}
}
