package stream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/printer/internal/witness"
	"printq/printer/zpl"
	"printq/queue"
)

// showTime is how long a label printer may take to show in its state that it has received a label. 190 ms were measured on a ZD421.
const showTime = time.Second

// An idleness decides when a label printer that says it is idle has printed what it was sent.
type idleness struct {
	busy    bool      // it has shown that it had something to print
	answers int       // in a row, that it is idle
	since   time.Time // of the first of them
	lasted  bool      // they span showTime
}

// note takes an answer. A printer that has stopped may be neither idle nor busy.
func (i *idleness) note(idle, busy bool) {
	if !idle {
		*i = idleness{busy: i.busy || busy}
		return
	}
	if i.answers++; i.answers == 1 {
		i.since = time.Now()
	}
	i.lasted = time.Since(i.since) >= showTime
}

func (i *idleness) done() bool { return i.answers >= idleAnswersNeeded && (i.busy || i.lasted) }

// cancelCommand returns the command that makes the printer drop what it has left to print, if there is one.
func (o *Options) cancelCommand() string {
	if d := o.dialect(); d != nil {
		return d.Cancel
	}
	return ""
}

type backlog int

const (
	noLabels   backlog = iota
	lastLabels         // cutting them short would only cause a doubt
	manyLabels         // or an unknown number, or the printer has stopped
)

// awaitBatch waits until a label printer has finished the units of an earlier claim, as device.Opening.Discard describes. Until
// then it is too early for anybody to count them.
func (d *Device) awaitBatch(ctx context.Context, c *connection, discard <-chan struct{}) error {
	if d.o.cancelCommand() == "" || discard == nil {
		return nil
	}
	if d.labels.drain.running = false; wait.Closed(discard) {
		d.labels.drain.batch = nil
	}
	for begun, canceled := time.Now(), false; ; {
		left, err := c.monitor.backlog(ctx)
		if err == nil && d.socket {
			d.watch.Seen(time.Now())
		}
		if err == nil && d.labels.drain.moved {
			begun = time.Now()
			motion.Note(ctx)
		}
		if d.countsLabels() && d.labels.drain.vanished && !d.labels.drain.cleared {
			d.labels.drain.cleared = true
			witness.Cleared(ctx)
		}
		followGap := left != noLabels && d.labels.drain.cleared // they would print ahead of a canceled label
		stop, stopped := errors.AsType[*device.Trouble](err)
		mayHaveMany := left == manyLabels || d.labels.cancelOwed && err == nil && !d.mayHoldOthersLabels()
		unwanted := (mayHaveMany && wait.Closed(discard) || followGap) && ctx.Err() == nil
		switch shared := d.mayHoldOthersLabels(); {
		case shared && stopped && d.labels.drain.paused:
			return errOthersLabels
		case shared && unwanted && !d.labels.drain.paused:
			if _, err := c.writeAll(ctx, d.o.Probe, []byte(d.o.dialect().Pause)); err != nil {
				return d.unreachable(err)
			} else if stopped { // a refill may include pressing Pause, so that does not count as a choice
				_, _ = c.monitor.backlog(ctx) // its answer shows that the command has arrived
				return errOthersLabels
			}
			d.labels.drain.paused = true
		case !shared && unwanted && !canceled:
			if _, err := c.writeAll(ctx, d.o.Probe, []byte(d.o.cancelCommand())); err != nil {
				return d.unreachable(err)
			}
			canceled, d.labels.drain.canceled, d.labels.drain.running = true, true, false
			d.labels.cancelOwed = false
		case canceled && stopped:
			return nil
		case stopped && d.countsLabels() && time.Since(begun) < witness.WatchTime: // somebody may press Cancel
			witness.Stopped(ctx, stop.Reason, err.Error())
		case err != nil, left == noLabels:
			return err
		case time.Since(begun) > idleLimit:
			return fmt.Errorf("%w: %s is printing: its labels are counted when it is idle", device.ErrUsed, d.name)
		}
		if err := wait.Sleep(ctx, settleInterval); err != nil {
			return d.unreachable(err)
		}
	}
}

// A drain follows the labels of an earlier claim. It outlasts connections, since Open fails while the printer has stopped.
type drain struct {
	first    int        // labels that the batch had left when it was first seen
	last     zpl.Status // the last answer that was midway
	mixed    bool       // there were several batches
	running  bool       // the printer ran at that answer, which came on the present connection
	moved    bool       // since the answer before
	gone     int        // labels, at least
	pace     int        // the most labels that have gone between two answers
	singles  bool       // they are counted single labels, which a running printer may finish after a cancel or hold
	faulted  bool       // the printer has stopped, and not only for a label to be peeled off
	latest   zpl.Status // the last answer of any kind
	heard    time.Time  // when it came
	suspect  bool       // a format has ended when somebody could have pressed Cancel
	vanished bool       // a format has ended between two answers of a stopped printer, or mayHideCancel applies
	cleared  bool       // this claim or an earlier one has reported vanished labels
	stop     stopWatch
	canceled bool // the printer was told to drop them
	paused   bool // the printer was told to pause instead; whoever resumes it wants all its labels
	// The earliest time at which the batch that this device was last seen to print can have ended; zero: there was none.
	ends time.Time
	// batch is as in device.Opening, or nil if the labels are to be dropped in any case.
	batch *queue.Batch
	// missedStop means that the printer has been stopped since its last answer to ~HS, or was stopped at the takeover.
	missedStop bool
}

func (d *drain) note(s zpl.Status) {
	d.faulted = d.faulted || s.Stopped() && s.Reason() != labelWaits
	if heldFormats(s) < heldFormats(d.latest) && !d.canceled {
		d.suspect = d.suspect || couldCancel(d.latest, s, time.Since(d.heard))
	}
	if !s.ErrorsOnly && !d.canceled {
		// The stop may be older than this claim, so no time is allowed for a label to finish.
		d.vanished = d.stop.seesCancel(d.latest, s, heldFormats(d.latest)-heldFormats(s), 0) || d.vanished
	}
	d.vanished = d.vanished || d.mayHideCancel(s)
	d.latest, d.heard, d.missedStop = s, time.Now(), d.missedStop && s.ErrorsOnly
	if d.moved = false; !midway(s) {
		if s.Labels == 1 && d.last.Labels == 2 && !d.canceled && (!d.last.Stopped() || d.last.Reason() == labelWaits) {
			d.running = !s.Stopped() // the last label has followed the one before it
		}
		return
	}
	step := max(0, d.last.Labels-s.Labels, d.last.Formats-s.Formats)
	if d.moved, d.gone = step > 0, d.gone+step; d.running {
		d.pace = max(d.pace, step)
	}
	d.mixed = d.mixed || s.Formats > 1 || d.first > 0 && (s.Labels > d.last.Labels || s.Labels == 0 && d.last.Labels > fewLabels)
	d.first, d.last, d.running = cmp.Or(d.first, s.Labels), s, !s.Stopped()
}

// mayHideCancel reports whether somebody may have pressed Cancel during a stop that printq did not watch throughout, as in a failover.
// The count cannot rule that out: it may lag, or include a blank label. Only a batch that is still in progress is certainly whole,
// because Cancel drops the entire rest of a format.
func (d *drain) mayHideCancel(s zpl.Status) bool {
	stopped := s.Paused || spoils(s)
	watched := d.latest.Paused || spoils(d.latest) || time.Since(d.heard) < keyTime
	if d.batch == nil || d.canceled || !d.missedStop && (watched || !stopped) {
		return false
	}
	return d.batch.Due > 0 || s.Labels == 0 && !s.ErrorsOnly
}

// panelMayBeUsed reports whether somebody may have canceled a label, and fed a blank one that makes up the count. A stop may have begun
// before this claim.
func (d *drain) panelMayBeUsed() bool { return d.faulted || d.suspect }

// expectEnd notes when the batch may end, in case the connection breaks. It allows for twice the speed so far.
func (l *labelPrinter) expectEnd() {
	b := &l.bounds
	if l.d.labels.drain.ends = (time.Time{}); b.Labels-b.least > fewLabels && !l.idle.done() {
		each := l.sighted.ran / time.Duration(2*(b.least+fewLabels))
		l.d.labels.drain.ends = time.Now().Add(each * time.Duration(b.Labels-b.least))
	}
}

// result returns what was seen, once the printer is idle. If it counts labels, only the count shows that the last ones are out.
func (d *drain) result(counts bool) device.Drain {
	r := device.Drain{Gone: uint32(d.gone), Orphaned: !counts && !d.ends.IsZero() && (d.mixed || d.first == 0 && time.Now().After(d.ends))}
	r.Intact = d.singles && midway(d.last) && !d.faulted && !d.canceled
	r.Cleared = d.cleared || counts && d.vanished
	if d.mixed || d.first == 0 || r.Cleared {
		return r
	}
	if r.First = uint32(d.first); counts || !d.running || d.last.Labels > 1+max(d.pace, 1) {
		r.Last = uint32(max(d.last.Labels, 1))
	}
	return r
}

// stoppedAt reports whether the printer was told to drop a batch of that size while it ran, and can have stopped after so many labels.
// It finishes the current label, and may just have begun another.
func (d *drain) stoppedAt(counted, size int) bool {
	least := size - d.last.Labels
	oneBatch := !d.mixed && d.first > 0 && d.first <= size
	return d.canceled && !d.faulted && oneBatch && least <= counted && counted <= least+fewLabels
}
