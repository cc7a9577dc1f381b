package stream

import (
	"bytes"
	"cmp"
	"regexp"
	"time"

	"printq/internal/wait"
	"printq/printer/document"
	"printq/printer/internal/motion"
	"printq/printer/internal/risk"
)

// At a port, a pause in a file of several labels can mean a full memory, an empty roll or a restart. To tell them apart, printq asks
// for the printer's state before each print command. A printer that is idle after an unexplained pause may have restarted.

// checkpoints holds the state of those queries during one unit.
type checkpoints struct {
	tracker    *document.LabelTracker // follows the unit up to the next checkpoint
	unanswered int                    // queries
	asking     bool                   // answers belong to a checkpoint
	passed     time.Time              // the last checkpoint, or the start of the unit
	written    int64                  // the connection's bytes at that time
	busy       bool                   // the printer was printing then
	partEnded  time.Time              // when writePart last returned
	idleAt     int64                  // the labels that had been sent when the printer was last idle
	labels     int64                  // the labels before the latest line
	// The last transfer that was not late: its duration, its size, and how many labels the printer may have had meanwhile.
	// They are zero before the first checkpoint.
	took          time.Duration
	size, pending int64
}

// largeLabelTime is the least time that a large label is assumed to take while nobody sees it print: one inch at five inches a second.
const largeLabelTime = 200 * time.Millisecond

var printLine = regexp.MustCompile(`(?i)^PRINT [^\r\n]*\r?\n$`)

// beforePrint consumes the next line, and reports whether it is a print command. Lines inside images and programs do not count.
func (c *checkpoints) beforePrint(line []byte) bool {
	before, labels, _ := c.tracker.Prints()
	c.labels = labels
	_, _ = c.tracker.Write(line) // it never fails
	after, _, certain := c.tracker.Prints()
	return certain && after > before && printLine.Match(line)
}

// late reports whether the transfer since the last checkpoint has taken much longer than its size explains.
func (c *checkpoints) late(written int64) bool {
	if c.size == 0 {
		return false
	}
	ratio := float64(written-c.written) / float64(c.size)
	expected := time.Duration(float64(c.took) * max(1, ratio))
	// A printer with little memory may finish its labels before it reads the next one.
	if readsAhead, pending := c.busy && ratio <= 2, c.labels-c.idleAt; !readsAhead && pending > c.pending {
		expected += time.Duration(pending) * labelTime
	}
	return time.Since(c.passed) >= max(restartTime, expected+expected/10+time.Second)
}

func (basics) writePart(s *sending, number int, data []byte) error {
	return s.writeBlocking(number, data)
}

func (p *stateWatcher) writePart(s *sending, number int, data []byte) error {
	if !s.atPort || !s.dropsLabels() || !s.w.Job.KeepsTorn || s.tracker == nil || s.at == nil {
		return s.writeBlocking(number, data)
	}
	if s.begun < number {
		p.checks = checkpoints{tracker: document.NewLabelTracker(s.w.Job.Format), passed: time.Now(), written: s.written}
	} else { // the printer did not cause the wait for this part
		p.checks.passed = p.checks.passed.Add(time.Since(p.checks.partEnded))
	}
	defer func() { p.checks.partEnded = time.Now() }()
	from, to := 0, 0
	for line := range bytes.Lines(data) {
		if p.checks.beforePrint(line) && s.severalPrints && to > 0 {
			if err := s.writeBlocking(number, data[from:to]); err != nil {
				return err
			}
			if err := p.checkpoint(s, number, line); err != nil {
				return err
			}
			from = to + len(line)
		}
		to += len(line)
	}
	return s.writeBlocking(number, data[from:])
}

// checkpoint writes a print command, unless the printer has restarted or the job is no longer wanted.
func (p *stateWatcher) checkpoint(s *sending, number int, command []byte) error {
	c, written := &p.checks, s.written
	large := written-c.written > lastChunkSize
	c.asking = true
	defer func() { c.asking = false }()
	if err := p.askInside(s, number, nil); err != nil {
		return err
	}
	if !c.late(written) {
		c.took, c.size, c.pending = time.Since(c.passed), written-c.written, c.labels-c.idleAt
	}
	if p.isEmpty() {
		c.idleAt = c.labels
	}
	c.passed, c.written, c.busy = time.Now(), written, p.status.Busy
	// The command goes right behind a second query. After a restart, it would print a blank label and make the printer look busy.
	if err := p.askInside(s, number, command); err != nil {
		return err
	}
	before := c.labels
	_, c.labels, _ = c.tracker.Prints()
	return p.awaitRoom(s, number, large && c.labels-before > 1)
}

// awaitRoom keeps asking while the printer is stopped. With forBatch, it also waits while the printer prints, because the next
// large label could fill its memory and block all queries until the batch ends.
func (p *stateWatcher) awaitRoom(s *sending, number int, forBatch bool) error {
	c, began := &p.checks, time.Now()
	for first := true; ; first = false {
		before := p.status
		if c.passed = time.Now(); s.stopping() || !before.Stopped() && (!forBatch || !first && !before.Busy) {
			return nil
		}
		if before.Busy && int64(time.Since(began)/labelTime) < c.labels-c.idleAt {
			motion.Note(s.ctx)
		}
		if err := cmp.Or(wait.Sleep(s.ctx, 2*idleInterval), p.askInside(s, number, nil)); err != nil {
			return err
		}
		silent := time.Since(c.passed) >= restartTime
		tooFast := int64(time.Since(began)/largeLabelTime) < c.labels-c.idleAt
		fellSilent := silent && (tooFast || !first && before.Busy)
		if silent && p.isEmpty() {
			s.risk = risk.Unwatched
		}
		if p.isEmpty() && (fellSilent || before.Stopped() && !before.Waiting) {
			p.lost, p.wiped = true, fellSilent
			return errVanished
		}
	}
}

func (p *stateWatcher) isEmpty() bool { return p.answered() && !p.status.Busy && !p.status.Stopped() }

// askInside writes a query and the next bytes of the unit, and waits for the answer. It returns errVanished after a restart.
func (p *stateWatcher) askInside(s *sending, number int, next []byte) error {
	p.checks.unanswered = 0
	if err := p.insertQuery(s); err != nil {
		return err
	}
	err, arrived := s.writeBlocking(number, next), time.Now()
	for ; err == nil && !p.answered() && !s.stopping(); err = cmp.Or(err, s.check()) {
		if s.unsent() && p.asked.Equal(p.silentSince) { // the first query is still on its way
			arrived = time.Now()
		}
		if p.pause(s.ctx); p.due() {
			err = p.insertQuery(s)
		}
	}
	for until := time.Now().Add(settleTime); err == nil && p.answered() && p.checks.unanswered > 0 && time.Now().Before(until); err = s.check() {
		p.pause(s.ctx) // a printer that was only full answers every query
	}
	if p.isEmpty() && time.Since(arrived) >= stallTime {
		s.risk = risk.Unwatched
	}
	ignoredFirst := p.checks.size == 0 && time.Since(arrived) >= stallTime-stateInterval
	switch {
	case err != nil:
		return err
	case p.isEmpty() && (ignoredFirst || p.d.labels.answersBusy && (p.checks.unanswered > 0 || p.checks.late(s.written))):
		p.lost, p.wiped = true, true
		return errVanished
	case s.stopping() && wait.Closed(s.w.Discard):
		at := s.at
		s.at = nil
		return at.stop(s, number, nil)
	}
	return nil
}

// insertQuery writes a query without counting it as a part of the unit.
func (p *stateWatcher) insertQuery(s *sending) error {
	at, written := s.at, s.written
	s.at = nil
	err := s.writeCommands(p.ask())
	p.checks.unanswered++
	s.at, s.inserted = at, s.inserted+s.written-written
	return err
}
