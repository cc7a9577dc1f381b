package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/printers"
	"printq/http/api"
	"printq/queue"
)

// workAlarms sums up the printers' alarms about jobs that need a person: one line for each cause.
func (s *status) workAlarms() (list []string) {
	var causes []queue.Need
	groups, first := map[queue.Need]*group{queue.NeedStopped: {}, queue.NeedInDoubt: {}}, map[queue.Need]uint64{}
	var paused group
	for i := range s.printers {
		p := &s.printers[i]
		if p.NeedsAttention && len(needsOf(p)) == 0 && (p.Paused || p.PausedBy != "") {
			paused.add(p, p.Pending+p.Stopped)
		}
		for _, n := range needsOf(p) {
			cause := queue.Need(n.Cause)
			if cause == queue.NeedStopped && s.behindSite[p.Name] != "" {
				continue
			}
			if groups[cause] == nil {
				causes = append(causes, cause)
				groups[cause] = new(group)
				first[cause] = n.Job
			}
			groups[cause].add(p, n.Jobs)
		}
	}
	if g := groups[queue.NeedStopped]; g.jobs > 0 {
		stopped := cli.Counted(len(g.printers), "printer") + " stopped"
		if all := s.stoppedByFault(); all > len(g.printers) {
			stopped = fmt.Sprintf("%d printers stopped, %d of them", all, len(g.printers))
		}
		list = append(list, fmt.Sprintf("%s with %s waiting", stopped, cli.Counted(g.jobs, "job")))
	}
	if n := groups[queue.NeedInDoubt].jobs; n > 0 {
		list = append(list, cli.Counted(n, "job")+" in doubt: somebody has to look at the paper")
	}
	for _, cause := range causes {
		g := groups[cause]
		list = append(list, fmt.Sprintf("%s %s, at %s: printq job show %d says what to do",
			cli.Counted(g.jobs, "job"), printers.NeedWords(cause), g.names(), first[cause]))
	}
	if paused.jobs > 0 {
		first := paused.printers[0]
		list = append(list, fmt.Sprintf("%s cannot print while paused, at %s: printq printer resume %s",
			cli.Counted(paused.jobs, "job"), paused.names(), cmp.Or(first.PausedBy, first.Name)))
	}
	return list
}

// stoppedByFault counts the stopped printers, except those that only wait for their site to reconnect, as when its agent restarts.
func (s *status) stoppedByFault() (n int) {
	for i := range s.Stopped {
		p := &s.Stopped[i]
		if p.Reason != queue.WaitsForSite || hasStoppedDevice(p) {
			n++
		}
	}
	return n
}

// needsOf returns the alarms of a printer. A paused printer has none, although jobs may wait for it to be adopted.
func needsOf(p *api.Printer) []api.Need {
	stopped := isStopped(p) && p.Reason != queue.WaitsForSite
	if waiting := p.Pending + p.Stopped; len(p.NeedsPerson) == 0 && stopped && waiting > 0 {
		return []api.Need{{Cause: string(queue.NeedStopped), Jobs: waiting}}
	}
	return p.NeedsPerson
}

// isStopped reports whether a printer has stopped, and is not only paused. These are the printers that
// [queue.State.PrinterCounts] counts as stopped.
func isStopped(p *api.Printer) bool {
	if p.Paused || p.PausedBy != "" || p.OnlyHolds { // then its state says nothing about its devices
		return p.ToAdopt != ""
	}
	return p.State == "stopped"
}

// hasStoppedDevice reports whether a printer has a device that must be adopted, or that jobs wait for although it cannot print.
// Other devices of its pool may work.
func hasStoppedDevice(p *api.Printer) bool {
	return p.ToAdopt != "" || slices.ContainsFunc(p.NeedsPerson, func(n api.Need) bool { return queue.Need(n.Cause) == queue.NeedStopped })
}
