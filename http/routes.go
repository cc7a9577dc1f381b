package http

import (
	"fmt"
	nethttp "net/http"
	"strings"

	"github.com/gorilla/mux"

	"printq/http/access"
	"printq/http/command"
	"printq/http/internal/call"
)

// routes lists the whole API. IPP requests bypass it; see serveHTTP.
func (s *Server) routes() []call.Route {
	return []call.Route{
		{Methods: "POST PUT", Path: "/v1/printers/{printer}/jobs", Handle: s.submit},
		{Methods: "POST", Path: "/v1/printers/{printer}/jobs:json", Handle: s.submitJSON},
		{Methods: "POST", Path: "/v1/printers/{printer}/jobs:batch", Handle: s.submitBatch},
		{Methods: "POST", Path: "/v1/printers/{printer}/preview", Handle: s.preview},

		{Methods: "GET HEAD", Path: "/v1/jobs", Handle: s.jobs},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}", Handle: s.job},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/document", Handle: s.document},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/pages/{page}", Handle: s.picture},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/pages/{page}/fields", Handle: s.labelFields},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/events", Handle: s.events},
		{Methods: "POST", Path: "/v1/jobs/{id}/cancel", Handle: s.cancel},
		{Methods: "POST", Path: "/v1/jobs/{id}/hold", Handle: s.hold},
		{Methods: "POST", Path: "/v1/jobs/{id}/release", Handle: s.release},
		{Methods: "POST", Path: "/v1/jobs/{id}/priority", Handle: s.setPriority},
		{Methods: "POST", Path: "/v1/jobs/{id}/move", Handle: s.move},
		{Methods: "POST", Path: "/v1/jobs/{id}/reprint", Handle: s.reprint},
		{Methods: "POST", Path: "/v1/jobs/{id}/resolve", Handle: s.resolve},
		{Methods: "POST", Path: "/v1/jobs/{id}/step-aside", Handle: s.stepAside},

		{Methods: "GET HEAD", Path: "/v1/printers", Handle: s.printers},
		{Methods: "GET HEAD", Path: "/v1/printers/{printer}", Handle: s.printer},
		{Methods: "PUT", Path: "/v1/printers/{printer}", Handle: s.setPrinter},
		{Methods: "PATCH", Path: "/v1/printers/{printer}", Handle: s.patchPrinter},
		{Methods: "DELETE", Path: "/v1/printers/{printer}", Handle: s.removePrinter},
		{Methods: "POST", Path: "/v1/printers:check", Handle: s.checkPrinters},
		{Methods: "POST", Path: "/v1/printers/{printer}/pause", Handle: s.printerAction(command.Pause)},
		{Methods: "POST", Path: "/v1/printers/{printer}/resume", Handle: s.printerAction(command.Resume)},
		{Methods: "POST", Path: "/v1/printers/{printer}/redirect", Handle: s.redirect},
		{Methods: "POST", Path: "/v1/printers/{printer}/adopt", Handle: s.printerAction(command.Adopt)},
		{Methods: "POST", Path: "/v1/printers/{printer}/accept", Handle: s.printerAction(command.Accept)},
		{Methods: "POST", Path: "/v1/printers/{printer}/reject", Handle: s.printerAction(command.Reject)},
		{Methods: "POST", Path: "/v1/printers/{printer}/default", Handle: s.printerAction(command.SetDefault)},
		{Methods: "POST", Path: "/v1/printers/{printer}/describe", Handle: s.describePrinter},
		{Methods: "POST", Path: "/v1/printers/{printer}/networks", Handle: s.allowNetwork},
		{Methods: "POST", Path: "/v1/printers/{printer}/test", Handle: s.testPrinter},
		{Methods: "GET HEAD", Path: "/v1/printers/{printer}/sign", Handle: s.sign},

		{Methods: "GET HEAD", Path: whoAmIPath, Handle: s.whoAmI},
		{Methods: "POST", Path: call.SessionPath, Handle: s.signIn},
		{Methods: "DELETE", Path: call.SessionPath, Handle: s.signOut},
		{Methods: "GET HEAD", Path: "/v1/tokens", Handle: s.tokens},
		{Methods: "POST", Path: "/v1/tokens", Handle: s.addToken},
		{Methods: "DELETE", Path: "/v1/tokens/{token}", Handle: s.revokeToken},
		{Methods: "POST", Path: "/v1/tokens/{token}/roles", Handle: s.changeRole},

		{Methods: "GET HEAD", Path: "/v1/sign-in", Handle: s.signInMethods},
		{Methods: "POST", Path: "/v1/sign-in", Handle: s.signInWithPassword},
		{Methods: "POST", Path: "/v1/sign-in/check", Handle: s.checkSignIn},
		{Methods: "GET HEAD", Path: beginPath, Handle: s.beginSignIn},
		{Methods: "GET HEAD", Path: callbackPath, Handle: s.finishSignIn},
		{Methods: "GET HEAD", Path: "/v1/people", Handle: s.people},
		{Methods: "POST", Path: "/v1/people/{person}/block", Handle: s.blockPerson},
		{Methods: "POST", Path: "/v1/people/{person}/unblock", Handle: s.unblockPerson},
		{Methods: "POST", Path: "/v1/people/{person}/sign-out", Handle: s.signOutPerson},
		{Methods: "GET HEAD", Path: "/v1/groups", Handle: s.groups},
		{Methods: "POST", Path: "/v1/groups/roles", Handle: s.changeGroupRole},
		{Methods: "GET HEAD", Path: "/v1/directory/groups", Handle: s.directoryGroups},

		{Methods: "GET HEAD", Path: "/v1/targets", Handle: s.notifying(s.targets)},
		{Methods: "POST", Path: "/v1/targets", Handle: s.notifying(s.addTarget)},
		{Methods: "DELETE", Path: "/v1/targets/{target}", Handle: s.notifying(s.removeTarget)},
		{Methods: "POST", Path: "/v1/targets/{target}/test", Handle: s.notifying(s.testTarget)},

		{Methods: "POST", Path: "/v1/members", Handle: s.inviteMember},
		{Methods: "POST", Path: "/v1/members/join", Handle: s.joinMember},
		{Methods: "DELETE", Path: "/v1/members/{member}", Handle: s.removeMember},
		{Methods: "POST", Path: "/v1/authority", Handle: s.renewAuthority},

		{Methods: "POST", Path: "/v1/backup", Handle: s.backup},
		{Methods: "POST", Path: "/v1/backup/saved", Handle: s.backupSaved},

		{Methods: "GET HEAD", Path: call.LogPath, Handle: s.log},
		{Methods: "POST", Path: "/v1/log/settings", Handle: s.setLog},
		{Methods: "GET HEAD", Path: watchPath, Handle: s.watch},
		{Methods: "GET HEAD", Path: "/v1/cluster", Handle: s.cluster},
		{Methods: "POST", Path: "/v1/leader/transfer", Handle: s.transfer},
		{Methods: "POST", Path: "/v1/leader/pin", Handle: s.pinLeader},
		{Methods: "POST", Path: "/v1/version/hold", Handle: s.holdVersion(true)},
		{Methods: "POST", Path: "/v1/version/release", Handle: s.holdVersion(false)},

		{Methods: "GET HEAD", Path: "/", Handle: s.root},
		{Methods: "GET HEAD", Path: "/console/", Handle: s.consoleFile},
		{Methods: "GET HEAD", Path: "/console/{file}", Handle: s.consoleFile},

		{Methods: "GET HEAD", Path: "/livez", Handle: s.livez},
		{Methods: "GET HEAD", Path: "/readyz", Handle: s.readyz},
		{Methods: "GET HEAD", Path: "/metrics", Handle: s.scrape},
		{Methods: "GET HEAD", Path: "/openapi.json", Handle: s.openapi},
		{Methods: "GET HEAD", Path: "/icons/{icon}", Handle: s.icon},
		{Methods: "GET HEAD", Path: "/printers/{printer}.ppd", Handle: s.ppd},
		{Methods: "GET HEAD", Path: "/ipp/print/{printer}.ppd", Handle: s.ppd},
		{Methods: "GET HEAD", Path: "/ca.pem", Handle: s.authority},
	}
}

// newRouter returns the handler for all routes, or an error if package access does not say who may use one of them.
func (s *Server) newRouter() (*router, error) {
	m := &router{routes: mux.NewRouter()}
	for _, route := range s.routes() {
		h := s.member.Wrap(route.Path, s.limitOf(route.Path), s.member.Admit(route.Path, route.Handle))
		for _, method := range strings.Fields(route.Methods) {
			if _, ok := access.Route(method, route.Path); !ok {
				return nil, fmt.Errorf("http: the table of package access has no right for %s %s", method, route.Path)
			}
		}
		m.handle(route, h)
	}
	m.unmatched = s.member.Wrap(noRoute, nil, func(_ *call.Response, r *nethttp.Request) error {
		if methods := m.allowed(r); len(methods) > 0 {
			return &call.MethodError{Allow: methods}
		}
		return fmt.Errorf("%w: %s: see /openapi.json", call.ErrNoRoute, r.URL.Path)
	})
	return m, nil
}

// noRoute is the route label of the metrics for requests that match no route.
const noRoute = "none"

// limitOf returns the limit that requests for path count against. Health checks have none, so that a busy member
// still answers them.
func (s *Server) limitOf(path string) *call.Limit {
	switch path {
	case call.LogPath, watchPath:
		return s.tails
	case "/livez", "/readyz", "/metrics":
		return nil
	}
	return s.requests
}
