package device

import (
	"context"
	"time"

	"printq/internal/wait"
	"printq/printer/internal/risk"
	"printq/queue"
)

// A Stream is a device that takes bytes and prints them. It is counted or blind.
type Stream interface {
	Device
	// Ready connects for a job and makes sure that the device would accept it now. It sends nothing of the job. The
	// driver calls it before the first Intent of an attempt under a claim. Errors are ErrUnreachable (a Trouble if
	// the printer says that it has stopped), ErrUsed and ErrFormat.
	Ready(context.Context, Job) (Readiness, error)
	// Send prints units in order over the connection that Ready made. It never makes another one: whoever opens the
	// device later waits until this connection is over and then relies on the log. If Send returns nil, all units
	// are out or Stop was closed before. ErrUnreachable means that nothing of the window was sent. After any error
	// the driver makes a new claim.
	Send(context.Context, Window) (Sent, error)
}

// Readiness is a device's answer before a job. Counter is valid if Counts is set.
type Readiness struct {
	Counts  bool
	Counter uint64
	// Single means that each unit needs a call of Ready and a window of its own: all that the device gets at once is one
	// document for it, and these units cannot be joined.
	Single bool
	// Labels means that Counter counts labels, of which a unit may make any number. Each window then begins with one unit, and its
	// Sent.Counter replaces Counter. BootID is as in queue.Batch.
	Labels bool
	BootID string
	// SingleLabels is set at a label printer that can follow units of one label each while they print: it is how many of these a window
	// may grow to, whatever its size for other units.
	SingleLabels int
	// SharesPrinter means that the device may set Sent.Room although its windows do not slide. Its jobs ahead can need a warning.
	SharesPrinter bool
	// Follows answers Job.Follows: the job may be sent at once, and Counter is the value that is expected when the jobs ahead are out.
	// Without it, the other fields are void, and the driver waits for those jobs.
	Follows bool
}

// SlidingSize returns up to how many units a window may slide, given State.Window and the device's traits. Below 2, it does not slide.
// A sliding window is always full, so a counter must be able to tell how far it has come, or the URI must allow for the doubt.
func (r Readiness) SlidingSize(window int, traits queue.Traits) int {
	if r.SingleLabels == 0 && r.Counts && !r.Labels && traits&queue.CountsShort == 0 {
		return window
	}
	return r.SingleLabels
}

// WindowEnd returns the last unit of a new window after from, given State.Window and the job's units.
func (r Readiness) WindowEnd(window, from, total int) int {
	switch {
	case r.Single:
		return from + 1
	case window == 0:
		return total
	}
	return min(total, from+window)
}

// A Window is a range of units that the log has announced: those after From, up to To, counted over all copies.
type Window struct {
	Token    queue.Token
	Job      Job
	From, To int
	// Extended delivers higher values of To as the log announces further units, once Progress has set Sent.Slides. The device may
	// leave those units to the next window. If it is nil, the window cannot slide.
	Extended <-chan int
	// Pass is closed when the next job wants to follow this one, after Progress has set Sent.Room. Send may then return nil before the
	// job is out. It keeps the connection, and the job is now ahead. If Pass is nil, no job can follow.
	Pass <-chan struct{}
	// AheadEnded is called for each job ahead, in order, with Job.Follows: it is Completed, or Untouched after Discard, or else in doubt.
	// Unless the connection fails or Pass is closed, Send returns only after the last of these calls, even if the window is empty or stopped.
	AheadEnded func(attempt uint64, o Outcome)
	// Pages is how many pages of the first unit are out already. The device leaves them out. It is 0 unless
	// State.Skips is set.
	Pages int
	// Next returns the next unit. Its body must be read to the end before the next call. An error ends the window;
	// if it is the first call's, the device is untouched.
	Next func(context.Context) (Piece, error)
	// Document returns all units of the window as one document, and is then called instead of Next. It is nil unless the window
	// is one copy for a device that has State.Copies, or several sheets of one copy of a PDF. A device that can confirm or stop
	// single sheets uses Next for those.
	Document func(context.Context) (Piece, error)
	// Progress is called while the device accepts and prints units. The numbers never fall, except Part when Out rises.
	Progress func(Sent)
	// Waits is called when the device has to wait, with a printer-state-reasons keyword (RFC 8011 §5.4.12) and a
	// sentence, and with two empty strings when it goes on.
	Waits func(reason, detail string)
	// Stop is closed when no further unit is wanted. The device finishes the current unit. If that is a whole
	// document, it may cut it off and set Sent.Unclear.
	Stop <-chan struct{}
	// Discard is closed when somebody has called the job off. A label printer then drops what it has not printed.
	Discard <-chan struct{}
	// Holding reports whether the job stops for a hold; nil: never. A printer that is empty or open is then waited for, since it is
	// too early to count what it still has.
	Holding func() bool
	// Dir is a folder for temporary files. It may not exist yet. Empty means the system's.
	Dir string
}

// UntilStopped returns a context that also ends when stop has been closed for the time grace, and a function that
// releases it.
func UntilStopped(ctx context.Context, stop <-chan struct{}, grace time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer cancel()
		_ = wait.For(ctx, stop)
		_ = wait.Sleep(ctx, grace)
	}()
	return ctx, func() {
		cancel()
		<-done
	}
}

// Last reports whether the attempt ends with this window.
func (w *Window) Last() bool { return w.To == w.Job.Total() }

// Sent is how far a device has come in an attempt, in units over all copies.
type Sent struct {
	// Whole is the number of units of which the device has acknowledged every byte. With TCP, its network stack has.
	Whole int
	// Out is the number of units known to be out. A blind device knows no better than Whole.
	Out int
	// Part is the number of labels known to be out beyond Out.
	Part int
	// Discarded means that the printer has dropped the rest of the window, so that at most PartAtMost labels are out beyond Out.
	// Only Send's result sets them, with Unclear.
	Discarded  bool
	PartAtMost int
	// Cleared comes with a Lost. It means that labels were probably canceled at the printer's panel, or that the printer was told to
	// drop those after a missing one. It is not set after a power failure.
	Cleared bool
	// NoPaper means that the printer has processed one of these units without evidence of paper, so the job is only sent, not
	// confirmed. It must be set by the time that Out includes that unit.
	NoPaper bool
	// Risk says why a printer that confirms nothing may have lost units of the attempt that count as out.
	Risk risk.Level
	// Shortage gives the job a warning. It must be set by the time that Out includes the unit.
	Shortage risk.Shortage
	// Pulsed means that the device has sent Job.Pulse. It must be set by the time that Out includes the first unit.
	Pulsed bool
	// Reported is how many of Out a laser without a counter has reported as printed; 0: unknown.
	Reported int
	// Sides is how many sides each copy of a document that is one unit has made, if the printer has reported that.
	Sides int
	// Slides means that the device would take further units of the attempt while these print.
	Slides bool
	// Room, if above 1, means that the device has the whole job, and would take further jobs of one sheet until it has this many.
	Room int
	// Unclear means that the unit after Out was begun and cut off.
	Unclear bool
	// Broken means that the device ended the connection. Units after Out may be lost although it had acknowledged
	// them. Only Send's result sets it.
	Broken bool
	// Counter is the label count after a window that is out (Readiness.Labels). Only Send's result sets it.
	Counter uint64
}

// TraitsOf returns the traits that a stream was opened with, as printing has changed them since. A stream that has any
// tells them with a method Traits. No other call of the stream may be under way.
func TraitsOf(s Stream) queue.Traits {
	if t, ok := s.(interface{ Traits() queue.Traits }); ok {
		return t.Traits()
	}
	return 0
}
