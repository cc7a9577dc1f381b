package queue

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// This file implements the first half of rule R36: the window of unconfirmed sheets belongs to the device, and several jobs may share
// it. Once the printer has received a job completely, the job moves to the device's list of jobs ahead, where it waits for its
// confirmation. The next job, the follower, becomes the device's current job. ahead_recover.go handles the list after a new claim.

// These limits change only with the cluster version.
const (
	// maxTogether is the most room that a device can offer, in sheets.
	maxTogether = 8
	// maxFollowerBytes is the size limit for a follower. A large document takes long to read, and the driver does not watch the jobs
	// ahead while it reads.
	maxFollowerBytes = 1 << 20
	// minTimeLeft is how much of its time to live a label job must have left to share a printer. It is enough for five slow labels.
	minTimeLeft = 15 * time.Second
)

// oldest returns the device's job that prints first: the first job ahead, or else the current job. It is nil if there is no job.
func (d *device) oldest() *job {
	if len(d.ahead) > 0 {
		return d.ahead[0]
	}
	return d.job
}

// boundJobs returns the jobs ahead and the current job, in the order in which they print.
func (d *device) boundJobs() []*job {
	if d.job == nil {
		return d.ahead
	}
	return append(slices.Clip(d.ahead), d.job)
}

// sharesPrinter reports whether the job may be in a printer together with other jobs. Among the exceptions are:
//   - Jobs under in_doubt=reprint or skip, because one failure would repeat or drop all jobs in the printer.
//   - Jobs that were released at the printer, because the owner could walk away while the job waits there.
func (j *job) sharesPrinter() bool {
	policy := j.printer.Settings.GetInDoubt()
	alone := j.Joined != nil || j.PartOf != 0 || j.isCheck() || j.Released != 0
	return j.fitsWindow() && !alone && (policy == policyWait || policy == policyHold)
}

// fitsWindow reports whether the log can track the job in a shared window. The driver checks that each unit is one sheet.
func (j *job) fitsWindow() bool {
	return j.isOneSheet() || j.Edition >= TextEdition && !j.isRawQL()
}

func (j *job) isOneSheet() bool { return j.total() == 1 && !j.severalSheets() }

// mayFollow reports whether j may be sent while the device's current job is still printing. The driver checks that the bytes of j
// change nothing for the sheets that wait. Jobs of older editions needed the same format and options instead.
func (j *job) mayFollow(d *device) bool {
	switch before := d.job; {
	case !j.sharesPrinter(), j.Bytes > maxFollowerBytes:
		return false
	case min(j.Edition, before.Edition) >= TextEdition:
		return j.Start == 0 && j.StartPiece == 0
	default:
		sameOption := func(a, b *queuepb.Option) bool { return proto.Equal(a, b) }
		return j.isOneSheet() && before.isOneSheet() && j.Format == before.Format && slices.EqualFunc(j.Options, before.Options, sameOption)
	}
}

// hasTimeToShare reports whether a job's time to live, if any, lets it be in a printer together with others.
func (s *State) hasTimeToShare(d *device, j *job) bool {
	if j.Ttl <= 0 {
		return true
	}
	limit := j.Ttl - int64(minTimeLeft) - s.clockDoubt.of(j)
	return s.version >= ownerVersion && d.dropsAll(j) && limit > 0 && !s.elapsed(j.Submitted.GetTime(), limit)
}

// hasRoom reports whether the device's current job can move to the jobs ahead, so that the device can start another job.
func (d *device) hasRoom() bool {
	if d.unitsInside() >= d.Room || !d.available() || !d.canPrint() || d.Stalled || d.Withdrawn || d.Overdue || d.reserved() != nil {
		return false
	}
	if len(d.Together)+len(d.Neighbors) > 0 || d.awaitsDetection() { // the jobs in the printer must be settled first
		return false
	}
	return d.Sent == d.job.total() && d.job.Printed < d.Sent && d.job.sharesPrinter() && !d.stopsAJob()
}

// unitsInside returns how many units of the device's jobs are not recorded as printed.
func (d *device) unitsInside() (n uint32) {
	for _, j := range d.ahead {
		n += j.total() - j.Printed
	}
	if j := d.job; j != nil {
		n += j.total() - j.Printed
	}
	return n
}

// stopsAJob reports whether any of the device's jobs is being canceled, held or moved, or a job ahead is marked as overdue.
func (d *device) stopsAJob() bool {
	return slices.ContainsFunc(d.boundJobs(), func(j *job) bool { return j.Stopping != notStopping }) ||
		slices.ContainsFunc(d.Ahead, (*queuepb.JobAhead).GetOverdue)
}

// chooseFollowers starts the next job on each of the printer's devices that has room for a follower. It leaves the job in the queue if
// a device without any job could print it instead.
func (t *transition) chooseFollowers(p *printer) {
	for _, d := range p.devices {
		if !d.hasRoom() {
			continue
		}
		j := d.next()
		empty := func(x *device) bool { return x.oldest() == nil && x.reserved() == nil && x.canPrint() && x.needed(j) }
		if j != nil && j.mayFollow(d) && t.hasTimeToShare(d, d.job) && t.hasTimeToShare(d, j) && !slices.ContainsFunc(p.devices, empty) {
			d.makeWay()
			t.start(d, j)
		}
	}
}

// makeWay moves the current attempt to the end of the jobs ahead, and leaves the device without a current attempt.
func (d *device) makeWay() {
	a := &queuepb.JobAhead{Job: d.Job, Attempt: d.Attempt, Announced: d.Announced, Counter: d.Counter, Base: d.Base, Batch: d.Batch, Remote: d.Remote}
	d.Due = 0
	if d.Counts && d.job.risePerSheet(d.Batch) > 0 {
		d.Due = d.job.countAfter(a)
	}
	d.Ahead, d.ahead = append(d.Ahead, a), append(d.ahead, d.job)
	d.setFlight(flight{})
}

// risePerSheet returns how much each unit of the job adds to the printer's counter, or 0 unless a unit is known to be one sheet or label.
// labels is nil for a page counter.
func (j *job) risePerSheet(labels *queuepb.LabelBatch) uint32 {
	switch pages := j.pagesPerUnit(); {
	case labels.GetLabels() == 1, labels == nil && pages == 1:
		return 1
	case labels == nil && pages == 2 && j.Edition >= TextEdition: // a two-sided sheet
		return 2
	}
	return 0
}

// countAfter returns the value of the printer's counter once the job ahead has printed.
func (j *job) countAfter(a *queuepb.JobAhead) uint64 {
	return a.Counter + uint64(j.total()-a.Base)*uint64(max(j.risePerSheet(a.Batch), 1))
}

// checkFollower returns an error if the device has jobs ahead, and its current job must not join them in the printer. follows means
// that the driver sends the job behind the jobs ahead.
func (d *device) checkFollower(follows bool) error {
	if len(d.Ahead) > 0 && (!follows || !d.job.fitsWindow()) {
		return refuse("jobs-ahead", d.Attempt, d.Ahead[0].Job)
	}
	return nil
}

// A flight holds the fields of a device that belong to one attempt.
type flight struct {
	job                                    *job
	attempt, counter                       uint64
	intended, sent, room, spoiled          uint32
	announced                              *queuepb.Token
	batch                                  *queuepb.LabelBatch
	remote                                 string
	counts, overdue, withdrawn, recovering bool
}

// setFlight replaces the device's current attempt with f, and returns the previous attempt.
func (d *device) setFlight(f flight) flight {
	was := flight{d.job, d.Attempt, d.Counter, d.Intended, d.Sent, d.Room, d.SpoiledUnit, d.Announced, d.Batch, d.Remote, d.Counts, d.Overdue, d.Withdrawn, d.Recovering}
	d.job, d.Job = f.job, 0
	if f.job != nil {
		d.Job = f.job.Id
	}
	d.Attempt = f.attempt
	d.Counter = f.counter
	d.Intended = f.intended
	d.Sent = f.sent
	d.Room = f.room
	d.SpoiledUnit = f.spoiled
	d.Announced = f.announced
	d.Batch = f.batch
	d.Remote = f.remote
	d.Counts = f.counts
	d.Overdue = f.overdue
	d.Withdrawn = f.withdrawn
	d.Recovering = f.recovering
	return was
}

// focus temporarily makes one of the attempts ahead the device's current attempt, until the returned function restore is called. This
// lets the code that stops and ends the current attempt also handle an attempt ahead. If the attempt has ended by then, restore removes
// it from the jobs ahead.
// focus does nothing if d is nil, or if the attempt is not one of the attempts ahead.
func (d *device) focus(attempt uint64) (restore func()) {
	i := -1
	if d != nil {
		i = slices.IndexFunc(d.Ahead, func(a *queuepb.JobAhead) bool { return a.Attempt == attempt })
	}
	if i < 0 {
		return func() {}
	}
	a, j := d.Ahead[i], d.ahead[i]
	f := flight{job: j, attempt: attempt, sent: j.total(), remote: a.Remote, recovering: !d.Resumed}
	if a.Remote == "" {
		f.intended = f.sent
	}
	d.suspended = new(d.setFlight(f))
	return func() {
		ended := d.setFlight(*d.suspended).job == nil
		d.suspended = nil
		if !ended {
			return
		}
		d.Ahead, d.ahead = slices.Delete(d.Ahead, i, i+1), slices.Delete(d.ahead, i, i+1)
		if j.state() != Completed { // the expected counter value included this job's sheets, so it is now wrong
			d.Due, d.Counts = 0, false
		}
	}
}

// worksAhead returns Drive.Ahead.
func (s *State) worksAhead(d *device) *[]*Work {
	if len(d.ahead) == 0 {
		return nil
	}
	list := make([]*Work, len(d.ahead))
	last := len(list) - 1
	due := d.ahead[last].countAfter(d.Ahead[last]) + uint64(d.Intended) // even if d.Due is 0, the driver must wait for the count to settle
	for i, j := range d.ahead {
		a, w := d.Ahead[i], j.work()
		w.Attempt = a.Attempt
		w.Start = int(j.attempt().From)
		w.Sent = int(j.total())
		w.Remote = a.Remote
		if a.Remote == "" {
			w.Intended = w.Sent
		}
		w.Stopping = j.Stopping != notStopping || a.Overdue
		w.Holding = j.Stopping == stopHold
		w.CountsLabels = j.countsLabels()
		if d.class() == Counted && !d.Interrupted {
			w.Watcher = a.Announced.GetTerm()
		}
		if a.Batch != nil {
			w.Batch = s.batchOf(d, a.Counter, a.Batch)
			w.Batch.Labels, w.Batch.Due = 1, max(d.Due, due)
		}
		list[i] = w
	}
	return &list
}

// Ahead returns the jobs that the printer has received but not yet confirmed, in the order in which they print.
// Drive.Work prints after them. The caller must not modify the result.
func (d Drive) Ahead() []*Work {
	if d.ahead == nil {
		return nil
	}
	return *d.ahead
}

// Oldest returns the first job ahead, or else Work.
func (d Drive) Oldest() *Work {
	if d.ahead == nil {
		return d.Work
	}
	return d.Ahead()[0]
}
