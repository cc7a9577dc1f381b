package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
)

// inMemory returns a client whose servers are one handler. A server named "down" refuses connections.
func inMemory(t *testing.T, servers string, timeout time.Duration, h http.HandlerFunc) *Client {
	c, err := New("http://"+strings.ReplaceAll(servers, ",", ",http://"), timeout)
	if err != nil {
		t.Fatal(err)
	}
	accepted := make(pipes)
	go http.Serve(accepted, h)
	c.http.Transport = &http.Transport{DialContext: func(_ context.Context, _, addr string) (net.Conn, error) {
		if strings.HasPrefix(addr, "down:") {
			return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
		}
		near, far := net.Pipe()
		accepted <- far
		return near, nil
	}}
	t.Cleanup(func() {
		time.Sleep(time.Second) // net/http goes on reading a body for a moment after it is closed
		close(accepted)
		c.CloseIdle()
	})
	return c
}

func refuse(w http.ResponseWriter, status int) {
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(api.Problem{Title: http.StatusText(status), Outcome: api.OutcomeNone})
}

func TestLowDisk(t *testing.T) {
	for _, c := range []struct {
		servers, asked string
		accepted       bool
	}{
		{"low,works", "low works", true},
		{"low,down,works", "low works", true},
		{"low,busy-once", "low busy-once low busy-once", true},
		{"low", "low", false},
		{"low,down,low", "low low", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			var asked []string
			client := inMemory(t, c.servers, time.Minute, func(w http.ResponseWriter, r *http.Request) {
				host, _, _ := net.SplitHostPort(r.Host)
				if host == "low" {
					refuse(w, http.StatusInsufficientStorage)
				} else if host == "busy-once" && !slices.Contains(asked, host) {
					refuse(w, http.StatusServiceUnavailable)
				}
				asked = append(asked, host)
			})
			err := client.Call(t.Context(), &Request{Method: http.MethodPost, Path: "/"}, "document", nil)
			p, _ := errors.AsType[*api.Problem](err)
			if c.accepted && err != nil || !c.accepted && (p == nil || p.Status != http.StatusInsufficientStorage) {
				t.Errorf("%s: %v", c.servers, err)
			}
			if got := strings.Join(asked, " "); got != c.asked {
				t.Errorf("%s: asked %s, want %s", c.servers, got, c.asked)
			}
		})
	}
}

// A member without a quorum says so after the wait that the client prefers. However short the timeout, the client hears it.
func TestShortTimeoutHearsTheReason(t *testing.T) {
	for _, servers := range []string{"a", "a,b,c"} {
		for _, timeout := range []time.Duration{200 * time.Millisecond, time.Second, 3 * time.Second} {
			synctest.Test(t, func(t *testing.T) {
				client := inMemory(t, servers, timeout, func(w http.ResponseWriter, r *http.Request) {
					var seconds time.Duration
					fmt.Sscanf(r.Header.Get("Prefer"), "wait=%d", &seconds)
					select {
					case <-time.After(seconds*time.Second + 50*time.Millisecond):
						refuse(w, http.StatusServiceUnavailable)
					case <-r.Context().Done():
					}
				})
				if err := client.Get(t.Context(), "/", nil, nil); !answers(err) {
					t.Errorf("%s within %v: %v", servers, timeout, err)
				}
			})
		}
	}
}

func TestSilentServerIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := inMemory(t, "a", time.Second, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		if err := client.Get(t.Context(), "/", nil, nil); !errors.Is(err, ErrNoServer) || !strings.HasSuffix(err.Error(), "(a:8631 did not answer in time)") {
			t.Error(err)
		}
	})
}
