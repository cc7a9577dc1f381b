package sim

import (
	"time"

	"printq/queue"
)

// watchStalls checks rule R26 every second: under one leader, no bound job stands for four minutes without an alarm, and none is
// called stalled before it has stood for three.
func (w *World) watchStalls() {
	type place struct {
		job     uint64
		printed int
	}
	type stay struct {
		place
		term            uint64
		arrived, silent time.Duration // since when
		seen            time.Duration // last
	}
	stays, h := map[uint64]stay{}, &w.committed // by device
	var look func()
	look = func() {
		w.after(time.Second, look)
		for j := range h.state.LiveJobs(0) {
			if j.Device == 0 {
				continue
			}
			d, s := h.state.Drive(j.Device), stays[j.Device]
			first := d.Oldest()
			if first == nil { // the job is parked
				first = &queue.Work{Job: j.Id, Printed: int(j.Printed)}
			}
			if first.Job != j.Id { // it waits for that one
				continue
			}
			if now := (place{j.Id, first.Printed}); now != s.place {
				if d.Stalled && w.now-s.arrived >= 170*time.Second {
					continue // the report that ends the alarm is on its way
				}
				s = stay{place: now, arrived: w.now, silent: w.now}
			}
			if w.now-s.seen > time.Second || first.Check || d.Token.Term != s.term || h.state.NeedsPerson(j.Id) || h.siteAlarm(j) {
				s.term, s.silent = d.Token.Term, w.now
			}
			s.seen = w.now
			switch stays[j.Device] = s; {
			case w.now-s.silent > 4*time.Minute:
				w.violated(waitsInvariant, "job %d has stood still for %v, and there is no alarm", j.Id, w.now-s.silent)
			case d.Stalled && w.now-s.arrived < 170*time.Second:
				w.violated(waitsInvariant, "job %d is called stalled after %v", j.Id, w.now-s.arrived)
			}
		}
	}
	look()
}
