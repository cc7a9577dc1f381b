package queue

import (
	"cmp"
	"slices"
)

// A StoppedPrinter is a printer that cannot print, although nobody has paused it. The fault may have been detected while printing a
// job, or by a status poll.
type StoppedPrinter struct {
	Name, Info, Location string
	// Reason is the reason keyword of the first affected device. Detail is that device's own message, which may contain a job's name.
	Reason, Detail string
	// Remedy is set if the printer waits for "printq printer adopt". It says why, and what to do.
	Remedy string
	// Serves names the printers whose jobs it prints: itself, its aliases, and those that are redirected to it.
	Serves []string
	// Waiting is the number of pending and stopped jobs of the printers in Serves.
	Waiting int
	// Stuck is set if the printer as a whole is not stopped, because it is paused or has a working device, but a job still waits for a
	// device that is down. Stuck is the id of that job, and Reason and Detail then describe that device.
	Stuck uint64
}

// StoppedPrinters returns the stopped printers, sorted by name. Every job with NeedStopped belongs to a printer in one of their Serves
// lists. A printer that only waits for a job in doubt, or for a [TroubledSite], is not included.
func (s *State) StoppedPrinters() (list []StoppedPrinter) {
	for _, p := range s.printers {
		x := StoppedPrinter{Name: p.Name, Info: p.GetDescription().GetInfo(), Location: p.GetDescription().GetLocation()}
		stuck := s.blockingDevices(p)
		switch {
		case x.stop(p):
			x.serve(p)
		case len(stuck) > 0:
			x.Stuck = s.firstStuckJob(stuck[0]).Id
			x.blame(stuck[0])
			x.Serves, x.Waiting = []string{p.Name}, len(stuck)
		default:
			continue
		}
		for _, d := range stuck { // the printers of these jobs may have been redirected elsewhere since
			for _, j := range append(s.jobsStuckAt(d), s.firstStuckJob(d)) {
				if !slices.Contains(x.Serves, j.Printer) {
					x.Serves = append(x.Serves, j.Printer)
				}
			}
		}
		list = append(list, x)
	}
	slices.SortFunc(list, func(a, b StoppedPrinter) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// stop reports whether the whole printer is stopped. If so, it records the reason in x.
func (x *StoppedPrinter) stop(p *printer) bool {
	adopt := slices.IndexFunc(p.devices, func(d *device) bool { return d.Stopped })
	own := slices.IndexFunc(p.devices, func(d *device) bool { return !d.reportedWithSite() })
	switch {
	case p.Restored:
		x.Reason, x.Remedy = Restored, p.restoredSentence()
	case len(p.devices) == 0, slices.ContainsFunc(p.devices, func(d *device) bool { return !d.down() }) && !p.historyLost():
		return false
	case adopt >= 0:
		x.blame(p.devices[adopt])
	case p.Paused, own < 0:
		return false
	default:
		x.blame(p.devices[own])
	}
	return true
}

func (x *StoppedPrinter) blame(d *device) {
	switch x.Reason = d.shownReason(); {
	case d.Stopped:
		x.Remedy = d.explanation()
	case d.away():
		x.Detail = d.siteSentence()
	case x.Reason == d.Reason:
		x.Detail = d.Detail
	case x.Reason == reasonStalled:
		x.Detail = StalledDetail
	}
}

// firstStuckJob returns the first job that waits only because the device is down, or nil. Either the job is tied to the device, or no
// working device of the pool can print it.
func (s *State) firstStuckJob(d *device) (first *job) {
	if kept := s.jobsStuckAt(d); len(kept) > 0 {
		return kept[0]
	}
	d.printer.eachQueue(func(h *jobHeap) {
		j := h.first()
		if o := s.obstacle(j); o.device == d && o.need == NeedStopped && (first == nil || h.before(j, first)) {
			first = j
		}
	})
	return first
}

// jobsStuckAt returns the jobs that are bound to the device or have reserved it, and that wait only because the device is down.
func (s *State) jobsStuckAt(d *device) []*job {
	kept := append(slices.Clone(d.ahead), cmp.Or(d.job, d.reserved()))
	return slices.DeleteFunc(kept, func(j *job) bool { return j == nil || s.classify(j).need != NeedStopped })
}

// blockingDevices returns the devices of a printer that are down and keep a job from printing.
func (s *State) blockingDevices(p *printer) (devices []*device) {
	for _, d := range p.devices {
		if d.down() && s.firstStuckJob(d) != nil {
			devices = append(devices, d)
		}
	}
	return devices
}

func (x *StoppedPrinter) serve(p *printer) {
	x.Serves, x.Waiting = append(x.Serves, p.Name), x.Waiting+p.counts[Pending]+p.counts[Stopped]
	for feeder := range p.feeders() {
		x.serve(feeder)
	}
}

// A DoubtfulJob is a job that is held until somebody says what came out.
type DoubtfulJob struct {
	Job, Doubt    uint64
	Printer, Name string
	// Pages says which pages are in doubt, and Remedy says how to resolve the job. Neither contains text from a user or a device.
	Pages, Remedy string
}

// DoubtfulJobs returns up to MaxTold jobs that are held in doubt, sorted by id.
func (s *State) DoubtfulJobs() (list []DoubtfulJob) {
	var jobs []*job
	for _, p := range s.printers {
		for _, j := range p.shelved[shelfInDoubt].list {
			jobs = append(jobs, j.job)
		}
	}
	for _, j := range oldest(jobs, MaxTold) {
		list = append(list, DoubtfulJob{
			Job: j.Id, Doubt: j.InDoubt.Id, Printer: j.Printer, Name: j.Name,
			Pages: ProgressOf(&j.Job).InDoubt(), Remedy: s.doubtRemedy(j),
		})
	}
	return list
}

func (s *State) doubtRemedy(j *job) string {
	remedy, group := j.retriesExhaustedText(), s.askedWith(j)
	if at := s.whereToLook(j); at != "" {
		remedy += "go to " + at + "; "
	}
	return remedy + "answer in the console, or " + cmp.Or(groupQuestion(group), j.question("the job's")) + holdAdvice(j, group)
}
