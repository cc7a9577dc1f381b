package queue

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A job is a job's stored record, together with the values that the State derives from it. A job stays in memory until the first Drain
// after it has ended.
type job struct {
	record
	Job
	printer *printer
	device  *device // the device that the job is bound to, or nil
	lane    *lane   // nil unless the job is in printer.waiting
	// These fields are the job's slots in the heaps. A slot is 0 if the job is not in that heap.
	waitingSlot  int32 // in printer.waiting
	laneSlot     int32 // in lane
	deadlineSlot int32 // in State.deadlines, or in State.incoming
	timerSlot    int32 // in State.timers
	shelfSlot    int32 // in printer.shelved[shelf]
	shelf        shelf
	memory       int32 // bytes that the job adds to printer.memory
}

func (j *job) bucket() Bucket {
	if j.state().Ended() {
		return Finished
	}
	return Live
}

func (j *job) key() []byte { return number(j.Id) }

func (j *job) state() JobState { return JobState(j.State) }

// total returns the number of units over all copies.
func (j *job) total() uint32 { return j.Units * j.Copies }

// deadline returns when the job expires: when its time to live ends, or when the time for its owner to release it ends, whichever is
// earlier.
func (j *job) deadline() int64 {
	left, _, _ := lifetime(&j.Job)
	return j.Submitted.GetTime() + left
}

// attempt returns the latest attempt; nil if there was none.
func (j *job) attempt() *queuepb.Attempt {
	if len(j.Attempts) == 0 {
		return nil
	}
	return j.Attempts[len(j.Attempts)-1]
}

func (j *job) inDoubt() bool { return j.state() == Held && j.Reason == reasonInDoubt }

// find returns a job, from memory or from the view; nil if it does not exist.
func (t *transition) find(id uint64) *job {
	if j := t.jobs[id]; j != nil {
		if j.gone {
			return nil
		}
		return j
	}
	raw := t.get(Finished, number(id))
	if t.view == nil || t.broken != nil {
		return nil
	}
	j := &job{record: record{stored: Finished}}
	if j.sum, t.broken = t.checkEnded(id, raw); t.broken != nil || raw == nil {
		return nil
	}
	if err := proto.Unmarshal(raw, &j.Job); err != nil {
		t.broken = fmt.Errorf("record of job %d: %w", id, err)
		return nil
	}
	if j.printer = t.printers[j.Printer]; j.printer == nil {
		j.printer = &printer{Printer: Printer{Name: j.Printer}} // it was removed
	}
	return j
}

// checkEnded returns the checksum of an ended job's stored record. It returns an error if the record differs from what was written.
func (s *State) checkEnded(id uint64, raw []byte) (sum uint64, err error) {
	sum = recordSum(Finished, number(id), raw)
	if f := s.ended.byID[id]; f != nil && f.sum != sum {
		return 0, fmt.Errorf("state.db is damaged: the record of job %d is missing or has changed; check the disk, and replace this member", id)
	}
	return sum, nil
}

// liveJob returns a job that has not ended.
func (t *transition) liveJob(id uint64) (*job, error) {
	j := t.find(id)
	if j == nil {
		return nil, refuse("no-job", id)
	}
	if j.state().Ended() {
		return nil, refuse("job-ended", id, j.state(), stamp(j.Ended))
	}
	return j, nil
}

// lineUp puts a pending job into its printer's queue. It leaves out a job that has reserved a device, a document that must wait for an
// earlier document of its job, and a printer check.
func (j *job) lineUp() {
	if j.state() == Pending && j.Reserved == 0 && j.Joined.GetEarlier() == 0 && !j.isCheck() {
		j.enterQueue()
	}
}

// leaveState removes a job from the queue and the counters of its current state, before the job enters another state or moves to another
// printer.
func (t *transition) leaveState(j *job) {
	if j.State == 0 {
		return
	}
	if j.state() == Pending && t.mayBePastTTL(j) { // this job may have kept a device from starting later jobs (R28)
		t.reconsider(j.printer)
	}
	t.noteUnwanted(j)
	t.noteChange(j)
	j.leaveQueue()
	j.printer.counts[j.State]--
	j.printer.bytes -= ownBytes(&j.Job)
	t.counts[j.State]--
	t.countWaiting(j, -1)
	j.State = 0
	t.countMemory(j)
	j.shelve()
}

// retire turns a live job into an ended one.
func (t *transition) retire(j *job) {
	j.Ended = t.time
	j.Stopping = notStopping
	j.MoveTo = ""
	j.Hold = false
	t.stopWaiting(j)
	t.deadlines.remove(j)
	t.live--
	j.printer.bytes -= ownBytes(&j.Job)
	if j.isCheck() {
		t.devices[j.ChecksDevice].check = nil
	}
	f := finishedOf(&j.Job)
	f.document = extentsOf(j.Document)
	t.ended.add(f)
	t.endKey(j)
	t.countEnd(j)
}

// transfer moves a job to another printer.
func (t *transition) transfer(j *job, to *printer, state JobState, reason string) {
	if j.inDoubt() { // t.to cannot update this count, because withdraw clears the job's state
		t.doubts--
	}
	t.leaveState(j)
	t.unreserve(j)
	j.Printer = to.Name
	j.printer = to
	j.PrintsAt = ""
	j.conform()
	j.dropPulse("the job was moved")
	t.forgetMisprints(j, true)
	t.markForRelease(j)
	t.awaitRelease(j)
	t.to(j, state, reason)
}

// rewriteEnded marks a job as changed. The job may have ended and been evicted, so it is put back into memory until the next Drain.
func (t *transition) rewriteEnded(j *job) {
	t.jobs[j.Id] = j
	t.jobChanged(j)
}

func stamp(unixNano int64) string { return time.Unix(0, unixNano).UTC().Format(time.RFC3339) }
