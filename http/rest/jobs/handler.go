// Package jobs answers the requests that read and change jobs, and those for their documents and pages.
package jobs

import (
	"context"
	"io"

	"printq/http/rest/call"
	"printq/http/rest/history"
	"printq/internal/memlimit"
	"printq/node"
	"printq/node/audit/usage"
	"printq/printer/document"
	"printq/printer/preview"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	Applied() node.Position
	Job(id uint64) (*node.JobStatus, error)
	Jobs(f node.JobFilter) ([]*node.JobStatus, error)
	WaitJob(ctx context.Context, id, index uint64) (*node.JobStatus, error)
	OpenDocument(ctx context.Context, job *queue.Job) (io.ReadSeekCloser, error)
	Printer(name string) (*node.PrinterStatus, error)
	PrinterSettings() ([]node.PrinterStatus, error)
	Ready() error
	ProposeAll(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) ([]node.Answer, []error)
	ProposeTogether(ctx context.Context, cmd *queuepb.Command) (_ node.Answer, denied map[uint64]error, _ error)
}

// Pictures draws pages of documents, as a picture.Album does.
type Pictures interface {
	Page(ctx context.Context, d document.Stored, layout string, page, width int) (png []byte, err error)
	// Sketch draws a document in the language of a label or receipt printer.
	Sketch(ctx context.Context, d document.Stored, q preview.SketchRequest) (png []byte, err error)
}

// A Handler answers requests about jobs.
type Handler struct {
	*call.Member
	node     Node
	history  *history.Log
	usage    usage.Source
	pictures Pictures
	listings memlimit.Pool
}

// New returns a Handler. pictures may be nil.
func New(m *call.Member, n Node, log *history.Log, u usage.Source, pictures Pictures) *Handler {
	return &Handler{m, n, log, u, pictures, memlimit.Pool{Guaranteed: memlimit.GuaranteedListings}}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "GET HEAD", Path: "/v1/jobs", Handle: h.jobs},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}", Handle: h.job},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/document", Handle: h.document},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/pages/{page}", Handle: h.picture},
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/pages/{page}/fields", Handle: h.labelFields},
		{Methods: "POST", Path: "/v1/jobs/{id}/cancel", Handle: h.cancel},
		{Methods: "POST", Path: "/v1/jobs:cancel", Handle: h.actOnMany("cancel")},
		{Methods: "POST", Path: "/v1/jobs:hold", Handle: h.actOnMany("hold")},
		{Methods: "POST", Path: "/v1/jobs:release", Handle: h.actOnMany("release")},
		{Methods: "POST", Path: "/v1/jobs:move", Handle: h.actOnMany("move")},
		{Methods: "POST", Path: "/v1/jobs:reprint", Handle: h.actOnMany("reprint")},
		{Methods: "POST", Path: "/v1/jobs/{id}/hold", Handle: h.hold},
		{Methods: "POST", Path: "/v1/jobs/{id}/release", Handle: h.release},
		{Methods: "POST", Path: "/v1/jobs/{id}/priority", Handle: h.setPriority},
		{Methods: "POST", Path: "/v1/jobs/{id}/move", Handle: h.move},
		{Methods: "POST", Path: "/v1/jobs/{id}/resolve", Handle: h.resolve},
		{Methods: "POST", Path: "/v1/jobs/{id}/step-aside", Handle: h.stepAside},
	}
}
