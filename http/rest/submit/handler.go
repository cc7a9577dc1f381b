// Package submit makes jobs of the documents in requests: single ones, forms, JSON and batches. It also renders previews, which
// take the same parameters.
package submit

import (
	"context"
	"io"
	"sync/atomic"

	"printq/http/intake"
	"printq/http/rest/call"
	"printq/http/rest/jobs"
	"printq/node"
	"printq/printer/preview"
	"printq/queue"
)

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	intake.Recorder
	Upload(ctx context.Context, r io.Reader, max int64) (*node.Document, error)
	Access() *queue.Access
	Cluster() node.ClusterStatus
	Jobs(f node.JobFilter) ([]*node.JobStatus, error)
	Printer(name string) (*node.PrinterStatus, error)
	Takes(printer, format string) error
}

// A Renderer renders a sheet for a preview, as printer.Preview does.
type Renderer func(context.Context, preview.Request) (*preview.Result, error)

// A Handler answers submits and requests for previews.
type Handler struct {
	*call.Member
	node        Node
	jobs        *jobs.Handler
	intake      printerCache
	maxDocument int64
	Arriving    atomic.Int64     // bytes of batches that have not arrived completely
	Receipts    *intake.Receipts // the server runs it

	render     Renderer // nil: there are no previews
	tempDir    string
	previews   *call.Limit
	previewing chan struct{} // holds a token while one is rendered
}

// New returns a Handler. Package http describes the options MaxDocument, Preview and TempDir.
func New(m *call.Member, n Node, j *jobs.Handler, maxDocument int64, render Renderer, tempDir string) *Handler {
	return &Handler{
		Member: m, node: n, jobs: j, maxDocument: maxDocument, Receipts: intake.NewReceipts(n, m.Logger),
		render: render, tempDir: tempDir, previews: call.NewLimit(MaxPreviews), previewing: make(chan struct{}, 1),
	}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "POST PUT", Path: "/v1/printers/{printer}/jobs", Handle: h.submit},
		{Methods: "POST", Path: "/v1/printers/{printer}/jobs:json", Handle: h.submitJSON},
		{Methods: "POST", Path: "/v1/printers/{printer}/jobs:batch", Handle: h.submitBatch},
		{Methods: "POST", Path: "/v1/printers/{printer}/preview", Handle: h.preview},
		{Methods: "POST", Path: "/v1/printers/{printer}/test", Handle: h.testPrinter},
		{Methods: "POST", Path: "/v1/jobs/{id}/reprint", Handle: h.reprint},
	}
}
