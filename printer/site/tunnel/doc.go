// Package tunnel connects the agent of a site with a member. The agent dials, and the member sends the requests.
//
// From the outside in, a tunnel is:
//
//  1. A WebSocket to GET /v1/tunnel?member=N at the client port of any member, through proxies and load balancers. A member that is not N
//     passes the bytes on ([Relay]). This layer is not trusted: its TLS may end anywhere, and is not verified.
//  2. TLS 1.3. The agent checks that the cluster's authority has signed the member's certificate. The member learns the site's key.
//  3. A [Hello] and a [Welcome], each as JSON after its length in two bytes.
//  4. HTTP/2 in which the member is the client. Both ends ping while it is silent.
//
// The package decides nothing: whom to welcome, and what the requests mean, is up to its callers.
package tunnel

import (
	"net/http"
	"time"
)

const (
	// Path is where members accept tunnels.
	Path = "/v1/tunnel"
	// Version is the newest version of the protocol that this program speaks, and oldestVersion the oldest. A tunnel has the newest that
	// both ends speak. A member must send no request that the tunnel's version lacks.
	Version, oldestVersion = 1, 1
	// HandshakeTimeout limits the time from the first byte to the Welcome.
	HandshakeTimeout = 10 * time.Second

	// pingAfter is how long a tunnel may be silent. The pings also keep it open at routers and proxies.
	pingAfter   = 10 * time.Second
	pingTimeout = 10 * time.Second

	maxFrame   = 16 << 10 // bytes; the least that HTTP/2 allows
	maxHeader  = 16 << 10 // bytes
	maxStreams = 1024
	// An agent buffers this many bytes for each request and for all together. A printer that does not read must not block the others.
	agentStreamBuffer, agentBuffer = 256 << 10, 4<<20 - 1
	// A member buffers this many bytes of each response.
	memberStreamBuffer = 64 << 10
)

// onlyHTTP2 returns the protocol inside a tunnel. To net/http it is unencrypted.
func onlyHTTP2() *http.Protocols {
	p := new(http.Protocols)
	p.SetUnencryptedHTTP2(true)
	return p
}
