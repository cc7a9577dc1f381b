// Package sites answers the requests that add, list, renew and remove sites. The tunnels of their agents are not its subject.
package sites

import (
	"context"

	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/http/sitehub"
	"printq/node"
)

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	PrinterSettings() ([]node.PrinterStatus, error)
}

// A ConnectionsFunc returns the leader's tunnels by site.
type ConnectionsFunc = func(context.Context) (map[string]sitehub.Connection, error)

// A Handler answers requests about sites.
type Handler struct {
	*call.Member
	node        Node
	connections ConnectionsFunc
	jobs        func() view.SiteJobs
}

// New returns a Handler. connections may be nil.
func New(m *call.Member, n Node, connections ConnectionsFunc, jobs func() view.SiteJobs) *Handler {
	return &Handler{Member: m, node: n, connections: connections, jobs: jobs}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "GET HEAD", Path: "/v1/sites", Handle: h.sites},
		{Methods: "POST", Path: "/v1/sites", Handle: h.addSite},
		{Methods: "GET HEAD", Path: "/v1/sites/{site}", Handle: h.site},
		{Methods: "DELETE", Path: "/v1/sites/{site}", Handle: h.removeSite},
		{Methods: "POST", Path: "/v1/sites/{site}/renew", Handle: h.renewSite},
	}
}
