package sim

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A flood checks rule R33. Held jobs for the first printer come far faster than the disks are measured, and are then canceled.
// With an odd seed, the first leader has more room than the others.
type flood struct {
	w             *World
	roomy         *member
	jobs          []*submission
	sent, refused int
	largeAt       map[string]time.Duration // when each printer last used more than a little
}

const (
	floodDisk   = 4 << 20
	floodLimit  = 2 << 20
	floodMemory = 256 << 10
	floodLasts  = 15 * time.Second

	floodRefused = "flood refused"
	floodSpares  = "job accepted beside a refused flood"
)

// WithFlood gives every fifth plan a flood, unless its defect already decides how full the disks are. A third of them fill memory.
func (p Plan) WithFlood() Plan {
	if p.Seed%5 == 0 && (p.Defect == nil || p.Defect.Kind != ShortDisk) {
		r := rand.New(rand.NewPCG(p.Seed, 0xf100d))
		p.FloodAt = 4*time.Second + time.Duration(r.Int64N(int64(p.Length/3)))
		p.FloodsMemory = p.Seed%15 == 0
	}
	return p
}

func (w *World) startFlood() {
	if w.plan.FloodAt == 0 {
		return
	}
	f := &flood{w: w, largeAt: map[string]time.Duration{}}
	w.flood = f
	w.after(w.plan.FloodAt-2*time.Second, func() {
		if w.plan.Seed%2 == 1 {
			f.roomy = w.leader()
		}
		f.measure()
	})
	for range 4 {
		w.after(w.plan.FloodAt, f.send)
	}
	w.after(w.plan.FloodAt+floodLasts+2*time.Second, f.cancel)
	if w.plan.floodAlone {
		w.after(w.plan.FloodAt+floodLasts, f.checkOthers)
		w.after(w.plan.Length-time.Second, f.checkFreed)
	}
}

func (f *flood) free(m *member) int {
	free := floodDisk
	if m == f.roomy || f.w.healed {
		free *= 4
	}
	return free - int(m.disk.Used())
}

// budget returns a member's memory for jobs; 0: it has no limit.
func (f *flood) budget(m *member) int64 {
	switch {
	case !f.w.plan.FloodsMemory:
		return 0
	case m == f.roomy || f.w.healed:
		return 64 * floodMemory
	}
	return floodMemory
}

func (f *flood) measure() {
	f.w.after(time.Second, f.measure)
	if p := f.w.plan; p.floodAlone && p.FloodsMemory && f.w.committed.state.Memory() > floodMemory {
		f.w.violated(14, "a flood fills the members' memory")
	}
	for printer := range f.w.committed.state.Footprints() {
		if !usesLittle(f.w.committed.state, printer) {
			f.largeAt[printer] = f.w.now
		}
	}
	hasRoom := func(id uint64) bool { return f.free(f.w.members[id-1]) >= floodLimit/2 }
	if len(f.jobs) > 0 && !f.w.committed.members.conf.agreed(hasRoom) {
		f.w.violated(14, "a flood fills the disks of a majority")
	}
	for _, m := range f.w.members {
		if !m.up {
			continue
		}
		if f.w.plan.floodAlone && f.free(m) < floodLimit/2 {
			f.w.violated(14, "a flood fills the disk of member %d", m.id)
		}
		f.report(m)
	}
}

// report tells a member of its free space. As in production, it also learns of it when it starts.
func (f *flood) report(m *member) {
	if f != nil {
		free, applied := max(0, f.free(m)), m.applied
		m.inLoop(0, func() error {
			m.core.SetDisk(uint64(free), floodLimit, applied)
			m.core.SetMemory(f.budget(m))
			return nil
		})
	}
}

// checkAnswer checks that a printer with next to no jobs is not taken for a large consumer.
func (f *flood) checkAnswer(m *member, sub *submission, err error) {
	switch {
	case f == nil || f.refused == 0 || f.w.now > f.w.plan.FloodAt+floodLasts:
	case err == nil:
		f.w.counts.add(floodSpares)
	case f.w.plan.FloodsMemory: // usesLittle knows only the disks; checkOthers covers memory
	case f.w.now-f.largeAt[sub.printer] < 2*time.Second: // the refusal may be from before its documents were dropped
	case m.up && !usesLittle(m.core.State(), sub.printer): // the member lags, and has not dropped them yet
	case strings.Contains(err.Error(), "used up its share") && usesLittle(f.w.committed.state, sub.printer) && !f.bursts(sub.printer):
		f.w.violated(14, "%s is refused because of another printer's flood: %v", sub.key, err)
	}
}

// bursts reports whether a printer's own submits that are under way fill the smallest share.
func (f *flood) bursts(printer string) bool {
	underWay := 0
	for _, sub := range f.w.clients.submissions {
		if sub.printer == printer && sub.job == 0 {
			underWay++
		}
	}
	return underWay > 5
}

func usesLittle(s *queue.State, printer string) bool {
	has := s.Footprint(printer)
	return has.Jobs+has.KeptJobs < 3 && has.Bytes+has.KeptBytes < 4<<10
}

func (f *flood) send() {
	w, c := f.w, &f.w.clients
	if w.now > w.plan.FloodAt+floodLasts {
		return
	}
	f.sent++
	sub := c.newSubmission(fmt.Sprint("flood-", f.sent), Step{B: 8, C: 3})
	if !w.plan.FloodsMemory {
		sub.doc = append(sub.doc, bytes.Repeat([]byte("x"), 40<<10)...)
	}
	sub.pages, sub.sha256 = [][]byte{sub.doc}, fmt.Sprintf("%x", sha256.Sum256(sub.doc))
	c.submissions, c.byDocument[sha256.Sum256(sub.doc)] = append(c.submissions, sub), sub
	w.retryUntil(func(m *member, done func(bool)) {
		o := w.histories.begin(sub.key, opInput{verb: doSubmit})
		m.propose(sub.command(), sub.doc, func(a node.Answer, err error) {
			w.histories.end(o, a.Job, err)
			switch {
			case err == nil:
				c.acknowledged(sub, a)
				f.jobs = append(f.jobs, sub)
				f.send()
			case errors.Is(err, node.ErrDiskFull):
				f.refused++
				w.counts.add(floodRefused)
				done(false)
			default:
				done(false)
			}
		})
	})
}

func (f *flood) checkOthers() {
	w := f.w
	early := len(f.jobs)*40<<10 < (floodDisk-floodLimit)*3/4
	if w.plan.FloodsMemory {
		early = w.committed.state.Memory() < floodMemory*2/3
	}
	if f.refused == 0 || early {
		w.violated(14, "of a flood, %d jobs were accepted and %d refused", len(f.jobs), f.refused)
	}
	for _, sub := range w.clients.submissions {
		if sub.printer != w.plan.printer(0) && sub.job == 0 && w.now-sub.submittedAt > 8*time.Second {
			w.violated(14, "%s is refused because of another printer's flood", sub.key)
		}
	}
}

func (f *flood) cancel() {
	for _, sub := range f.jobs {
		f.w.retryUntil(func(m *member, done func(bool)) {
			cmd := &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: sub.job}}}
			m.propose(cmd, nil, func(_ node.Answer, err error) { done(!retryable(err)) })
		})
	}
}

func (f *flood) checkFreed() {
	for _, m := range f.w.members {
		if m.up && f.free(m) < floodDisk*3/4 {
			f.w.violated(14, "member %d keeps the documents of a canceled flood", m.id)
		}
	}
}
