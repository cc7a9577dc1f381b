// Package check compares what a printer reports with what a person sees come out of it.
//
// [Run] prints up to twenty numbered sheets, tells the person what to do to the printer, and returns a [Record]. [Judge] turns a record
// into a [Verdict]: findings, what printq can promise on this printer, and the URI for that. Judge is pure, so a record that an
// owner has sent in can be replayed in a test.
//
// The caller must hold the device while Run runs, because anybody else's pages spoil the counts. Run changes no setting of the
// printer, and every wait in it is bounded.
package check

import (
	"context"
	"errors"
	"io"
	"time"

	"printq/printer/device"
	"printq/queue/queuepb"
)

// ErrUnsupported means that there is no check for this kind of device.
var ErrUnsupported = errors.New("this printer cannot be checked")

// A Printer is the printer to check.
type Printer struct {
	// URI is its device, socket:, file: or IPP. The record keeps only the scheme.
	URI string
	// Speaks has what is known of its languages beyond the URI, by the names of the option speaks, and "pjl" if it has answered PJL.
	// If neither says enough, the person is asked.
	Speaks []string
	// Dial opens a connection for reading and writing. Close must end a Read or Write that is blocked. A socket is dialed
	// a second time while the first connection is open; a file never is.
	Dial func(context.Context) (io.ReadWriteCloser, error)
	// Supplant is like reach.Supplant, for a connection from Dial. It may be nil.
	Supplant func(io.Closer) (restore func())
	// Uptime returns for how long the printer has been on according to SNMP, or 0 if that is unknown. It may be nil.
	Uptime func(context.Context) time.Duration
	// QLStatus returns the status of a Brother QL according to SNMP, or nil. Only such a printer with a socket needs it.
	QLStatus func(context.Context) []byte
	// Ping is set for a printer at a site. It makes one round trip to the agent, and fails for good once the line was cut.
	Ping func(context.Context) error
	// Drawing says how jobs are rendered for it. It is empty if its language is not known.
	Drawing device.Drawing
	// Torn and TornBytes are as in device.Job.
	Torn      bool
	TornBytes int64
	// LeavesTorn is told at the end whether the next job has to cut first. It is not called if that is uncertain, and may be nil.
	LeavesTorn func(bool)

	// IPP is set instead of Dial for an IPP printer. Holds then returns an error once no further job may be sent.
	IPP   IPP
	Holds func() error

	// Finished gets the summary of a check that has run to its end. It may be nil.
	Finished func(*queuepb.CheckResult)
}

// An IPP is the driver of an IPP printer.
type IPP interface {
	device.Spooler
	device.Stream
	device.Poller
}

// Supports returns an error that wraps ErrUnsupported if a device of this URI cannot be checked.
func Supports(uri string) error {
	_, _, err := parseURI(uri)
	return err
}
