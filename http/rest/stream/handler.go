// Package stream answers the requests whose responses are streams: the log, the events of a job, and the board of printers.
package stream

import (
	"context"
	"time"

	"printq/http/rest/call"
	"printq/http/rest/history"
	"printq/http/rest/jobs"
	"printq/http/rest/view"
	"printq/node"
	"printq/queue"
)

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	Access() *queue.Access
	Applied() node.Position
	ChangedJobs(ids []uint64, index uint64) ([]*queue.Job, error)
	Cluster() node.ClusterStatus
	ChangedPrinters(index uint64) (list []node.PrinterStatus, all bool, err error)
	Lines(from uint64, max int) ([]queue.Line, error)
	WaitLines(ctx context.Context, seq uint64) error
	BriefStats() node.Stats
}

// A Handler answers requests for streams.
type Handler struct {
	*call.Member
	node          Node
	jobs          *jobs.Handler
	history       *history.Log
	bookmarkEvery time.Duration
	feed          feed
	board         board
}

// New returns a Handler whose log streams send a bookmark after bookmarkEvery of silence.
func New(m *call.Member, n Node, j *jobs.Handler, log *history.Log, siteJobs func() view.SiteJobs, bookmarkEvery time.Duration, ippPort int) *Handler {
	return &Handler{
		Member: m, node: n, jobs: j, history: log, bookmarkEvery: bookmarkEvery, feed: feed{node: n},
		board: board{node: n, leftBehind: m.LeftBehind, siteJobs: siteJobs, ippPort: ippPort},
	}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "GET HEAD", Path: "/v1/jobs/{id}/events", Handle: h.events},
		{Methods: "GET HEAD", Path: call.LogPath, Handle: h.log},
		{Methods: "GET HEAD", Path: WatchPath, Handle: h.watch},
	}
}
