package sim

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"printq/node"
	"printq/queue/queuepb"
)

// A flood checks rule R33. Held jobs for the first printer come far faster than the disks are measured, and are then canceled. The plan's
// own jobs are for other printers. With an odd seed, the first leader has more room than the others.
type flood struct {
	w             *World
	roomy         *member
	jobs          []*submission
	sent, refused int
}

const (
	floodDisk  = 4 << 20
	floodLimit = 2 << 20
	floodLasts = 15 * time.Second
)

func (w *World) startFlood() {
	if w.plan.floodAt == 0 {
		return
	}
	f := &flood{w: w}
	w.after(w.plan.floodAt-2*time.Second, func() {
		if w.plan.Seed%2 == 1 {
			f.roomy = w.leader()
		}
		f.measure()
	})
	for range 4 {
		w.after(w.plan.floodAt, f.send)
	}
	w.after(w.plan.floodAt+floodLasts, f.checkOthers)
	w.after(w.plan.floodAt+floodLasts+2*time.Second, f.cancel)
	w.after(w.plan.Length-time.Second, f.checkFreed)
}

func (f *flood) free(m *member) int {
	free := floodDisk
	if m == f.roomy {
		free *= 4
	}
	for _, b := range m.disk.Files() {
		free -= len(b)
	}
	return free
}

func (f *flood) measure() {
	f.w.after(time.Second, f.measure)
	for _, m := range f.w.members {
		if !m.up {
			continue
		}
		free, applied := f.free(m), m.applied
		if free < floodLimit/2 {
			f.w.violated(14, "a flood fills the disk of member %d", m.id)
		}
		m.inLoop(0, func() error { m.core.SetDisk(uint64(free), floodLimit, applied); return nil })
	}
}

func (f *flood) send() {
	w, c := f.w, &f.w.clients
	if w.now > w.plan.floodAt+floodLasts {
		return
	}
	f.sent++
	sub := c.newSubmission(fmt.Sprint("flood-", f.sent), Step{B: 8, C: 3})
	sub.doc = append(sub.doc, bytes.Repeat([]byte("x"), 40<<10)...)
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
				done(false)
			default:
				done(false)
			}
		})
	})
}

func (f *flood) checkOthers() {
	w := f.w
	if f.refused == 0 || len(f.jobs)*40<<10 < (floodDisk-floodLimit)*3/4 {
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
