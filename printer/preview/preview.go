// Package preview is what the HTTP server and the command line ask of the driver for a preview, and what they get.
package preview

import (
	"io"

	"printq/queue"
)

// DefaultWidth is that of A4 at 150 dpi, in pixels. Labels and receipts are narrower, and keep their own dots.
const DefaultWidth = 1240

// A Request asks for one side of a sheet of a job that was not submitted.
type Request struct {
	Device *queue.Device
	// Work is the job as it would be accepted.
	Work     queue.Work
	Document *io.SectionReader
	// Sheet and Side are numbered from 1. A picture that has more than Width dots across is scaled down.
	Sheet, Side, Width int
}

// A Result has the fields of api.Preview that the driver decides.
type Result struct {
	Pages, Sheets, Sides int
	Warnings             []queue.Warning
	Reason, Failure      string

	PNG           []byte
	Exact         bool
	Note          string
	Width, Height int
	Fields        []string
}
