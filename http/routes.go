package http

import (
	"fmt"
	nethttp "net/http"
	"strings"
	"time"

	"github.com/gorilla/mux"

	"printq/http/access"
	"printq/http/command"
)

// routes lists the whole API. IPP requests bypass it; see serveHTTP.
func (s *Server) routes() []route {
	return []route{
		{"POST PUT", "/v1/printers/{printer}/jobs", s.submit},
		{"POST", "/v1/printers/{printer}/jobs:json", s.submitJSON},
		{"POST", "/v1/printers/{printer}/jobs:batch", s.submitBatch},
		{"POST", "/v1/printers/{printer}/preview", s.preview},

		{"GET HEAD", "/v1/jobs", s.jobs},
		{"GET HEAD", "/v1/jobs/{id}", s.job},
		{"GET HEAD", "/v1/jobs/{id}/document", s.document},
		{"GET HEAD", "/v1/jobs/{id}/pages/{page}", s.picture},
		{"GET HEAD", "/v1/jobs/{id}/pages/{page}/fields", s.labelFields},
		{"GET HEAD", "/v1/jobs/{id}/events", s.events},
		{"POST", "/v1/jobs/{id}/cancel", s.cancel},
		{"POST", "/v1/jobs/{id}/hold", s.hold},
		{"POST", "/v1/jobs/{id}/release", s.release},
		{"POST", "/v1/jobs/{id}/priority", s.setPriority},
		{"POST", "/v1/jobs/{id}/move", s.move},
		{"POST", "/v1/jobs/{id}/reprint", s.reprint},
		{"POST", "/v1/jobs/{id}/resolve", s.resolve},
		{"POST", "/v1/jobs/{id}/step-aside", s.stepAside},

		{"GET HEAD", "/v1/printers", s.printers},
		{"GET HEAD", "/v1/printers/{printer}", s.printer},
		{"PUT", "/v1/printers/{printer}", s.setPrinter},
		{"PATCH", "/v1/printers/{printer}", s.patchPrinter},
		{"DELETE", "/v1/printers/{printer}", s.removePrinter},
		{"POST", "/v1/printers:check", s.checkPrinters},
		{"POST", "/v1/printers/{printer}/pause", s.printerAction(command.Pause)},
		{"POST", "/v1/printers/{printer}/resume", s.printerAction(command.Resume)},
		{"POST", "/v1/printers/{printer}/redirect", s.redirect},
		{"POST", "/v1/printers/{printer}/adopt", s.printerAction(command.Adopt)},
		{"POST", "/v1/printers/{printer}/accept", s.printerAction(command.Accept)},
		{"POST", "/v1/printers/{printer}/reject", s.printerAction(command.Reject)},
		{"POST", "/v1/printers/{printer}/default", s.printerAction(command.SetDefault)},
		{"POST", "/v1/printers/{printer}/describe", s.describePrinter},
		{"POST", "/v1/printers/{printer}/networks", s.allowNetwork},
		{"POST", "/v1/printers/{printer}/test", s.testPrinter},
		{"GET HEAD", "/v1/printers/{printer}/sign", s.sign},

		{"GET HEAD", whoAmIPath, s.whoAmI},
		{"POST", sessionPath, s.signIn},
		{"DELETE", sessionPath, s.signOut},
		{"GET HEAD", "/v1/tokens", s.tokens},
		{"POST", "/v1/tokens", s.addToken},
		{"DELETE", "/v1/tokens/{token}", s.revokeToken},
		{"POST", "/v1/tokens/{token}/roles", s.changeRole},

		{"GET HEAD", "/v1/sign-in", s.signInMethods},
		{"POST", "/v1/sign-in", s.signInWithPassword},
		{"POST", "/v1/sign-in/check", s.checkSignIn},
		{"GET HEAD", beginPath, s.beginSignIn},
		{"GET HEAD", callbackPath, s.finishSignIn},
		{"GET HEAD", "/v1/people", s.people},
		{"POST", "/v1/people/{person}/block", s.blockPerson},
		{"POST", "/v1/people/{person}/unblock", s.unblockPerson},
		{"POST", "/v1/people/{person}/sign-out", s.signOutPerson},
		{"GET HEAD", "/v1/groups", s.groups},
		{"POST", "/v1/groups/roles", s.changeGroupRole},
		{"GET HEAD", "/v1/directory/groups", s.directoryGroups},

		{"GET HEAD", "/v1/targets", s.notifying(s.targets)},
		{"POST", "/v1/targets", s.notifying(s.addTarget)},
		{"DELETE", "/v1/targets/{target}", s.notifying(s.removeTarget)},
		{"POST", "/v1/targets/{target}/test", s.notifying(s.testTarget)},

		{"POST", "/v1/members", s.inviteMember},
		{"POST", "/v1/members/join", s.joinMember},
		{"DELETE", "/v1/members/{member}", s.removeMember},
		{"POST", "/v1/authority", s.renewAuthority},

		{"POST", "/v1/backup", s.backup},
		{"POST", "/v1/backup/saved", s.backupSaved},

		{"GET HEAD", logPath, s.log},
		{"POST", "/v1/log/settings", s.setLog},
		{"GET HEAD", watchPath, s.watch},
		{"GET HEAD", "/v1/cluster", s.cluster},
		{"POST", "/v1/leader/transfer", s.transfer},
		{"POST", "/v1/leader/pin", s.pinLeader},
		{"POST", "/v1/version/hold", s.holdVersion(true)},
		{"POST", "/v1/version/release", s.holdVersion(false)},

		{"GET HEAD", "/", s.root},
		{"GET HEAD", "/console/", s.consoleFile},
		{"GET HEAD", "/console/{file}", s.consoleFile},

		{"GET HEAD", "/livez", s.livez},
		{"GET HEAD", "/readyz", s.readyz},
		{"GET HEAD", "/metrics", s.scrape},
		{"GET HEAD", "/openapi.json", s.openapi},
		{"GET HEAD", "/icons/{icon}", s.icon},
		{"GET HEAD", "/printers/{printer}.ppd", s.ppd},
		{"GET HEAD", "/ipp/print/{printer}.ppd", s.ppd},
		{"GET HEAD", "/ca.pem", s.authority},
	}
}

// newRouter returns the handler for all routes, or an error if package access does not say who may use one of them.
func (s *Server) newRouter() (*router, error) {
	m := &router{routes: mux.NewRouter()}
	for _, route := range s.routes() {
		h := s.wrap(route.path, s.limitOf(route.path), s.admit(route.path, route.handle))
		for _, method := range strings.Fields(route.methods) {
			if _, ok := access.Route(method, route.path); !ok {
				return nil, fmt.Errorf("http: the table of package access has no right for %s %s", method, route.path)
			}
		}
		m.handle(route, h)
	}
	m.unmatched = s.wrap(noRoute, nil, func(_ *response, r *nethttp.Request) error {
		if methods := m.allowed(r); len(methods) > 0 {
			return &methodError{methods}
		}
		return fmt.Errorf("%w: %s: see /openapi.json", errNoRoute, r.URL.Path)
	})
	return m, nil
}

// noRoute is the route label of the metrics for requests that match no route.
const noRoute = "none"

// wrap turns h into a net/http handler that enforces the limit, answers errors and records metrics for the route.
func (s *Server) wrap(route string, l *limit, h handler) nethttp.Handler {
	return nethttp.HandlerFunc(func(rw nethttp.ResponseWriter, r *nethttp.Request) {
		w := &response{ResponseWriter: rw, server: s, started: time.Now()}
		defer s.metrics.observe(route, w)
		w.conn, _ = r.Context().Value(connKey{}).(*conn)
		w.conn.nextRequest()
		if r.ContentLength != 0 {
			// The deadline is needed even if h ignores the body: net/http then reads it to reuse the connection.
			w.readUntil(w.started.Add(s.options.BodyTimeout))
		}
		w.place = place{limit: l, caller: callerOf(r), guest: w.conn.guestOf()}
		defer w.place.guest.Waits(true) // net/http may still read the rest of the body
		if w.refused = w.place.enter(); w.refused == nil {
			defer w.place.leave()
		} else if route != ippRoute { // which answers in its own way
			w.fail(r, w.refused)
			return
		}
		if err := h(w, r); err != nil {
			w.fail(r, err)
		}
	})
}

// limitOf returns the limit that requests for path count against. Health checks have none, so that a busy member
// still answers them.
func (s *Server) limitOf(path string) *limit {
	switch path {
	case logPath, watchPath:
		return &s.tails
	case "/livez", "/readyz", "/metrics":
		return nil
	}
	return &s.requests
}
