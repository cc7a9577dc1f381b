package tunnel

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"
)

// ForwardPath is where a member asks for a [Stream] to a TCP port at the site.
const ForwardPath = "/v1/forward"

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
}

// Forward returns a connection that leads through an agent.
func Forward(ctx context.Context, agent http.RoundTripper, f Forwarding) (net.Conn, error) {
	header, err := json.Marshal(f)
	if err != nil {
		return nil, err
	}
	return Stream(ctx, agent, ForwardPath, http.Header{forwardHeader: {string(header)}})
}

// ParseForwarding reads a request of Forward.
func ParseForwarding(h http.Header) (f Forwarding, err error) {
	const maxPort = 1<<16 - 1
	if err := json.Unmarshal([]byte(h.Get(forwardHeader)), &f); err != nil {
		return f, fmt.Errorf("read the header %s: %w", forwardHeader, err)
	}
	if f.Timeout < 0 || f.FirstPort < 0 || f.Ports < 0 || f.Ports > maxPort-f.FirstPort {
		return f, errors.New("the timeout or the range of ports is not valid")
	}
	return f, nil
}
