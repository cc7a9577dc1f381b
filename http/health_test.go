package http

import (
	"crypto/tls"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/http/nodetest"
	"printq/node"
)

// Kubernetes probes without TLS by default, and AWS's network load balancer names its own node as the Host.
func TestProbesGetBareStatus(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n, func(o *Options) { o.TLS, o.Insecure = new(tls.Config), false })
	probe := func(request string, secure bool, host, header string) *httptest.ResponseRecorder {
		method, path, _ := strings.Cut(request, " ")
		r := httptest.NewRequest(method, path, nil)
		r.RemoteAddr, r.Host = "10.0.0.7:5", host
		if secure {
			r.TLS = new(tls.ConnectionState)
		}
		if name, value, has := strings.Cut(header, ": "); has {
			r.Header.Set(name, value)
		}
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, r)
		return w
	}
	for _, ready := range []int{200, 503} {
		for _, c := range []struct {
			secure  bool
			host    string
			refusal int
		}{{false, "localhost", 426}, {false, "10.0.0.7:8631", 426}, {true, "10.0.0.7:8631", 403}} {
			for request, want := range map[string]int{"GET /livez": 200, "GET /readyz": ready, "HEAD /readyz": ready} {
				w := probe(request, c.secure, c.host, "")
				if w.Code != want || w.Body.Len() > 0 || len(w.Header()) != 1 || w.Header().Get("Cache-Control") != "no-store" {
					t.Errorf("%s %+v: %d %v %q, want only %d", request, c, w.Code, w.Header(), w.Body, want)
				}
			}
			for request, header := range map[string]string{
				"GET /metrics": "", "GET /livez/../metrics": "", "POST /livez": "", "GET /livez": "Origin: http://evil.example", "GET /readyz": "Authorization: Bearer x",
			} {
				if w := probe(request, c.secure, c.host, header); w.Code != c.refusal {
					t.Errorf("%s %s %+v: %d", request, header, c, w.Code)
				}
			}
		}
		n.Fail("Ready", node.ErrNoQuorum)
	}
}

// A nodeWithRole is member 4 of a cluster.
type nodeWithRole struct {
	*nodetest.Node
	self node.MemberStatus
}

func (n nodeWithRole) Cluster() node.ClusterStatus {
	return node.ClusterStatus{ID: 4, Members: []node.MemberStatus{{ID: 1, Voter: true}, n.self}}
}

func TestReadyAsVoter(t *testing.T) {
	for name, c := range map[string]struct {
		self         node.MemberStatus
		hindrance    error
		plain, voter int
	}{
		"voter":            {node.MemberStatus{ID: 4, Voter: true}, nil, 200, 200},
		"spare":            {node.MemberStatus{ID: 4, Spare: true}, nil, 200, 200},
		"learner":          {node.MemberStatus{ID: 4}, nil, 200, 503},
		"not listed yet":   {node.MemberStatus{ID: 2, Voter: true}, nil, 200, 503},
		"degraded learner": {node.MemberStatus{ID: 4}, node.ErrLeaderRefuses, 200, 503},
		"cut-off voter":    {node.MemberStatus{ID: 4, Voter: true}, node.ErrNoQuorum, 503, 503},
	} {
		n := nodetest.New()
		n.Fail("Ready", c.hindrance)
		s := newServer(t, nodeWithRole{n, c.self})
		for path, want := range map[string]int{"/readyz": c.plain, "/readyz?voter": c.voter} {
			if w := ask(s, "GET", path, ""); w.Code != want {
				t.Errorf("%s, %s: %d %s, want %d", name, path, w.Code, w.Body, want)
			}
		}
	}
}
