package consensus

import (
	"maps"
	"slices"

	"printq/node/nodepb"
	"printq/queue"
)

// A leader cannot tell by itself whether a printer is switched off, or only unreachable from its own host. So when a device is offline
// or makes no progress, the leader runs a survey in which the members probe the device (R32). A member misses a device if its probe
// fails. Each step runs only if the previous step leaves a reason for it:
//
//  1. The leader probes the devices in question, which are called suspects.
//  2. All voters probe the suspects that the leader has missed. They do so at the same time, so that an intermittent printer looks the
//     same to all. This step repeats while only other members reach a suspect, until that has lasted long enough to act on.
//  3. The candidates for leadership that reach a missed device probe all other devices.
//  4. All voters probe again where the results differ, because a printer may just have been switched on.
//
// The leader hands over only to a member that reaches a strict superset of the devices that the leader reaches. Leadership therefore
// cannot move in a circle.
//
// A leader may be cut off from a printer that serves one connection, and keep the dead connection. It then hands over if the printer still
// completes handshakes. The printer waits until the next leader ends that connection from the shared address, or until its idle timeout.

const (
	// surveyPause is the least time after a survey that ended before its last step.
	surveyPause = 2 * statusTicks
	// maxSuspects is the most suspects in one survey. A step times out after stepTicks, plus stepTicks for every maxSuspects devices.
	maxSuspects = 256
	stepTicks   = 5 * statusTicks
)

// A survey is what a leader knows about who reaches which device.
type survey struct {
	tracked trackedDevices
	next    uint64 // the tick of the next survey
	// obstacles holds devices that rule out a handover: for each member, at most one device that the member could not reach in the
	// last complete survey, although the leader may reach it (see lacks). Step 2 probes these devices again, so that step 3 can skip a
	// member that still cannot reach one of them.
	obstacles []uint64
	advice    string // see advise

	suspects []queue.DueDevice
	found    map[uint64]map[uint64]*nodepb.Finding // by member and device
	// These fields describe the running step: its number, the members that have not answered yet, the tick of its timeout, and the
	// function to call when it ends. then is nil if no step is running.
	number  uint64
	awaited []uint64
	until   uint64
	then    func()
}

// watchDevices is called once a second. On a leader, it starts a survey when devices are due, and ends a step that has timed out.
func (c *Core) watchDevices() {
	c.recheckUnreached()
	if !c.decides() || len(c.conf.GetVoters()) < 2 {
		return
	}
	s := &c.lead.survey
	s.tracked.update(c.queue.DueDevices(), c.ticks)
	s.advice = c.advise()
	switch {
	case s.then != nil && c.ticks >= s.until:
		c.endStep()
	case s.then == nil && c.ticks >= s.next:
		s.suspects, s.found = s.tracked.takeDue(c.ticks), map[uint64]map[uint64]*nodepb.Finding{}
		if len(s.suspects) > 0 {
			c.beginStep([]uint64{c.id}, append(c.missed(), s.obstacles...), c.askOthers)
		}
	}
}

func (c *Core) beginStep(members, devices []uint64, then func()) {
	s := &c.lead.survey
	c.surveys++
	devices = slices.Compact(slices.Sorted(slices.Values(devices)))
	s.number = c.session + c.surveys
	s.awaited = slices.Clone(members)
	s.then = then
	s.until = c.ticks + stepTicks*uint64(1+len(devices)/maxSuspects)
	m := &nodepb.Survey{Number: s.number, Devices: devices}
	for _, id := range members {
		if id == c.id {
			c.answerSurvey(id, m)
		} else {
			c.shell.Send(id, Frame{Kind: frameSurvey, Message: m})
		}
	}
	if len(members) == 0 {
		c.endStep()
	}
}

func (c *Core) noteFindings(from uint64, m *nodepb.Findings) {
	s := &c.lead.survey
	i := slices.Index(s.awaited, from)
	if i < 0 || m.GetNumber() != s.number {
		return
	}
	if s.found[from] == nil {
		s.found[from] = map[uint64]*nodepb.Finding{}
	}
	for _, f := range m.GetFindings() {
		s.found[from][f.GetDevice()] = f
	}
	if s.awaited = slices.Delete(s.awaited, i, i+1); len(s.awaited) == 0 {
		c.endStep()
	}
}

// endStep ends the running step, and discards the findings of members that have not answered. The survey continues with the next step
// only if the leader's own findings remain.
func (c *Core) endStep() {
	s := &c.lead.survey
	for _, id := range s.awaited {
		delete(s.found, id)
	}
	then := s.then
	s.then = nil
	s.awaited = nil
	s.next = c.ticks + surveyPause
	if s.found[c.id] != nil {
		then()
	}
}

// surveyed returns this leader and the voters that can answer a survey. It omits voters that receive no entries: survey frames would
// not reach them either, and each step would wait for its timeout.
func (c *Core) surveyed() []uint64 {
	return append(filter(c.conf.GetVoters(), func(id uint64) bool {
		return id != c.id && c.linked(c.id, id) && c.passesEntries(id)
	}), c.id)
}

// askOthers is step 2.
func (c *Core) askOthers() {
	if missed := c.missed(); len(missed) > 0 {
		c.beginStep(c.surveyed(), append(missed, c.lead.survey.obstacles...), c.weighEvidence)
	} else {
		c.noteEvidence()
	}
}

// noteEvidence records the latest probe results for the devices under survey (the suspects). It then drops all suspects except those
// that another member reaches and the leader does not.
func (c *Core) noteEvidence() {
	s := &c.lead.survey
	missed := c.missed()
	reachedBy := map[uint64][]uint64{}
	for _, id := range c.Others() {
		for _, d := range c.gains(id) {
			reachedBy[d] = append(reachedBy[d], id)
		}
	}
	for _, d := range s.suspects {
		s.tracked.note(d.Device, slices.Contains(missed, d.Device), reachedBy[d.Device], c.ticks)
	}
	s.suspects = slices.DeleteFunc(s.suspects, func(d queue.DueDevice) bool { return reachedBy[d.Device] == nil })
}

// weighEvidence runs after step 2, and looks for devices that the leader has failed to reach but another member has reached. If there
// are none, the survey ends. If one has been in that condition long enough (see differenceHasLasted), step 3 begins; the other such
// devices stay in the survey, because step 4 probes them again. If none has yet, step 2 repeats within a second.
func (c *Core) weighEvidence() {
	c.noteEvidence()
	if len(c.gains(c.Others()...)) == 0 {
		return
	}
	s := &c.lead.survey
	if !slices.ContainsFunc(c.missed(), c.differenceHasLasted) {
		// The repeats can take many seconds, and probe only the remaining suspects. Step 3 must not rely on older findings.
		s.found = map[uint64]map[uint64]*nodepb.Finding{c.id: {}}
		s.then, s.until = c.askOthers, c.ticks
		return
	}
	c.askCandidates()
}

// differenceHasLasted reports whether only other members have reached a device for long enough that the leader may act on it.
func (c *Core) differenceHasLasted(device uint64) bool {
	e := c.lead.survey.tracked[device].evidence
	return e.lasted >= siteTicks || e.lasted >= evidenceTicks && queue.SiteOf(c.queue.Drive(device).URI) == ""
}

// askCandidates is step 3.
func (c *Core) askCandidates() {
	candidates := c.reachMore(c.Others(), c.lead.survey.obstacles)
	var rest []uint64
	if len(candidates) > 0 {
		rest = filter(c.devices(), func(d uint64) bool { return c.lead.survey.found[candidates[0]][d] == nil })
	}
	c.beginStep(candidates, rest, func() { c.confirm(candidates, rest) })
}

// confirm is step 4.
func (c *Core) confirm(candidates, rest []uint64) {
	s := &c.lead.survey
	candidates = filter(candidates, func(id uint64) bool { return s.found[id] != nil })
	lacking := filter(rest, func(d uint64) bool {
		return slices.ContainsFunc(candidates, func(id uint64) bool { return !s.open(id, d) })
	})
	c.beginStep(c.surveyed(), append(lacking, c.gains(c.Others()...)...), func() { c.conclude(candidates) })
}

func (c *Core) conclude(candidates []uint64) {
	s := &c.lead.survey
	s.next = c.ticks // other devices may have waited throughout this survey
	s.tracked.update(c.queue.DueDevices(), c.ticks)
	c.noteEvidence()
	s.suspects = slices.DeleteFunc(s.suspects, func(d queue.DueDevice) bool { return !c.differenceHasLasted(d.Device) })
	s.obstacles = nil
	for _, id := range c.Others() {
		lacks := c.lacks(id, slices.Sorted(maps.Keys(s.found[id])))
		s.obstacles = append(s.obstacles, lacks[:min(1, len(lacks))]...)
	}
	for _, d := range c.gains(c.Others()...) {
		s.tracked.conclude(d)
		c.noteUnreached(s.found[c.id][d])
	}
	candidates = c.reachMore(candidates, c.devices())
	jobWaits := slices.ContainsFunc(c.gains(candidates...), func(d uint64) bool { return !s.tracked[d].Idle })
	if !jobWaits && c.queue.RunsUncountedBatch() {
		return
	}
	most := 0
	for _, id := range candidates {
		most = max(most, len(c.gains(id)))
	}
	if most > 0 && c.decides() && c.ticks >= c.lead.asideUntil {
		c.logger.Warn("handing leadership over, because another member reaches more printers", "devices", most)
		if c.alarms.printers {
			c.delayReturn()
		}
		c.stepAside(filter(candidates, func(id uint64) bool { return len(c.gains(id)) == most }))
	}
}

func (c *Core) devices() (ids []uint64) {
	for _, d := range c.queue.Drives() {
		ids = append(ids, d.Device)
	}
	return ids
}

func (s *survey) open(member, device uint64) bool {
	return s.found[member][device].GetResult() == nodepb.Finding_OPEN
}

func reached(f *nodepb.Finding) bool {
	return f.GetResult() == nodepb.Finding_OPEN || f.GetResult() == nodepb.Finding_UNTRIED
}

// missed returns the devices under survey that have still made no progress, and that the leader's probes have not reached.
func (c *Core) missed() (devices []uint64) {
	s := &c.lead.survey
	for _, w := range s.suspects {
		if now, due := s.tracked[w.Device]; due && now.Paper == w.Paper && !reached(s.found[c.id][w.Device]) {
			devices = append(devices, w.Device)
		}
	}
	return devices
}

// gains returns the devices under survey that the leader has not reached, but at least one of the given members has.
func (c *Core) gains(members ...uint64) []uint64 {
	return filter(c.missed(), func(d uint64) bool {
		return slices.ContainsFunc(members, func(id uint64) bool { return c.lead.survey.open(id, d) })
	})
}

// lacks returns those of the devices that a handover to the member might make unreachable: the member's probe did not connect, whereas
// the leader reaches the device or has not probed it. A printer that is busy with a job may refuse all connections. So a busy printer
// that has refused the leader is also returned, if the member's probe neither connected nor was refused.
func (c *Core) lacks(member uint64, devices []uint64) []uint64 {
	s := &c.lead.survey
	return filter(devices, func(d uint64) bool {
		own, theirs := s.found[c.id][d], s.found[member][d].GetResult()
		if theirs == nodepb.Finding_OPEN || c.queue.Device(d) == nil {
			return false
		}
		return own == nil || reached(own) || own.GetResult() == nodepb.Finding_REFUSED && theirs != nodepb.Finding_REFUSED && busy(c.queue.Drive(d))
	})
}

// reachMore returns those of the members that may take over leadership, reach a device that the leader cannot reach, and would lose
// none of the given devices (see lacks).
func (c *Core) reachMore(members, devices []uint64) []uint64 {
	return filter(c.eligible(), func(id uint64) bool {
		wouldHelp := c.noWorse(id) && !c.returnsTooSoon(id) && !c.sharesFileLimit(id) && !c.replacedSoon(id)
		return wouldHelp && slices.Contains(members, id) && len(c.gains(id)) > 0 && len(c.lacks(id, devices)) == 0
	})
}

// noWorse reports whether a member is either fit, or has a shortage that is no worse than this leader's unreachable printer.
func (c *Core) noWorse(id uint64) bool {
	theirs := c.shortageOf(id)
	return theirs == nodepb.Health_NONE || relative(theirs) || theirs == c.shortage() || c.onlyRations(id)
}
