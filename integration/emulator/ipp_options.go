package emulator

import (
	"time"

	"github.com/OpenPrinting/goipp"
)

// IPPOptions describe an IPP printer. The zero value prints at once, knows Create-Job, and reports each page.
type IPPOptions struct {
	// PageTime is the time that a sheet takes.
	PageTime time.Duration
	// Mechanics add a paper path, a time to start, and status that lags.
	Mechanics Mechanics
	// Name is printer-name. The default is "emulator".
	Name string
	// Formats is document-format-supported. The default is application/octet-stream, text, PWG raster, ZPL, PDF and
	// PostScript.
	Formats []string
	// OtherPages, Pages and Sums are those of [Options].
	OtherPages int
	Pages      func(document []byte) [][]byte
	Sums       bool

	// NoCreateJob says that the printer knows Print-Job only, and not Create-Job and Send-Document.
	NoCreateJob bool
	// NoImpressions says that jobs do not report how many pages are printed.
	NoImpressions bool
	// EmptyTray says that one of several trays is empty. The printer lists media-empty-error, and prints from another tray.
	EmptyTray bool
	// OnlyWarns says that the printer and its job stay processing without paper. Any empty tray is a media-empty-warning.
	OnlyWarns bool
	// History is the number of ended jobs that the printer remembers. The default is 100. A negative number means none.
	History int
	// MaxJobs is the number of open jobs at which the printer answers a further one with server-error-busy. 0 means no limit.
	MaxJobs int
	// IDsGoOn lets job ids continue after a power failure. Otherwise they start at 1 again, so that the id of an old
	// job is given to a new one.
	IDsGoOn bool
	// OpenTime is the time for which a job waits for its document (multiple-operation-time-out). The default is two
	// minutes.
	OpenTime time.Duration

	// Describe edits or replaces the printer attributes, for example with those of a real model. The printer obeys
	// operations-supported, document-format-supported, sides-supported, sides-default and printer-is-accepting-jobs. Describe must not
	// use the printer.
	Describe func(goipp.Attributes) goipp.Attributes
	// EmptyState and EmptyReason are job-state and job-state-reasons of a job that waits for its document. Most real
	// printers say 5 (processing) and none. With EmptyState set, jobs also lack number-of-documents and job-k-octets, as
	// theirs do. The default is pending-held and job-incoming.
	EmptyState  int
	EmptyReason string
	// Unreadable are supported formats in which the printer rejects every document with document-format-error.
	Unreadable []string
	// ReadsLate lets the printer accept such documents. Their jobs are pending until [IPP.ReadDocuments].
	ReadsLate bool
}
