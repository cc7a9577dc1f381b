package stream

import (
	"time"

	"printq/printer/internal/motion"
)

// stallTime is how long nothing may happen before the caller is told.
const stallTime = 5 * time.Second

// noticeTime is how long a harmless delay may last before the caller is told its reason.
const noticeTime = 2 * time.Second

// A progress knows how far the printer is with a window, from what the printer reports and from the data that it takes.
type progress struct {
	s        *sending
	changed  time.Time // when anything last happened, our questions included
	advanced time.Time // when the document or its pages last advanced
	inFlight int       // bytes that were not acknowledged

	resetBegan time.Time // zero unless sendZeros is running

	jammed bool // since the window's first byte
	blanks blanks

	awake time.Time // the last call of poll
	hung  bool      // there was a long pause between two calls

	idleSince time.Time     // zero: the printer is not idle
	idleFor   time.Duration // at its last answer

	reason, detail string // reported last by reportWaiting
}

func (p *progress) begin(s *sending) {
	now := time.Now()
	p.s, p.changed, p.advanced = s, now, now
	p.blanks.units = map[int]bool{}
}

// start is called before the first byte.
func (p *progress) start() {
	p.changed, p.jammed = time.Now(), false
	p.awake, p.hung = time.Time{}, false
	p.s.d.hearing = hearing{last: p.changed}
	p.s.job.beginWindow()
}

// advance records that the document or its pages have advanced.
func (p *progress) advance() {
	now := time.Now()
	p.changed, p.advanced, p.idleSince, p.idleFor = now, now, time.Time{}, 0
	if p.s.begun > p.s.w.From {
		motion.Note(p.s.ctx)
	}
}

// inactive returns how long nothing has happened.
func (p *progress) inactive() time.Duration {
	if p.s.lastWrite.After(p.changed) {
		return time.Since(p.s.lastWrite)
	}
	return time.Since(p.changed)
}

func (p *progress) setInFlight(n int) {
	if n < p.inFlight && (p.s.partial || len(p.s.ends) > 0) { // bytes of a unit, not of a question
		motion.Note(p.s.ctx)
		if p.s.holding() { // a hold waits for a slow printer
			p.advanced = time.Now()
		}
	} else if n < p.inFlight && !p.resetBegan.IsZero() {
		motion.Prepare(p.s.ctx)
	}
	if n != p.inFlight {
		p.inFlight, p.changed = n, time.Now()
	}
}
