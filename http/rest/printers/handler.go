// Package printers answers the requests that read and change printers.
package printers

import (
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/node"
	"printq/queue"
)

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	Access() *queue.Access
	Cluster() node.ClusterStatus
	Job(id uint64) (*node.JobStatus, error)
	Printer(name string) (*node.PrinterStatus, error)
	Printers() ([]node.PrinterStatus, error)
}

// A Handler answers requests about printers.
type Handler struct {
	*call.Member
	node        Node
	deviceCheck func(uri string) error                        // nil: no check
	choices     func(*node.PrinterStatus) map[string][]string // nil: none
	detect      Detection
	tunnels     Tunnels
	checks      *call.Limit // of changes to many printers
}

// New returns a Handler. Package http describes the options CheckDevice, Choices, Detect, DetectAtSite and SiteConnections.
func New(m *call.Member, n Node, checkDevice func(uri string) error, choices func(*node.PrinterStatus) map[string][]string, detect Detection, tunnels Tunnels) *Handler {
	return &Handler{Member: m, node: n, deviceCheck: checkDevice, choices: choices, detect: detect, tunnels: tunnels, checks: call.NewLimit(MaxChecks)}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "GET HEAD", Path: "/v1/printers", Handle: h.printers},
		{Methods: "GET HEAD", Path: "/v1/printers/{printer}", Handle: h.printer},
		{Methods: "PUT", Path: "/v1/printers/{printer}", Handle: h.setPrinter},
		{Methods: "PATCH", Path: "/v1/printers/{printer}", Handle: h.patchPrinter},
		{Methods: "DELETE", Path: "/v1/printers/{printer}", Handle: h.removePrinter},
		{Methods: "POST", Path: "/v1/printers:check", Handle: h.checkPrinters},
		{Methods: "POST", Path: "/v1/printers:detect", Handle: h.detectPrinter},
		{Methods: "POST", Path: "/v1/printers/{printer}/pause", Handle: h.printerAction(intake.Pause)},
		{Methods: "POST", Path: "/v1/printers/{printer}/resume", Handle: h.resumePrinter},
		{Methods: "POST", Path: "/v1/printers/{printer}/redirect", Handle: h.redirect},
		{Methods: "POST", Path: "/v1/printers/{printer}/promote", Handle: h.printerAction(promote)},
		{Methods: "POST", Path: "/v1/printers/{printer}/adopt", Handle: h.printerAction(intake.Adopt)},
		{Methods: "POST", Path: "/v1/printers/{printer}/accept", Handle: h.printerAction(intake.Accept)},
		{Methods: "POST", Path: "/v1/printers/{printer}/reject", Handle: h.printerAction(intake.Reject)},
		{Methods: "POST", Path: "/v1/printers/{printer}/default", Handle: h.printerAction(intake.SetDefault)},
		{Methods: "POST", Path: "/v1/printers/{printer}/describe", Handle: h.describePrinter},
		{Methods: "POST", Path: "/v1/printers/{printer}/networks", Handle: h.allowNetwork},
		{Methods: "GET HEAD", Path: "/v1/printers/{printer}/sign", Handle: h.sign},
	}
}
