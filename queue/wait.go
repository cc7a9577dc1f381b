package queue

import "slices"

// This file implements rule R18. For any live job, it determines why the job waits, and whether a person has to act. The API, alarms,
// mail and metrics all use this classification, and wait_words.go turns it into messages. Nothing here changes the state. Apply uses
// only device.blocker.
//
// The classification does not depend on time. A device that does not answer needs a person as soon as its driver reports that, unless
// its site is still connecting. The code that notifies people adds its own delay of some minutes.

// The causes of waiting. The values are part of the API.
const (
	waitIncoming    = "incoming"
	waitHeld        = "held"
	waitHeldUntil   = "held-until"
	waitHeldNew     = "held-new"
	waitOwner       = "owner"
	waitDuplicate   = "possible-duplicate"
	waitInDoubt     = "in-doubt"
	waitRestored    = "restored"
	waitFailed      = "failed"
	waitMisprint    = "misprint"
	waitUnprintable = "unprintable"
	waitMidway      = "cannot-continue"

	waitTurn      = "turn"
	waitPaused    = "paused"
	waitNoDevice  = "no-device"
	waitAdoption  = "adoption"
	waitDown      = "device-down"
	waitOwnDevice = "own-device"
	waitBlocked   = "blocked"
	waitEarlier   = "earlier-document"
	waitCheck     = "check"
	waitClock     = "clock"

	waitRecovering = "recovering"
	waitClosing    = "closing"
	waitStopping   = "stopping"
	waitExpired    = "expired"
	waitRendering  = "rendering"
	waitResetting  = "resetting"
	waitDelivering = "delivering"
	waitLabel      = "label-waiting"
)

// A wait says why a job waits. It is zero for a job that is printing normally or has ended.
type wait struct {
	cause string
	need  Need
	// The printer, device and other job that the job waits for. Each is nil if it does not apply to the cause.
	printer *printer
	device  *device
	other   *job
}

func (w wait) needsAttention() bool {
	siteAway := w.device != nil && w.device.away()
	return w.need != "" || w.cause == waitPaused || w.cause == waitClock || siteAway
}

// Need returns why a job cannot proceed until a person acts. It is empty if the job needs nobody or does not exist.
func (s *State) Need(job uint64) Need {
	if j := s.jobs[job]; j != nil {
		return s.classify(j).need
	}
	return ""
}

// NeedsPerson reports whether the job has a [Need], and so an alarm.
func (s *State) NeedsPerson(job uint64) bool { return s.Need(job) != "" }

// classify says why a job waits. Its running time does not depend on the length of the queue.
func (s *State) classify(j *job) (w wait) {
	switch {
	case j.state().Ended():
	case j.state() == Held:
		w = s.whileHeld(j)
		w.need = reasonOf(Held, j.Reason).need
	case j.device != nil:
		w = wait{cause: j.device.delay(j), need: j.device.need(j), device: j.device}
	case j.isCheck():
		w = s.devices[j.ChecksDevice].beforeCheck()
	default:
		w = s.inQueue(j)
	}
	if j.follows() {
		w.need = s.classify(s.firstLive(j)).need
	}
	return w
}

func (s *State) whileHeld(j *job) wait {
	switch {
	case j.inDoubt():
		return wait{cause: waitInDoubt}
	case j.incoming():
		return wait{cause: waitIncoming}
	case j.Reason == reasonDuplicate:
		return wait{cause: waitDuplicate}
	case j.Reason == reasonHeldNew:
		return wait{cause: waitHeldNew}
	case j.HoldUntil != 0:
		return wait{cause: waitHeldUntil}
	case j.Reason == reasonHold && j.Joined != nil && s.firstLive(j).inDoubt(): // j cannot be released until that doubt is resolved
		return wait{cause: waitEarlier, other: s.firstLive(j)}
	case j.Reason == HeldForRelease:
		return wait{cause: waitOwner}
	case j.Restored != nil:
		return wait{cause: waitRestored}
	case slices.Contains(startOverFailures, j.Reason) && j.Printed > 0:
		return wait{cause: waitMidway}
	case heldAsMisprint(&j.Job):
		return wait{cause: waitMisprint}
	case slices.Contains(permanentFailures, j.Reason):
		return wait{cause: waitUnprintable}
	case j.shelf == shelfFailed:
		return wait{cause: waitFailed}
	}
	return wait{cause: waitHeld, other: s.awaitedBy(j.Id)}
}

// firstLive returns the first live document of a joined job, which may be j.
func (s *State) firstLive(j *job) *job { return s.liveDocuments(j, nil)[0] }

// delay returns why a job that is bound to the device waits, or "" if the job is printing normally.
func (d *device) delay(j *job) string {
	switch {
	case d.Stopped:
		return waitAdoption
	case d.Overdue && d.Withdrawn && d.address.site != "":
		return waitExpired
	case d.away() && j.Stopping == notStopping:
		return waitDown
	case d.recovers(j):
		return waitRecovering
	case d.Closing != 0:
		return waitClosing
	case j.Stopping != notStopping:
		return waitStopping
	case j.state() == Stopped:
		return waitDown
	case d.Reason == Drawing:
		return waitRendering
	case d.Reason == Resetting:
		return waitResetting
	case d.Reason == Delivering:
		return waitDelivering
	case d.Reason == LabelWaiting:
		return waitLabel
	}
	return ""
}

// need returns the Need of a job that is bound to the device. A printer check has no Need, because a person is at the printer already.
func (d *device) need(j *job) Need {
	switch {
	case !d.down(), j.isCheck(), d.connecting():
		return ""
	case j.Stopping != notStopping:
		return NeedStopping
	case d.reportedWithSite():
		return ""
	}
	return NeedStopped
}

// mayForce reports whether to suggest taking the job from its device by force. Unless the job is stopping or routed elsewhere, force
// is not suggested for a device that still answers and only lacks something, such as paper.
func (s *State) mayForce(j *job) bool {
	d := j.device
	if d == nil || !d.down() || d.connecting() {
		return false
	}
	return j.Stopping != notStopping || (d.job != j || !s.unsent(d)) && (d.silent() || j.printer.host() != d.printer)
}

// beforeCheck says why a check of the device has not begun.
func (d *device) beforeCheck() wait {
	switch {
	case d.printer.Paused:
		return wait{cause: waitPaused, printer: d.printer}
	case d.blocker() != nil:
		return wait{cause: waitBlocked, other: d.blocker()}
	}
	return wait{cause: waitTurn, device: d, other: d.oldest()}
}

func (s *State) inQueue(j *job) wait {
	w, host := s.obstacle(j), j.printer.host()
	switch {
	case w.cause != "":
	case s.mayBePastTTL(j) && !s.pastTTL(j):
		w.cause = waitClock
	case j.Reserved != 0 && j.waitsFor() == nil:
		w.cause, w.device = waitOwnDevice, s.devices[j.Reserved]
	case j.Joined != nil && s.firstLive(j) != j:
		w.cause, w.other = waitEarlier, s.firstLive(j)
	case j.Joined != nil && j.staysAt() != nil && j.staysAt().job != nil && len(j.staysAt().printer.devices) > 1:
		w.cause = waitTurn
		w.device = j.staysAt()
		w.other = j.staysAt().job
	case j.waitsFor() != nil:
		w.cause, w.other = waitBlocked, j.waitsFor()
	case host.runningCheck(j) != nil:
		w.cause, w.other = waitCheck, host.runningCheck(j)
	case w.device == nil:
		w.cause = waitTurn
	case w.device.Stopped:
		w.cause = waitAdoption
	default:
		w.cause = waitDown
	}
	return w
}

// obstacle returns what keeps a pending job from starting until a person acts. The result is the same for all jobs in one lane of a
// printer's queue. If the devices are the obstacle, the result has no cause, and inQueue fills it in.
func (s *State) obstacle(j *job) wait {
	p, kept := j.printer, s.devices[j.Reserved]
	host, first := p.host(), p.onRoute
	devices := host.devicesFor(j)
	if kept != nil { // the job continues on its reserved device, even if its route has changed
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
		return wait{cause: waitAdoption, need: NeedStopped, printer: toAdopt}
	case len(devices) > 0 && !slices.ContainsFunc(devices, func(d *device) bool { return !d.Stopped }):
		return wait{need: NeedStopped, device: devices[0]} // resuming the printer would not help
	case paused == p || paused == p.home(): // an alias is only another name for its base
		return wait{cause: waitPaused, printer: paused}
	case paused != nil:
		return wait{cause: waitPaused, need: NeedBlocked, printer: paused}
	case len(devices) == 0:
		return wait{cause: waitNoDevice, need: NeedDevice}
	}
	return obstacleAt(devices, j)
}

// obstacleAt returns an obstacle if none of the devices can start the job, and the zero wait otherwise.
func obstacleAt(devices []*device, j *job) wait {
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
			return wait{}
		}
	}
	switch {
	case blocked:
		return wait{need: NeedBlocked}
	case down != nil && down.reportedWithSite():
		return wait{device: down}
	}
	return wait{need: NeedStopped, device: down}
}

// follows reports whether j only waits for an earlier document of the same multi-document job (R19). Then j shares the Need and the
// alarm of that document, and is not counted separately.
func (j *job) follows() bool { return j.state() == Pending && j.Joined.GetEarlier() != 0 }

// down reports whether the device cannot print: it is stopped or stalled, its site is away, or its driver or a poll found a fault.
func (d *device) down() bool {
	return d.Stopped || d.Stalled || d.away() || Blocking(d.Reason) || Blocking(d.polledReason())
}

// silent reports whether the device is known not to answer.
func (d *device) silent() bool { return unreached(d.Reason) || d.away() }

// blocker returns the job that the device is reserved for, if that job keeps the device idle. Either the job is held, or its printer
// is halted while the device's printer is not. Otherwise blocker returns nil.
func (d *device) blocker() *job {
	if j := d.reserved(); j != nil && j.state() == Pending && j.printer.halted() && !d.printer.halted() {
		return j
	}
	return d.heldReservation()
}

// waitsFor returns the job whose reservation keeps the pending job j from printing. It returns nil if there is no such job, or if
// another device can print j.
func (j *job) waitsFor() (blocker *job) {
	if j.state() != Pending {
		return nil
	}
	if d := j.reservedDevice(); d != nil { // it may wait for a job that was interrupted with it
		if blocker = d.blocker(); blocker == j {
			return nil
		}
		return blocker
	}
	for _, d := range j.printer.host().devicesFor(j) {
		if blocker == nil {
			blocker = d.blocker()
		}
		if d.blocker() == nil && d.canPrint() && !d.down() && d.needed(j) {
			return nil
		}
	}
	return blocker
}
