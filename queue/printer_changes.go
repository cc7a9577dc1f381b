package queue

// This file finds the printers whose status has changed, so that a dashboard of thousands of printers rereads only those. Its data is
// not stored, and no decision of Apply depends on it.

// noteChange records which printers may look different after a change of k. A change of a printer's own record is rare and can
// alter any route, so it counts for all printers.
func (s *State) noteChange(k kept) {
	switch k := k.(type) {
	case *printer:
		s.allChanged = s.index
	case *device:
		k.printer.statusChanged = s.index
	case *job:
		s.eachAffected(k, func(p *printer) { p.statusChanged = s.index })
	}
}

// eachAffected visits the printer of a job, the host at the end of that printer's route, and the printer of the device that had the job
// last.
func (s *State) eachAffected(j *job, visit func(*printer)) {
	if j.printer != nil {
		visit(j.printer)
		visit(j.printer.host())
	}
	if d := s.devices[j.attempt().GetDevice()]; d != nil {
		visit(d.printer)
	}
}

// ChangedPrinters returns the names of the printers that may have changed after the entry with the given index, in no particular
// order. That covers a printer's record, counts, times, devices, route and alarms. If all is true, names lists every printer, so any
// printer that it lacks has been removed. Index 0 asks for all printers.
func (s *State) ChangedPrinters(index uint64) (names []string, all bool) {
	// While the members' clocks disagree (R31), the reason why a job waits can change without a new entry.
	all = index == 0 || index < s.allChanged || index > s.index || s.clockDoubt.by != 0
	for name, p := range s.printers {
		if all || s.lastChange(p) > index {
			names = append(names, name)
		}
	}
	return names, all
}

// lastChange returns the index of the last change of anything that the status of p depends on. After a redirect, jobs can stay at
// devices that are not on their printer's route.
func (s *State) lastChange(p *printer) uint64 {
	last := max(p.statusChanged, p.home().statusChanged, p.host().statusChanged)
	for _, r := range p.reservations {
		last = max(last, r.device.printer.statusChanged)
	}
	depend := func(x *printer) { last = max(last, x.statusChanged) }
	for _, j := range p.shelved[shelfBound].list {
		s.eachAffected(j.job, depend)
	}
	if doubts := &p.shelved[shelfInDoubt]; len(doubts.list) > 0 {
		s.eachAffected(doubts.first(), depend)
	}
	return last
}
