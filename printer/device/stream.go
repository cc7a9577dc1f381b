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
	// Send prints units in order over the connection that Ready made. It never makes another connection, because whoever opens the
	// device later waits only for that connection to end, and then relies on the log. If Send returns nil, all units have printed,
	// unless Window.Stop, Window.Pass or ErrLate has ended the window early. ErrUnreachable means that nothing of the window was sent.
	// After an error, the driver sends no more of the attempt under this claim.
	Send(context.Context, Window) (Sent, error)
	// Traits returns the printer's traits: Opening.Traits, updated by what printing has shown since Open.
	// It must not be called while another method runs.
	Traits() queue.Traits
}

// Readiness is a device's answer before a job. Counter is valid if Counts is set.
type Readiness struct {
	Counts  bool
	Counter uint64
	// Single means that each unit needs its own call of Ready and its own window. The device treats a window as one document, and the
	// units of this job cannot be joined into one.
	Single bool
	// Labels means that Counter counts labels instead of pages. A unit may print any number of labels, so each window begins with one
	// unit. After the window, Sent.Counter replaces Counter. BootID is as in queue.Batch.
	Labels bool
	BootID string
	// Receipts is the language in which a receipt printer reads the job, if the printer's counter can be trusted to confirm a unit
	// after a failover (R39). Counts is then false, but Counter is the count at which the next unit begins, or 0 if that is unknown.
	// After each window, Sent.Counter replaces Counter.
	Receipts string
	// SingleLabels is the maximum size of a window whose units print one label each, regardless of the window size for other units. It
	// is 0 unless the device can track such labels while they print.
	SingleLabels int
	// SharesPrinter means that the device may set Sent.Room even though its windows do not slide. An earlier job that is still in such a
	// printer may need a warning (Outcome.Risk).
	SharesPrinter bool
	// Follows is the answer to Job.Follows, and matters only if that was set. If Follows is true, the job may be sent at once, and
	// Counter is the value that is expected once the jobs ahead have printed. If it is false, the other fields are not valid, and the
	// driver waits for those jobs.
	Follows bool
}

// SlidingSize returns the maximum size of a sliding window, given State.Window and the device's traits. A result below 2 means that
// the window does not slide. A sliding window is always full, so an interruption could leave all of it in doubt. It is therefore used
// only if a counter can tell how far the printer has come, or if the URI accepts that doubt.
func (r Readiness) SlidingSize(window int, traits queue.Traits) int {
	if r.SingleLabels == 0 && r.Counts && !r.Labels && traits&queue.CountsShort == 0 {
		return window
	}
	return r.SingleLabels
}

// WindowEnd returns the last unit of a new window that begins after unit from. window is State.Window, and total is Job.Total.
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
	// Pass is closed when the next job is ready to follow this job, after Progress has set Sent.Room. Send may then return nil before
	// the job has printed. The device keeps the connection, and the job becomes a job ahead. If Pass is nil, no job can follow.
	Pass <-chan struct{}
	// AheadReported is called for the oldest job ahead, if Job.Follows is set. The outcome is Open while its units come out, and then
	// Completed, or Untouched if Discard has dropped the units after Out. Any other outcome puts those units in doubt. Unless the
	// connection fails or Pass is closed, Send returns only after all jobs ahead have ended, even if the window is empty or stopped.
	AheadReported func(attempt uint64, o Outcome)
	// Pages is how many pages of the first unit are out already. The device leaves them out. It is 0 unless
	// State.Skips is set.
	Pages int
	// Next returns the next unit. Its body must be read to the end before the next call. An error ends the window. If the first call
	// fails, the device has received nothing.
	Next func(context.Context) (Piece, error)
	// Document returns all units of the window as one document, and may be called instead of Next. It is set in two cases: the window
	// is one copy for a device that has State.Copies, or it is several sheets of one copy of a PDF. In the second case, a device that
	// can confirm or stop single sheets uses Next.
	Document func(context.Context) (Piece, error)
	// Progress is called while the device accepts and prints units. The numbers never fall, except Part when Out rises.
	Progress func(Sent)
	// Waits is called when the device has to wait, with a printer-state-reasons keyword (RFC 8011 §5.4.12) and a sentence. It is
	// called with two empty strings when the wait is over.
	Waits func(reason, detail string)
	// Stop is closed when no further unit is wanted. The device finishes the current unit. If that is a whole
	// document, it may cut it off and set Sent.Unclear.
	Stop <-chan struct{}
	// Discard is closed when somebody has canceled, held or moved the job. A label printer then discards the labels that it has not
	// printed.
	Discard <-chan struct{}
	// Holding reports whether the job is stopping for a hold. It may be nil, which means false. During a hold, the device waits for a
	// printer that is empty or open, because the labels in its buffer cannot be counted yet.
	Holding func() bool
	// Dir is a folder for temporary files. It may not exist yet. Empty means the system's.
	Dir string
}

// UntilStopped returns a copy of ctx that also ends once stop has been closed for the duration grace. The caller must call the
// returned function to release the context.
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
	// Whole is the number of units of which the device has acknowledged every byte. Over TCP, that is the printer's TCP
	// acknowledgment.
	Whole int
	// Out is the number of units known to have printed. At a printer that confirms nothing, a unit counts as printed once it has
	// arrived.
	Out int
	// Part is the number of labels known to be out beyond Out.
	Part int
	// Discarded means that the printer has discarded the rest of the window, so at most PartAtMost labels beyond Out have printed.
	// Both fields are set only in the result of Send, together with Unclear.
	Discarded  bool
	PartAtMost int
	// Cleared accompanies a Lost error. It means that labels were probably canceled at the printer's panel, or that the printer was
	// told to discard the labels after a missing label. It is not set after a power failure.
	Cleared bool
	// NoPaper means that the printer has processed one of these units without evidence of paper, so the job is only sent, not
	// confirmed. It must be set by the time that Out includes that unit.
	NoPaper bool
	// Risk says why a printer that confirms nothing may have lost units of the attempt that count as out.
	Risk risk.Level
	// Shortage says that the printer has counted fewer pages than the copies that the document asks for should have. The job then gets a
	// warning. Shortage must be set by the time that Out includes the affected unit.
	Shortage risk.Shortage
	// Pulsed means that the device has sent Job.Pulse. It must be set by the time that Out includes the first unit.
	Pulsed bool
	// Reported is how many of the units in Out a laser without a counter has reported as printed, or 0 if that is unknown.
	Reported int
	// Sides is the number of printed sides in each copy, if the whole document is one unit and the printer has reported that number.
	Sides int
	// Slides means that the device would take further units of the attempt while these print.
	Slides bool
	// Room, if above 1, means that the device has the whole job, and would take further jobs until it has this many sheets.
	Room int
	// Unclear means that the unit after Out was begun and cut off.
	Unclear bool
	// Broken means that the window failed at a printer that may drop its input when a connection breaks. The units after Out may then be
	// lost, although the printer had acknowledged them. Only Send's result sets it.
	Broken bool
	// Counter is the count after a window that is out (Readiness.Labels, Receipts and Follows). Only Send's result sets it.
	Counter uint64
}
