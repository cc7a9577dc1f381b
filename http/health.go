package http

import (
	"errors"
	nethttp "net/http"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/node"
)

// livez reports that the process responds. Whether it can serve requests is for readyz to say.
func (s *Server) livez(w *response, _ *nethttp.Request) error {
	return w.json(nethttp.StatusOK, s.health("ok"))
}

// readyz tells everybody whether the member serves requests, and those who may know what else is wrong.
//
// A member that refuses documents is not ready, so that a load balancer prefers the others. If the leader refuses them, all
// members do. They then answer 200 with the status "degraded": people must still be able to cancel jobs and see the status.
func (s *Server) readyz(w *response, r *nethttp.Request) error {
	var alarms []string
	if access.From(r.Context()).MayWatch() {
		alarms = s.node.Cluster().Alarms
	}
	err := s.node.Ready()
	if err != nil && !errors.Is(err, node.ErrLeaderRefuses) {
		return w.json(nethttp.StatusServiceUnavailable, s.health("not ready", append([]string{err.Error()}, alarms...)...))
	}
	if s.stopping.Err() != nil {
		return w.json(nethttp.StatusServiceUnavailable, s.health("not ready", "this member is stopping"))
	}
	if err != nil {
		return w.json(nethttp.StatusOK, s.health("degraded", append([]string{err.Error()}, alarms...)...))
	}
	return w.json(nethttp.StatusOK, s.health("ok", alarms...))
}

func (s *Server) health(status string, reasons ...string) api.Health {
	return api.Health{Status: status, Reasons: reasons, Member: s.options.Member, Version: s.options.Version, Time: time.Now().UTC()}
}
