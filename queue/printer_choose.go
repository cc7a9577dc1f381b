package queue

import (
	"cmp"
	"slices"

	"printq/queue/queuepb"
)

// reconsider tells choose that an idle device may now have a job to begin. It marks p, and the other printers whose devices may print
// p's jobs.
func (t *transition) reconsider(p *printer) {
	t.lookAt(p)
	t.lookAt(p.host())
	for _, r := range p.reservations {
		t.lookAt(r.device.printer)
	}
}

func (t *transition) lookAt(p *printer) {
	if !p.considered {
		p.considered = true
		t.consider = append(t.consider, p)
	}
}

// choose gives each idle device the next job that is routed to its printer (R4). It runs after every entry, and looks only
// at printers that the entry touched.
func (t *transition) choose() {
	var idle []*device
	for _, p := range t.consider {
		if p.halted() {
			continue
		}
		for _, d := range p.devices {
			if d.idle() && d.next() != nil {
				idle = append(idle, d)
			}
		}
	}
	slices.SortFunc(idle, byPool)
	for _, d := range idle {
		if j := t.nextInTime(d); j != nil && !t.passOver(d, j) {
			t.start(d, j)
		}
	}
	for _, p := range t.consider {
		if !p.halted() {
			t.chooseFollowers(p)
			t.park(p)
		}
	}
	for _, p := range t.consider {
		p.considered = false
	}
}

// start gives a pending job to a device.
func (t *transition) start(d *device, j *job) {
	j.rewind()
	t.dropPlan(j)
	inside := j.noteInside(d)
	t.bind(d, j)
	t.beginAttemptLine("start", d)
	t.token(tokenOf(j.attempt().Token))
	t.num("attempt", d.Attempt)
	t.num("from", uint64(j.Start))
	t.writeOut(j, j.Printed, j.PrintedPiece)
	t.ids("inside", inside)
	t.str("at", j.PrintsAt)
	if n := len(d.Ahead); n > 0 {
		t.num("behind", d.Ahead[n-1].Job)
	}
	t.end()
}

// next returns the job that an idle device should begin, or nil.
func (d *device) next() *job {
	switch j := d.reserved(); {
	case j == nil && d.printer.onward() == nil:
		return d.checkBefore(d.nextWaiting())
	case j == nil:
		return d.checkBefore(nil)
	case j.state() == Pending && !j.printer.halted():
		return j
	}
	return nil
}

// bind assigns a job to a device and begins an attempt. The attempt's number is the index of the current entry.
func (t *transition) bind(d *device, j *job) {
	if t.version >= outageVersion && j.Ttl > 0 && len(j.Attempts) == 0 {
		j.TtlRuns = true
	}
	if !j.TtlRuns {
		t.deadlines.remove(j)
	}
	if j.Began == 0 {
		j.Began = t.time
	}
	d.job = j
	d.Job = j.Id
	d.Attempt = t.entry.Index
	d.Recovering = false
	d.CalledOff, d.Together = false, nil
	d.setNextPart(nil)
	if len(d.printer.devices) > 1 {
		d.Used = t.entry.Index
	}
	if d.class() == Fenced {
		d.LastAttempt = d.Attempt
	} else {
		d.resetFlight(j.Printed)
	}
	j.device = d
	j.Device = d.Id
	j.PrintsAt = j.elsewhere(d.printer)
	if len(j.Attempts) >= maxAttempts {
		j.Attempts = slices.Delete(j.Attempts, 0, 1)
	}
	token := d.Token
	if d.parked() { // the device may have no live claim
		token = d.Last
	}
	j.Attempts = append(j.Attempts, &queuepb.Attempt{
		Token: token, Number: d.Attempt, Device: d.Id, From: j.Printed, Printed: j.Printed, FromPiece: j.firstPiece(),
	})
	if t.version >= paperVersion {
		j.Stock = d.stock(t.version)
	}
	if j.wantsPulse() {
		j.dropPulse(t.pulseObstacle(d))
	}
	t.updateJobState(d)
}

// unbind ends the current attempt of a device.
func (t *transition) unbind(d *device, outcome string) {
	d.noteReached()
	t.settlePulse(d, outcome)
	j := d.job
	a := j.attempt()
	a.Printed = j.Printed
	a.PrintedPiece = j.PrintedPiece
	a.Outcome = outcome
	if t.version >= paperVersion && j.Printed < j.total() {
		j.Reach = max(cmp.Or(d.lastInFlight(), j.total()), j.reachBeforeReprint(t.version))
		if d.class() == Fenced && outcome == reasonInDoubt { // only the device's mark says how many units were in flight
			j.Reach = max(j.Reach, cmp.Or(j.InDoubt.GetLast(), j.total()))
		}
	}
	t.countAttempt(d, a)
	t.noteTorn(d, a)
	t.noteBackground(d, a)
	stalled := d.Stalled
	d.Stalled = stalled && d.OutOfOrder // stay stalled while out of order, because the same job may be bound again and again
	if t.version >= waitVersion && leftPaper(a) {
		d.noteOutputInOrder(j)
		d.reserve(j)
	}
	j.device, j.Device = nil, 0
	d.job = nil
	d.Job = 0
	d.Attempt = 0
	d.Recovering = false
	d.Unprinted = 0
	d.Overdue, d.Withdrawn = false, false
	d.resetFlight(0)
	if stalled {
		t.updateAhead(d)
	}
	t.updateDeadline(j)
	t.reconsider(d.printer)
	t.lookAt(j.printer) // the state of the job's own printer has changed, too
	t.deviceChanged(d)
	t.jobChanged(j)
}

// beginAttemptLine begins an audit log line about the job that a device is bound to. Like all lines of a job, it names the job's
// printer, which may differ from the device's printer.
func (t *transition) beginAttemptLine(kind string, d *device) {
	t.begin(kind, d.job.Printer, d.job.Id)
	t.num("device", d.Id)
}

// updateJobState derives the states of the bound jobs from their device.
func (t *transition) updateJobState(d *device) {
	t.updateAhead(d)
	if j := d.job; j != nil {
		t.deviceChanged(d)
		state, reason := d.stateOf(j)
		t.to(j, state, reason)
	}
}

// updateAhead updates the states of the jobs that were sent to the device before its current job and have not finished (R36). While
// device.focus has put one of them in place of the current job, updateAhead also updates the displaced job.
func (t *transition) updateAhead(d *device) {
	jobs := d.ahead
	if f := d.suspended; f != nil && f.job != nil {
		jobs = append(slices.Clip(jobs), f.job)
	}
	for _, j := range jobs {
		if state, reason := d.stateOf(j); j.device == d && reason != j.Reason {
			t.to(j, state, reason)
		}
	}
}

func (d *device) stateOf(j *job) (state JobState, reason string) {
	switch {
	case d.recovers(j):
		return Stopped, reasonRecovering
	case Blocking(d.Reason), d.away(), d.Stalled, d.parked():
		return Stopped, reasonStopped
	case j.Stopping != notStopping:
		return Processing, reasonStopping
	}
	return Processing, reasonPrinting
}

// recovers reports whether the device has yet to report, under a new claim, how much of j has printed.
func (d *device) recovers(j *job) bool { return j == d.job && d.Recovering || j != d.job && !d.Resumed }

// How a printer with several devices assigns its jobs (PrinterSettings.pool).
const (
	poolBalanced = ""        // the device that has been idle longest
	poolOrdered  = "ordered" // the first idle device, in the order of the settings
	poolStandby  = "standby" // the first device that works
)

// byPool sorts idle devices in the order in which they get jobs: by printer, then as the printer's pool setting says.
func byPool(a, b *device) int {
	if a.printer != b.printer {
		return cmp.Compare(a.printer.devices[0].Id, b.printer.devices[0].Id)
	}
	if a.printer.Settings.GetPool() == poolBalanced {
		return cmp.Or(cmp.Compare(a.Used, b.Used), cmp.Compare(a.Id, b.Id))
	}
	return cmp.Compare(a.poolIndex(), b.poolIndex())
}

// poolIndex returns the device's index in the printer's settings.
func (d *device) poolIndex() int {
	return slices.IndexFunc(d.printer.Settings.GetDevices(), func(uri string) bool {
		at, _ := addressOf(uri)
		return uri == d.Uri || at == d.address
	})
}

// needed reports whether the pool should use this device for a job. In a standby pool, a device is used only while each device before
// it is out of order or cannot print that job.
func (d *device) needed(j *job) bool {
	if !d.mayGet(j) {
		return false
	}
	if d.printer.Settings.GetPool() != poolStandby || len(d.printer.devices) == 1 {
		return true
	}
	own := d.poolIndex()
	for _, x := range d.printer.devices {
		if x.poolIndex() < own && x.canPrint() && x.mayGet(j) {
			return false
		}
	}
	return true
}

// canPrint reports whether the device has no known problem that keeps it from printing. A device that has not yet answered in this
// term is assumed to work.
func (d *device) canPrint() bool { return !d.Stopped && !d.OutOfOrder && !Blocking(d.reason()) }
