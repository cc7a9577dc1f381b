package queue

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// This file implements the second half of rule R19. An action on one document of a job applies to all documents that have not ended,
// and to those that have yet to arrive. The action either changes all of them or is refused.

// A joinedJob holds the remaining documents of a job that has several.
type joinedJob struct {
	named *job   // the document that the action names; it may have ended
	live  []*job // the documents that have not ended, in order
}

// wholeOf returns the remaining documents of the job that the document id belongs to. It returns nil if id is not part of a job with
// several documents, or if all documents have ended and no more can arrive.
func (t *transition) wholeOf(id uint64) *joinedJob {
	j := t.find(id)
	if j == nil || j.Joined == nil {
		return nil
	}
	w := &joinedJob{named: j, live: t.liveDocuments(j, t.firstOf(j))}
	if len(w.live) == 0 && t.stillOpen(j) == nil {
		return nil
	}
	return w
}

// eachDocument calls act for each document, and stops at the first refusal. Documents whose state may cause a refusal go first, so
// that a refusal comes before the other documents are changed.
func eachDocument(list []*job, act func(id uint64) error) error {
	var particular, plain []*job
	for _, j := range list {
		if j.device != nil || j.inDoubt() || j.Reason == HeldForRelease {
			particular = append(particular, j)
		} else {
			plain = append(plain, j)
		}
	}
	for _, j := range append(particular, plain...) {
		if err := act(j.Id); err != nil {
			return err
		}
	}
	return nil
}

// changeComing changes the settings for the documents that have yet to arrive, if the job is still open. It writes an audit log line
// only if all documents so far have ended, because the line for a live document already records the action.
func (t *transition) changeComing(w *joinedJob, cause *queuepb.Cause, change func(*queuepb.Coming)) {
	first := t.stillOpen(w.named)
	if first == nil {
		return
	}
	c := first.Joined.Coming
	before := proto.CloneOf(c)
	change(c)
	if proto.Equal(c, before) {
		return
	}
	if t.holds(c.Hold, c.HoldUntil) || c.Printer != before.Printer {
		t.stopAwaiting(first)
	}
	t.rewriteEnded(first)
	if len(w.live) == 0 {
		t.begin("parts-set", first.Printer, first.Id)
		t.str("to", c.Printer)
		t.num("priority", uint64(c.Priority))
		t.flag("hold", c.Hold)
		t.writeHoldUntil(holdUntil(c.Hold, c.HoldUntil))
		t.cause(cause)
		t.end()
	}
}

func (t *transition) cancelAll(m *queuepb.Cancel) error {
	w := t.wholeOf(m.Job)
	switch {
	case m.Only:
		return t.cancel(m)
	case w == nil && t.canceledWithOthers(m.Job):
		return nil
	case w == nil:
		return t.cancel(m)
	}
	one := proto.CloneOf(m)
	err := eachDocument(w.live, func(id uint64) error { one.Job = id; return t.cancel(one) })
	if first := t.stillOpen(w.named); err == nil && first != nil {
		return t.closeJob(&queuepb.CloseJob{Job: first.Id, Cause: m.Cause})
	}
	return err
}

// canceledWithOthers reports whether id is a canceled document of a job that has several. Canceling such a document again succeeds. A
// client that cancels a list of jobs names each document, and would otherwise get an error for all but the first.
func (t *transition) canceledWithOthers(id uint64) bool {
	j := t.find(id)
	return j != nil && j.Joined != nil && j.state() == Canceled && (j.PartOf != 0 || len(j.Parts) > 0)
}

func (t *transition) holdAll(m *queuepb.Hold) error {
	w := t.wholeOf(m.Job)
	if w == nil {
		return t.hold(m)
	}
	one, moving := proto.CloneOf(m), len(w.live) > 0 && w.live[0].Stopping == stopMove
	if err := eachDocument(w.live, func(id uint64) error { one.Job = id; return t.hold(one) }); err != nil {
		return err
	}
	t.changeComing(w, m.Cause, func(c *queuepb.Coming) { c.Hold, c.HoldUntil = true, 0 })
	if moving {
		t.reunite(w, m.Cause)
	}
	return nil
}

// reunite brings a job's documents back to one printer after a forced hold has interrupted the move of the first document. The later
// documents have already moved, so they return to the old printer. If that printer refuses them, the first document joins them at the
// new printer instead (from ownerVersion). The original move has already checked that printer.
func (t *transition) reunite(w *joinedJob, cause *queuepb.Cause) {
	j, from := w.live[0], w.live[0].Printer
	if t.moveAll(&queuepb.Move{Job: w.named.Id, Printer: from, Cause: cause}) == nil || t.version < ownerVersion {
		return
	}
	to := w.live[len(w.live)-1].printer
	if first := t.stillOpen(w.named); first != nil {
		to = t.printers[NextPrinter(&first.Job)]
	}
	switch {
	case to == nil || to == j.printer:
		return
	case j.inDoubt():
		t.moveDoubt(j, to)
	default:
		t.transfer(j, to, Held, reasonHold)
	}
	t.writeMove(&queuepb.Move{Printer: to.Name, Cause: cause}, j, from)
}

// releases reports whether releasing w.named also applies to j. A document that is held after a failure, or as a possible duplicate,
// could print twice. So it is not released when the request names another live document. After a restore, each document has its own
// record of what the devices printed (R13), and must be released by its own id.
func (w *joinedJob) releases(j *job) bool {
	switch {
	case j == w.named:
		return true
	case j.Reason == Restored || w.named.Reason == Restored:
		return false
	case j.state() != Held || j.inDoubt() || j.Reason == reasonHold || j.Reason == reasonHeldNew || j.Reason == HeldForRelease:
		return true
	}
	return w.named.state().Ended()
}

func (t *transition) releaseAll(m *queuepb.Release) error {
	w := t.wholeOf(m.Job)
	switch {
	case w == nil:
		return t.release(m)
	case m.At != "":
		return t.releaseAllAt(w, m)
	}
	reached := slices.DeleteFunc(slices.Clone(w.live), func(j *job) bool { return !w.releases(j) })
	if len(reached) == 0 && len(w.live) > 0 {
		return t.release(m)
	}
	one := proto.CloneOf(m)
	err := eachDocument(reached, func(id uint64) error { one.Job = id; return t.release(one) })
	if err == nil {
		t.changeComing(w, m.Cause, func(c *queuepb.Coming) { c.Hold = false })
	}
	return err
}

// resolveAll resolves the doubt of one document. Resolving also ends a user's hold on the job, so if that document is the first live
// one, the later documents are released, too.
func (t *transition) resolveAll(m *queuepb.Resolve) error {
	w := t.wholeOf(m.Job)
	if err := t.resolve(m); err != nil || w == nil || w.live[0] != w.named {
		return err
	}
	for _, j := range w.live[1:] {
		if j.Reason == reasonHold {
			t.endHold(j)
			t.writeAction("release", j, m.Cause)
		}
	}
	t.changeComing(w, m.Cause, func(c *queuepb.Coming) { c.Hold = false })
	return nil
}

// releaseAllAt releases the documents that wait for their owner at the printer m.At. It skips the other documents, which may have been
// released at a printer already.
func (t *transition) releaseAllAt(w *joinedJob, m *queuepb.Release) error {
	p, one := t.printers[m.At], proto.CloneOf(m)
	waiting := slices.DeleteFunc(slices.Clone(w.live), func(j *job) bool { return j.ReleaseBy == 0 || j.Reason == Restored })
	if len(w.live) > 0 {
		one.Job = w.live[0].Id
	}
	if p == nil || len(waiting) == 0 || w.live[0].Stopping != notStopping {
		return t.release(one) // t.release either recognizes a repeated request or refuses it
	}
	for _, j := range waiting {
		if t.lateForRelease(j) {
			return refuse("release-late", j.Id, stamp(j.ReleaseBy))
		}
		if j.printer != p && len(p.host().devices) > 0 {
			if err := t.checkReleaseElsewhere(j, p); err != nil {
				return err
			}
		}
	}
	return eachDocument(waiting, func(id uint64) error { one.Job = id; return t.release(one) })
}

func (t *transition) moveAll(m *queuepb.Move) error {
	w, p := t.wholeOf(m.Job), t.printers[m.Printer]
	switch {
	case w == nil:
		return t.move(m)
	case p == nil:
		return refuse("no-printer", m.Printer)
	case p.checkOwner(w.named.Owner) != nil:
		return p.checkOwner(w.named.Owner)
	}
	// A document that is still stopping for an earlier move counts as being elsewhere, even if its printer is p.
	away := slices.DeleteFunc(slices.Clone(w.live), func(j *job) bool { return j.printer == p && j.Stopping != stopMove })
	if first := t.stillOpen(w.named); len(away) == 0 && (first == nil || first.Joined.Coming.Printer == p.Name) {
		return refuse("job-at-printer", m.Job, p.Name)
	}
	if err := t.checkDestination(p, away...); err != nil {
		return err
	}
	one := proto.CloneOf(m)
	err := eachDocument(away, func(id uint64) error { one.Job = id; return t.move(one) })
	if err == nil {
		t.changeComing(w, m.Cause, func(c *queuepb.Coming) { c.Printer = p.Name })
	}
	return err
}

// setAll applies a SetJob to all documents of a job. A new name applies only to the document that the command names.
func (t *transition) setAll(m *queuepb.SetJob) error {
	w := t.wholeOf(m.Job)
	if w == nil || m.Priority == nil && m.Hold == nil && m.Copies == nil && len(m.Options) == 0 {
		return t.setJob(m)
	}
	changes := make([]*queuepb.SetJob, len(w.live))
	for i, j := range w.live {
		one := proto.CloneOf(m)
		one.Job = j.Id
		if j != w.named {
			one.Name = nil
		}
		if !one.GetHold() && !w.releases(j) {
			one.Hold = nil
		}
		if j.device != nil && !t.canTakeBackForChange(j) {
			return refuse("job-printing", j.Id, j.state())
		}
		if err := t.checkChange(j, one); err != nil {
			return err
		}
		changes[i] = one
	}
	if first := t.stillOpen(w.named); first != nil { // also check the change for documents that have yet to arrive
		if err := t.checkChange(&job{Job: Job{Options: first.Asked.GetOptions()}}, m); err != nil {
			return err
		}
	}
	for _, one := range changes {
		if err := t.setJob(one); err != nil {
			return err
		}
	}
	t.setComing(w, m)
	return nil
}

func (t *transition) setComing(w *joinedJob, m *queuepb.SetJob) {
	t.changeComing(w, m.Cause, func(c *queuepb.Coming) {
		if m.Priority != nil {
			c.Priority = *m.Priority
		}
		if m.Hold != nil {
			c.Hold, c.HoldUntil = *m.Hold, holdUntil(*m.Hold, m.HoldUntil)
		}
	})
	first := t.stillOpen(w.named)
	if first == nil || first.Asked == nil {
		return
	}
	if m.Copies != nil {
		first.Asked.Copies = *m.Copies
	}
	first.Asked.Options = mergeOptions(first.Asked.Options, m.Options)
	t.rewriteEnded(first)
}

// reorderAll moves the job's first live document to another place in the queue, and gives the later documents the same place.
func (t *transition) reorderAll(m *queuepb.Reorder) error {
	w := t.wholeOf(m.Job)
	if w == nil || len(w.live) == 0 {
		return t.reorder(m)
	}
	next, one := w.live[0], proto.CloneOf(m)
	one.Job = next.Id
	if err := t.reorder(one); err != nil {
		return err
	}
	for _, j := range w.live[1:] {
		j.Priority, j.Place = next.Priority, next.Place
		t.writeReordered(j, m)
	}
	t.changeComing(w, m.Cause, func(c *queuepb.Coming) { c.Priority, c.Place = next.Priority, next.Place })
	return nil
}
