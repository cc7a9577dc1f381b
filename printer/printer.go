// Package printer drives the devices that print.
//
// The log decides which device prints which job. This package carries that out:
//
//   - The [Driver] runs on each member and works while the member leads. It does the I/O: it calls the devices,
//     reads the documents and hands decisions to the [Log].
//   - A [Core] decides what one device does next. It is pure: given the device's state in the log ([queue.Drive])
//     and the results of earlier operations, it returns the next operation and the decisions to propose.
//   - Package device says what a device has to offer, and [Open] finds the device for a URI. A new kind of device
//     implements one of that package's interfaces and gets a scheme in uri.go.
//
// The driver keeps two of the rules in docs/internals/rules.md:
//
//   - R6: it acts only on entries that were applied live while this member leads. The context of each operation
//     ends with the leadership, and the driver asks [Log.Leads] again before each unit.
//   - R7: each unit goes to the device together with the claim's token and the attempt, and the device has the last
//     word. If it refuses, the driver claims it again.
//
// # Files
//
// No file has methods of both the Core and the Driver, its loop or its workers. These files do I/O:
//
//   - The driver and its goroutines: driver.go, loop.go, worker*.go, claims.go, stats.go.
//   - Finding and sharing devices: uri.go, site.go, same_*.go.
//   - Monitoring and previews: poll.go, probe.go, fitness.go, pages_dir.go, preview.go.
//
// These files decide:
//
//   - The Core: core.go, step.go, operation.go, result.go, session.go, propose.go, attempt.go, detect.go.
//   - Fenced devices and print agents: fenced.go, head_*.go, site_unsent.go.
//   - Stream devices: stream.go, ahead.go, labels.go, cleared.go, loss.go, restart.go, lost_leader.go.
//   - Whole-job devices: spool*.go, sets.go.
//   - Stopping, handover and retries: ended.go, discard.go, wind_down.go, run_empty.go, attended.go, returns.go, wrong_roll.go.
//   - Formats, plans and warnings: format.go, plan.go, warn.go, findings.go, left_out.go, redirect.go.
//   - Monitoring and checks: idle.go, news.go, watchdog.go, check.go.
//
// # Packages below
//
//	device                   what the driver asks of a device
//	stream, ipp, lpd, tray   the kinds of devices
//	agent, site              the programs that drive a printer for the cluster, and the tunnel to a site
//	uri, reach               device URIs, and the files and addresses that they may name
//	codec                    the commands and answers of PJL, ZPL, ESC/POS, Star, Brother QL and SNMP
//	language, quirk          what is known of page languages, and of printer models
//	detect, check, profile   what a printer is, whether it tells the truth, and what it can do
//	document, ticket         the formats and pages of documents, and the options of jobs
//	render                   draws pages, and encodes them for a printer
//	preview, picture         pictures of pages for people
//	printersetting           the settings of a printer
//	internal/prepare         turns a job's document into the bytes that its device receives
package printer

import (
	"context"
	"errors"
	"io"

	"printq/queue"
	"printq/queue/queuepb"
)

// ErrDocumentDamaged means that no member has the document as it was submitted. It ends the attempt.
var ErrDocumentDamaged = errors.New("document is damaged")

// A Log is what the driver needs of the replicated log. Its methods are safe for concurrent use.
type Log interface {
	// Decide proposes a decision for the given term. If this member does not lead in that term, it does nothing and
	// returns false. It never blocks. An accepted decision may still be lost; the driver proposes it again if it
	// has no effect.
	Decide(term uint64, decision *queuepb.Command) bool
	// Leads reports whether this member leads in the given term now.
	Leads(term uint64) bool
	// Document opens and verifies the document of a job. ErrDocumentDamaged ends the attempt; after any other error
	// the driver tries again later.
	Document(context.Context, *queue.Work) (Document, error)
}

// A Document is a job's document. The driver closes it once, after the last operation that reads it. It is an
// alias, so that an implementation need not import this package.
type Document = interface {
	io.ReaderAt
	Size() int64
	Close() error
}
