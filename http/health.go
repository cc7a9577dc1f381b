package http

import (
	"errors"
	nethttp "net/http"
	"slices"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
)

// livez reports that the process responds. Whether it can serve requests is for readyz to say.
func (s *Server) livez(w *call.Response, _ *nethttp.Request) error {
	return w.JSON(nethttp.StatusOK, s.health("ok"))
}

// readyz tells everybody whether the member serves requests, and those who may know what else is wrong.
//
// A member that refuses documents is not ready, so that a load balancer prefers the others. If the leader refuses them, all
// members do. They then answer 200 with the status "degraded": people must still be able to cancel jobs and see the status.
func (s *Server) readyz(w *call.Response, r *nethttp.Request) error {
	code, status, reasons := s.readiness(r)
	if access.From(r.Context()).MayWatch() {
		reasons = append(reasons, s.node.Cluster().Alarms...)
	}
	return w.JSON(code, s.health(status, reasons...))
}

func (s *Server) readiness(r *nethttp.Request) (code int, status string, reasons []string) {
	switch err := s.node.Ready(); {
	case err != nil && !errors.Is(err, node.ErrLeaderRefuses):
		return nethttp.StatusServiceUnavailable, "not ready", []string{err.Error()}
	case s.stopping.Err() != nil:
		return nethttp.StatusServiceUnavailable, "not ready", []string{"this member is stopping"}
	case r.URL.Query().Has("voter") && awaitsPromotion(s.node.Cluster()):
		return nethttp.StatusServiceUnavailable, "not ready", []string{"this member does not vote yet"}
	case err != nil:
		return nethttp.StatusOK, "degraded", []string{err.Error()}
	}
	return nethttp.StatusOK, "ok", nil
}

// awaitsPromotion reports whether this member is neither a voter nor a spare. It can serve clients, but a rolling restart that
// counted on it would lose the majority.
func awaitsPromotion(c node.ClusterStatus) bool {
	return !slices.ContainsFunc(c.Members, func(m node.MemberStatus) bool { return m.ID == c.ID && (m.Voter || m.Spare) })
}

// isProbe reports whether a request is a health check as load balancers and Kubernetes send it. They may use no TLS, and
// name any Host. A request from a page is none, and neither is one with a token, whose sender must hear that it was exposed.
func isProbe(r *nethttp.Request) bool {
	return (r.Method == nethttp.MethodGet || r.Method == nethttp.MethodHead) && (r.URL.Path == "/livez" || r.URL.Path == "/readyz") &&
		r.Header["Origin"] == nil && r.Header["Authorization"] == nil
}

// answerProbe gives a health check that lacks TLS or a known Host its status code, and nothing else.
func (s *Server) answerProbe(rw nethttp.ResponseWriter, r *nethttp.Request) {
	s.member.Wrap(r.URL.Path, nil, func(w *call.Response, r *nethttp.Request) error {
		status := nethttp.StatusOK
		if r.URL.Path == "/readyz" {
			status, _, _ = s.readiness(r)
		}
		w.Header().Set("Cache-Control", "no-store")
		if s.stopping.Err() != nil {
			w.Header().Set("Connection", "close")
		}
		w.WriteBareHeader(status)
		return nil
	}).ServeHTTP(rw, r)
}

func (s *Server) health(status string, reasons ...string) api.Health {
	return api.Health{Status: status, Reasons: reasons, Member: s.options.Member, Version: s.options.Version, Time: time.Now().UTC()}
}
