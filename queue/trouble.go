package queue

import (
	"cmp"
	"fmt"
	"slices"
)

// A StoppedPrinter is a printer that cannot print, although nobody has paused it. A job or a poll may have found that out.
type StoppedPrinter struct {
	Name, Location string
	// Reason is the keyword of its first device. Detail is that device's own message, which may repeat a job's name.
	Reason, Detail string
	// Remedy is set if the printer must be adopted. It says why, and how.
	Remedy string
	// Serves names the printers whose jobs it prints: itself, its aliases, and those that are redirected to it.
	Serves []string
	// Waiting is the number of their pending and stopped jobs.
	Waiting int
}

// StoppedPrinters returns the stopped printers by name. A printer that only waits for a job in doubt is not among them.
func (s *State) StoppedPrinters() (list []StoppedPrinter) {
	works := func(d *device) bool { return !d.Stopped && (!Blocking(d.shownReason()) || d.shownReason() == Reserved) }
	for _, p := range s.printers {
		x := StoppedPrinter{Name: p.Name, Location: p.GetDescription().GetLocation()}
		adopt := slices.IndexFunc(p.devices, func(d *device) bool { return d.Stopped })
		switch {
		case p.Restored:
			x.Reason, x.Remedy = Restored, p.restoredSentence()
		case len(p.devices) == 0, slices.ContainsFunc(p.devices, works) && !p.historyLost():
			continue
		case adopt >= 0:
			x.Reason, x.Remedy = p.devices[adopt].Reason, p.devices[adopt].explanation()
		case p.Paused:
			continue
		default:
			d := p.devices[0]
			if x.Reason = d.shownReason(); x.Reason == d.Reason {
				x.Detail = d.Detail
			}
		}
		x.serve(p)
		list = append(list, x)
	}
	slices.SortFunc(list, func(a, b StoppedPrinter) int { return cmp.Compare(a.Name, b.Name) })
	return list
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
	// Pages says which pages are in doubt, and Remedy how to answer. Neither contains words of a user or a device.
	Pages, Remedy string
}

// DoubtfulJobs returns the jobs that are held in doubt, by id.
func (s *State) DoubtfulJobs() (list []DoubtfulJob) {
	for _, j := range s.order {
		if len(list) == s.doubts {
			break
		}
		if j.inDoubt() {
			list = append(list, DoubtfulJob{
				Job: j.Id, Doubt: j.InDoubt.Id, Printer: j.Printer, Name: j.Name,
				Pages: j.pagesInDoubt(), Remedy: fmt.Sprintf("look at the paper, then answer in the console or run %s", j.resolveCommand()),
			})
		}
	}
	return list
}
