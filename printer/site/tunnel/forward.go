package tunnel

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"printq/internal/wait"
)

// forwardPath is where a member asks for a [Stream] to a TCP port at the site.
const forwardPath = "/v1/forward"

const forwardHeader = "Printq-Forward"

// A Forwarding is the connection that an agent is to make, if its own rules allow it.
type Forwarding struct {
	// Address is HOST:PORT. The agent resolves the name.
	Address string `json:"address"`
	// Timeout limits the agent's wait for the connection. The time on the line does not count, so a slow line is not taken for a
	// printer that is off.
	Timeout time.Duration `json:"timeout_ns"`
	// FirstPort and Ports are the range of the agent's own port. Without Ports the system chooses.
	FirstPort int `json:"first_port,omitempty"`
	Ports     int `json:"ports,omitempty"`
	// Frames is always set by Forward. Without it, an agent of 0.16 would not ask whether late bytes are still wanted.
	Frames bool `json:"frames,omitempty"`
	// Job says when late bytes are no longer wanted.
	Job Job `json:"-"`
}

// Forward returns a connection that leads through an agent.
func Forward(ctx context.Context, agent http.RoundTripper, f Forwarding) (net.Conn, error) {
	f.Frames = true
	header, err := json.Marshal(f)
	if err != nil {
		return nil, err
	}
	return openStream(ctx, agent, forwardPath, http.Header{forwardHeader: {string(header)}}, f.Job)
}

// HandleForwarding adds an agent's side of Forward to its routes.
func HandleForwarding(routes *http.ServeMux, dial func(context.Context, Forwarding) (net.Conn, error)) {
	var streams sync.Map // the channel for the answers, by the stream's name
	routes.HandleFunc("POST "+wantedPath, func(_ http.ResponseWriter, r *http.Request) {
		if answers, open := streams.Load(r.Header.Get(streamHeader)); open {
			select {
			case answers.(chan struct{}) <- struct{}{}:
			default:
			}
		}
	})
	routes.HandleFunc("POST "+forwardPath, func(w http.ResponseWriter, r *http.Request) {
		var conn net.Conn
		f, err := parseForwarding(r.Header)
		if err == nil {
			conn, err = dial(r.Context(), f)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		name := rand.Text()
		answers := make(chan struct{}, 1)
		frames := &frameWriter{w: flushed{w}}
		streams.Store(name, answers)
		defer streams.Delete(name)
		w.Header().Set(streamHeader, name)
		splice(w, r, conn, frames, func(ctx context.Context) error {
			return passWanted(ctx, conn, r.Body, frames, answers, wait.DetectFreezes(ctx, silentAfter))
		})
	})
}

func parseForwarding(h http.Header) (f Forwarding, err error) {
	const maxPort = 1<<16 - 1
	if err := json.Unmarshal([]byte(h.Get(forwardHeader)), &f); err != nil {
		return f, fmt.Errorf("read the header %s: %w", forwardHeader, err)
	}
	if f.Timeout < 0 || f.FirstPort < 0 || f.Ports < 0 || f.Ports > maxPort-f.FirstPort {
		return f, errors.New("the timeout or the range of ports is not valid")
	}
	return f, nil
}
