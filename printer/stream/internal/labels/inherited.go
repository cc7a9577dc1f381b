package labels

import (
	"context"
	"errors"
	"fmt"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/stream/internal/compose"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/transport"
)

// A Printer holds what printq has learned about a label printer over all connections so far.
type Printer struct {
	*send.Printer
	SeemedOff     bool // the printer may have been without power since its last answer; see port.go
	ShowsOneLabel bool // the printer's status is known to show even a single label while that label prints
	// PortTransfer is when printq began to send the latest labels to a serial or parallel port, at a printer without a label count. If
	// it is zero, NeverShown does not apply.
	PortTransfer time.Time
	Measured     time.Duration // the measured time that the line needs for a byte; 0: not measured yet
}

// Inherited records what was seen of the labels that an earlier claim left in the printer, and what was done about them.
type Inherited struct {
	Running  bool // the printer was running at its last answer, and that answer came on the current connection
	Moved    bool // the printer has made progress between its last two answers
	Vanished bool // a format disappeared while the printer was stopped, or may have been canceled during an unwatched stop
	Cleared  bool // this claim or an earlier one has reported vanished labels
	Canceled bool // the printer was told to drop the labels
	Paused   bool // the printer was told to pause instead; an operator who resumes it wants all its labels printed
}

// A Backlog is what a printer has left to print.
type Backlog int

const (
	NoLabels   Backlog = iota
	LastLabels         // so few labels that dropping them would only put the job in doubt
	ManyLabels         // more labels than that, or an unknown number, or the printer has stopped
)

// AwaitBatch waits until a label printer has finished the units of an earlier claim, or makes the printer drop them once the channel
// discard is closed (see device.Opening.Discard). While the printer still has those units, neither printq nor an operator can count the
// labels that came out.
func (d *Printer) AwaitBatch(ctx context.Context, c *transport.Conn, in *Inherited, counts bool, discard <-chan struct{}, backlog func(context.Context) (Backlog, error)) error {
	if d.CancelCommand() == "" || discard == nil {
		return nil
	}
	in.Running = false
	for begun, canceled := time.Now(), false; ; {
		left, err := backlog(ctx)
		if err == nil && d.Socket {
			d.Watch.Seen(time.Now())
		}
		if err == nil && in.Moved {
			begun = time.Now()
			device.NoteMotion(ctx)
		}
		if counts && in.Vanished && !in.Cleared {
			in.Cleared = true
			device.ReportCleared(ctx)
		}
		followGap := left != NoLabels && in.Cleared // the remaining labels would print ahead of a canceled label
		stop, stopped := errors.AsType[*device.Trouble](err)
		mayHaveMany := left == ManyLabels || d.CancelOwed && err == nil && !d.MayHoldOthersLabels()
		unwanted := (mayHaveMany && wait.Closed(discard) || followGap) && ctx.Err() == nil
		switch shared := d.MayHoldOthersLabels(); {
		case shared && stopped && in.Paused:
			return errOthersLabels
		case shared && unwanted && !in.Paused:
			if _, err := c.WriteAll(ctx, d.Probe, []byte(d.Dialect.Pause)); err != nil {
				return d.Unreachable(err)
			} else if stopped { // an operator may press Pause as part of a refill, so resuming would not show that the labels are wanted
				_, _ = backlog(ctx) // the answer shows that the pause command has arrived
				return errOthersLabels
			}
			in.Paused = true
		case !shared && unwanted && !canceled:
			if _, err := c.WriteAll(ctx, d.Probe, []byte(d.CancelCommand())); err != nil {
				return d.Unreachable(err)
			}
			canceled = true
			in.Canceled = true
			in.Running = false
			d.CancelOwed = false
		case canceled && stopped:
			return nil
		case stopped && counts && time.Since(begun) < device.WitnessTime: // keep watching, because somebody may press Cancel
			device.ReportStop(ctx, stop.Reason, err.Error())
		case err != nil, left == NoLabels:
			return err
		case time.Since(begun) > send.IdleLimit:
			return fmt.Errorf("%w: %s is printing: its labels are counted when it is idle", device.ErrUsed, d.Name)
		}
		if err := wait.Sleep(ctx, send.SettleInterval); err != nil {
			return d.Unreachable(err)
		}
	}
}

// errOthersLabels means that the printer may hold unwanted labels together with those of another program. The error leaves out the
// printer's own reason, because following the usual advice for that reason would print the unwanted labels.
var errOthersLabels = &device.Trouble{Reason: "other", Detail: "the printer may hold labels of a stopped job together with labels from another program. " +
	"To drop them all, turn the printer off and on before you load paper, press its Pause button if it is then paused, and reprint the other program's missing labels. " +
	"To print them all, check the paper and press the printer's Pause button, and again if it stops"}

// Padded is send.WithPadding for a label printer whose last image may lack up to tornBytes bytes.
func Padded[T any](ctx context.Context, d *Printer, tornBytes int64, ask func() (T, error)) (T, error) {
	return send.WithPadding(ctx, d.Printer, zerosFor(tornBytes), d.Dialect.AskState, ask)
}

func zerosFor(tornBytes int64) int64 {
	if tornBytes <= 1 { // 1 means that the job has no binary data
		return 0
	}
	return min(tornBytes, compose.MaxZPLPayload)
}

// CancelFirst sends a pending cancel command (CancelOwed) together with the padding, before any other query. Without this, the canceled
// labels would print while the first query times out.
func (d *Printer) CancelFirst(ctx context.Context, o device.Opening, in *Inherited) {
	if zeros := zerosFor(send.TornBytes(o)); zeros > 0 && d.CancelOwed && wait.Closed(o.Discard) && !d.MayHoldOthersLabels() {
		in.Canceled = d.PadFirst(ctx, zeros, d.CancelCommand()+d.Dialect.AskState) || in.Canceled
	}
}
