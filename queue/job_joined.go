package queue

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"printq/queue/queuepb"
)

// This file implements the first half of rule R19: the documents of one job print in order, on one device, with no other job between
// them. Each document is a job of its own, also called a part (job_parts.go). The documents that have not ended form a linked list
// through Job.Joined, and only the first in that list is in its printer's queue. job_joined_actions.go has the other half of the rule.

// PartWait is how long after the arrival of a document its device may be kept free for the next one. Like the values in
// limits.go, it changes only with the cluster version.
const PartWait = 15 * time.Second

// firstOf returns the first document of j's job, or nil if its record has been deleted.
// If the first document has ended and is no longer in memory, each call returns a new copy. Do not change such a copy after calling
// anything that may end a document, because the copy may be stale by then.
func (t *transition) firstOf(j *job) *job { return t.find(cmp.Or(j.PartOf, j.Id)) }

// stillOpen returns the first document of j's job if more documents may still arrive, and nil otherwise.
func (t *transition) stillOpen(j *job) *job {
	if first := t.firstOf(j); first != nil && first.More {
		return first
	}
	return nil
}

// liveDocuments returns the documents of j's job that have not ended, in order. first is the job's first document, and may be nil.
func (s *State) liveDocuments(j, first *job) (list []*job) {
	if j.state().Ended() {
		if j = s.someLiveDocument(first); j == nil {
			return nil
		}
	}
	for j.Joined.Earlier != 0 {
		j = s.jobs[j.Joined.Earlier]
	}
	for ; j != nil; j = s.jobs[j.Joined.Later] {
		list = append(list, j)
	}
	return list
}

func (s *State) someLiveDocument(first *job) *job {
	if first == nil {
		return nil
	}
	for _, id := range slices.Concat([]uint64{first.Id}, first.Parts) {
		if j := s.jobs[id]; j != nil && !j.state().Ended() {
			return j
		}
	}
	return nil
}

// openJoined is called when a job gets its first document. If more documents may follow, it records the printer, hold, priority and
// place that they will inherit.
func (t *transition) openJoined(j *job) {
	if j.More && t.version >= outageVersion {
		j.Joined = &queuepb.Joined{Coming: &queuepb.Coming{
			Printer: j.Printer, Hold: j.Hold, HoldUntil: j.HoldUntil, Priority: j.Priority, Place: j.place(), Since: t.time,
		}}
	}
}

// joinPart appends a further document to its job. The document gets the printer, hold and priority from the latest action on the job.
func (t *transition) joinPart(part, first *job) {
	c, p := first.Joined.Coming, t.printers[first.Joined.Coming.Printer]
	part.Joined = &queuepb.Joined{Device: c.Device}
	part.Priority = c.Priority
	part.Place = c.Place
	t.add(part, p)
	heldNew := false
	if live := t.liveDocuments(first, first); len(live) > 0 {
		last := live[len(live)-1]
		last.Joined.Later = part.Id
		part.Joined.Earlier = last.Id
		heldNew = last.Reason == reasonHeldNew
		t.touch(last)
	} else if d := t.stopAwaiting(first); d != nil {
		d.setNextPart(part)
	} else if d := t.devices[c.Device]; t.version >= paperVersion && d != nil && d.idleSince(first) {
		d.setNextPart(part)
		t.touch(d)
	}
	t.awaitRelease(part) // even if the earlier documents were released, because the owner may have left the printer
	c.Since = t.time
	switch {
	case t.holds(c.Hold, c.HoldUntil):
		part.HoldUntil = c.HoldUntil
		t.to(part, Held, reasonHold)
	case heldNew:
		t.to(part, Held, reasonHeldNew)
	default:
		t.to(part, Pending, "")
	}
}

// leaveJoined removes an ended document from its job's list, and lets the next document print. If the document has expired, the later
// documents expire with it.
func (t *transition) leaveJoined(j *job) {
	earlier, later := t.jobs[j.Joined.Earlier], t.jobs[j.Joined.Later]
	j.Joined.Earlier, j.Joined.Later = 0, 0
	if earlier != nil {
		earlier.Joined.Later = later.id()
		t.touch(earlier)
	}
	if later != nil {
		later.Joined.Earlier = earlier.id()
		t.touch(later)
	}
	expired := j.Reason == reasonTTL || j.Reason == ReleaseExpired
	switch {
	case expired && later != nil && later.device == nil:
		t.expireJob(later, j.state(), j.Reason)
	case expired:
		if first := t.stillOpen(j); first != nil {
			t.closeParts(first)
		}
	case earlier != nil:
	case later != nil:
		t.passTurn(j, later)
	default:
		t.awaitPart(j)
	}
}

func (j *job) id() uint64 {
	if j == nil {
		return 0
	}
	return j.Id
}

// passTurn lets a job's next document print, after the previous document has ended.
func (t *transition) passTurn(ended, next *job) {
	next.Joined.Device = ended.paperAt()
	if d := t.stillAt(ended); d != nil {
		d.setNextPart(next)
		t.touch(d)
	}
	// If the ended document was canceled before anything printed, the next document inherits its remaining time to live.
	if ended.Ttl > 0 && ended.state() == Canceled && next.Joined.Device == 0 && len(next.Attempts) == 0 {
		t.deadlines.remove(next)
		next.Ttl = max(1, ended.Ttl-(next.Submitted.Time-ended.Submitted.Time))
		t.deadlines.push(next)
	}
	next.lineUp()
	t.reconsider(next.printer)
	t.jobChanged(next)
}

// paperAt returns the id of the device that last printed something of this document or an earlier document of its job, or 0.
func (j *job) paperAt() uint64 {
	for _, a := range slices.Backward(j.Attempts) {
		if leftPaper(a) {
			return a.Device
		}
	}
	return j.Joined.Device
}

// stillAt returns the device that paperAt names, or nil if that device has begun another job since.
func (t *transition) stillAt(j *job) *device {
	d := t.devices[j.paperAt()]
	if d == nil || d.oldest() != nil || d.nextPart != j && (len(d.Output) == 0 || d.Output[len(d.Output)-1] != j.Id) {
		return nil
	}
	return d
}

// idleSince reports whether the device is idle and its last output is the given first document, or another document of the same job. If
// so, a document that arrives late can still follow directly.
func (d *device) idleSince(first *job) bool {
	if d.oldest() != nil || d.nextPart != nil || len(d.Output) == 0 {
		return false
	}
	last := d.Output[len(d.Output)-1]
	return last == first.Id || slices.Contains(first.Parts, last)
}

// setNextPart sets the document that the device begins next, ahead of the queue. A nil j clears it.
func (d *device) setNextPart(j *job) { d.nextPart, d.NextPart = j, j.id() }

// awaitPart keeps j's device free for the next document of the job, if that document has not arrived yet and could print there.
func (t *transition) awaitPart(j *job) {
	first := t.stillOpen(j)
	if first == nil {
		return
	}
	c := first.Joined.Coming
	c.Device = j.paperAt()
	t.rewriteEnded(first)
	d, p := t.stillAt(j), t.printers[c.Printer]
	if d != nil && p != nil && p.host() == d.printer && !t.holds(c.Hold, c.HoldUntil) && j.HoldForRelease == 0 && !t.elapsed(c.Since, int64(PartWait)) {
		d.AwaitsPart, d.AwaitsSince = first.Id, c.Since
		t.awaiting[d.Id] = d
		t.touch(d)
	}
}

// stopAwaiting frees and returns the device that is waiting for the next document of a job, given that job's first document. It returns
// nil if there is none.
func (t *transition) stopAwaiting(first *job) *device {
	d := t.awaiting[first.Joined.GetComing().GetDevice()]
	if d == nil || d.AwaitsPart != first.Id {
		return nil
	}
	t.endAwaiting(d)
	return d
}

func (t *transition) endAwaiting(d *device) {
	delete(t.awaiting, d.Id)
	d.AwaitsPart, d.AwaitsSince = 0, 0
	t.touch(d)
	t.reconsider(d.printer)
}

// dueDevices returns the sorted ids of the devices whose wait for a next document has timed out.
func (s *State) dueDevices(at int64) (ids []uint64) {
	for id, d := range s.awaiting {
		if at-d.AwaitsSince >= int64(PartWait) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func (t *transition) expireDevices(ids []uint64) {
	for _, id := range ids {
		if d := t.awaiting[id]; d != nil && t.elapsed(d.AwaitsSince, int64(PartWait)) {
			t.endAwaiting(d)
		}
	}
}

// nextWaiting returns the job that a device without a reservation should begin next, or nil.
func (d *device) nextWaiting() (first *job) {
	switch {
	case d.followsDirectly(d.nextPart):
		return d.nextPart
	case d.AwaitsPart != 0:
		return nil
	}
	mayTake := func(j *job) bool { x := j.staysAt(); return x == nil || x == d }
	d.printer.eachQueue(func(h *jobHeap) {
		if !d.needed(h.first()) {
			return
		}
		if j := h.firstWhere(0, mayTake); j != nil && (first == nil || h.before(j, first)) {
			first = j
		}
	})
	return first
}

// followsDirectly reports whether j is the device's next document and can begin there now, ahead of all other jobs in the queue.
func (d *device) followsDirectly(j *job) bool {
	return j != nil && j == d.nextPart && j.waitingSlot != 0 && j.paperAt() == d.Id && d.mayGet(j) &&
		j.printer.host() == d.printer && j.printer.onRoute((*printer).halted) == nil
}

// staysAt returns the device on which a waiting document must print, because the job's previous output is there. It returns nil if any
// device may print the document.
func (j *job) staysAt() *device {
	if j.Joined == nil {
		return nil
	}
	id := j.paperAt()
	for _, d := range j.printer.host().devices {
		if d.Id == id && d.canPrint() && d.blocker() == nil && (d.needed(j) || d.followsDirectly(j)) {
			return d
		}
	}
	return nil
}

func (d *device) awaitsSentence() string {
	return fmt.Sprintf("waiting for the next document of job %d, until %s at the latest", d.AwaitsPart, stamp(d.AwaitsSince+int64(PartWait)))
}

// linkParts validates the loaded lists of documents, and restores each device's pointer to its next document.
func (l *loader) linkParts() error {
	for _, j := range l.order {
		earlier, later := j.Joined.GetEarlier(), j.Joined.GetLater()
		if earlier != 0 && (earlier >= j.Id || l.jobs[earlier] == nil || l.jobs[earlier].Joined.GetLater() != j.Id) ||
			later != 0 && (l.jobs[later] == nil || l.jobs[later].Joined.GetEarlier() != j.Id) {
			return fmt.Errorf("%w: job %d is the document between %d and %d", errRecords, j.Id, earlier, later)
		}
	}
	for _, d := range l.devices {
		d.nextPart = l.jobs[d.NextPart]
	}
	return nil
}
