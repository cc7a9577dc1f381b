package queue

import "slices"

// This file is rule R18: it says of any live job whether only a person can make it move. Alarms, mail and metrics follow from
// it, and job_waits.go puts it into words. It changes nothing. Apply uses only blocker.
//
// It has no clock. A device that does not answer needs a person from the moment that its driver reports it; those who
// wake a person wait for some minutes first.

// A Need is the cause for which a job needs a person. It is empty if the job moves by itself, or if somebody has held it or
// paused its printer on purpose, or if a [TroubledSite] stands for it.
// The values are part of the API.
type Need string

// The needs.
const (
	// NeedInDoubt means that somebody has to look at the paper.
	NeedInDoubt Need = "in-doubt"
	// NeedFailed means that the job is held because it could not be printed.
	NeedFailed Need = "failed"
	// NeedRestored means that a restore has held the job.
	NeedRestored Need = "restored"
	// NeedDuplicate means that the job is held because it may have been sent twice.
	NeedDuplicate Need = "possible-duplicate"
	// NeedStopping means that a cancel, hold or move waits for a device that cannot print or does not answer.
	NeedStopping Need = "cannot-stop"
	// NeedStopped means that the job's device, or each one that could take it, cannot print or has to be adopted.
	NeedStopped Need = "printer-stopped"
	// NeedDevice means that the job's printer has no device.
	NeedDevice Need = "no-device"
	// NeedBlocked means that the device is reserved for a job that does not move, or that the job is redirected to a paused printer.
	NeedBlocked Need = "blocked"
)

// Needs returns all needs: first those of single jobs, then those of whole queues.
func Needs() []Need { return slices.Clone(needs[:]) }

var needs = [...]Need{NeedInDoubt, NeedFailed, NeedRestored, NeedDuplicate, NeedStopping, NeedStopped, NeedDevice, NeedBlocked}

// Need returns why only a person can make a job move. It is empty for any other job, and for one that does not exist.
func (s *State) Need(job uint64) Need {
	if j := s.jobs[job]; j != nil {
		return s.need(j)
	}
	return ""
}

// NeedsPerson reports whether the job has a [Need], and so an alarm.
func (s *State) NeedsPerson(job uint64) bool { return s.Need(job) != "" }

func (s *State) need(j *job) Need {
	switch {
	case j.isCheck(): // a person is there already
		return ""
	case j.follows():
		return s.need(s.liveDocuments(j, nil)[0])
	case j.state() == Pending:
		return s.obstacle(j).need
	case j.device == nil:
		return shelfNeeds[j.shelf]
	case !j.device.down():
		return ""
	case j.Stopping != notStopping:
		return NeedStopping
	case j.device.reportedWithSite():
		return ""
	}
	return NeedStopped
}

// follows reports whether the job only waits for an earlier document of its job (R19). It shares that one's need and alarm, and is
// not counted again.
func (j *job) follows() bool { return j.state() == Pending && j.Joined.GetEarlier() != 0 }

// An obstacle keeps a pending job from beginning until a person acts. At most one of its pointers is set.
type obstacle struct {
	need            Need
	toAdopt, paused *printer
	down            *device
}

// obstacle returns what keeps a pending job from beginning. It is the same for all jobs in a lane of a printer's queue.
func (s *State) obstacle(j *job) obstacle {
	p, kept := j.printer, s.devices[j.Reserved]
	host, first := p.host(), p.onRoute
	devices := host.devicesFor(j)
	if kept != nil { // it goes on there, whatever its route is by now
		host, devices = kept.printer, []*device{kept}
		first = func(is func(*printer) bool) *printer {
			if is(p) {
				return p
			} else if is(host) {
				return host
			}
			return nil
		}
	}
	toAdopt, paused := first((*printer).needsAdoption), first(func(x *printer) bool { return x.Paused })
	switch {
	case toAdopt != nil:
		return obstacle{need: NeedStopped, toAdopt: toAdopt}
	case len(devices) > 0 && !slices.ContainsFunc(devices, func(d *device) bool { return !d.Stopped }):
		return obstacle{need: NeedStopped, down: devices[0]} // resuming the printer would not help
	case paused == p || paused == p.home(): // an alias is only another name for its base
		return obstacle{paused: paused}
	case paused != nil:
		return obstacle{need: NeedBlocked, paused: paused}
	case len(devices) == 0:
		return obstacle{need: NeedDevice}
	}
	return obstacleAt(devices, j)
}

// obstacleAt returns an obstacle if none of the devices will get to a job.
func obstacleAt(devices []*device, j *job) obstacle {
	var down *device
	blocked := false
	for _, d := range devices {
		switch {
		case d.down():
			if down == nil || down.reportedWithSite() {
				down = d
			}
		case d.blocker() != nil:
			blocked = true
		case j.Reserved != 0 || d.needed(j):
			return obstacle{}
		}
	}
	switch {
	case blocked:
		return obstacle{need: NeedBlocked}
	case down != nil && down.reportedWithSite():
		return obstacle{down: down}
	}
	return obstacle{need: NeedStopped, down: down}
}

// down reports whether the device's driver, or a poll, has found that it cannot print, or whether it is stalled or its site is away.
func (d *device) down() bool {
	return d.Stopped || d.Stalled || d.away() || Blocking(d.Reason) || Blocking(d.polledReason())
}

// blocker returns the job that the device is reserved for, if that job cannot begin although the device could; nil: none.
func (d *device) blocker() *job {
	if j := d.reserved; j != nil && j.state() == Pending && j.printer.halted() && !d.printer.halted() {
		return j
	}
	return d.waitsFor()
}
