package stream

import (
	"bytes"
	"regexp"
	"time"

	"printq/internal/wait"
	"printq/printer/document"
)

// At a port, a pause in a file of several labels can mean a full memory, an empty roll or a restart. To tell them apart, printq asks
// for the printer's state before each print command. A printer that is idle after an unexplained pause may have restarted.

// checkpoints holds the state of those queries during one unit.
type checkpoints struct {
	tracker   *document.LabelTracker // follows the unit up to the next checkpoint
	asking    bool                   // answers belong to a checkpoint
	passed    time.Time              // the last checkpoint, or the start of the unit
	written   int64                  // the connection's bytes at that time
	busy      bool                   // the printer was printing then
	partEnded time.Time              // when writePart last returned
	idleAt    int64                  // the labels that had been sent when the printer was last idle
	labels    int64                  // the labels before the latest line
	// The last transfer that was not late: its duration, its size, and how many labels the printer may have had meanwhile.
	// They are zero before the first checkpoint.
	took          time.Duration
	size, pending int64
}

var printLine = regexp.MustCompile(`(?i)^PRINT [^\r\n]*\r?\n$`)

// beforePrint takes the next line of the unit, and reports whether it is a print command, and not binary data or part of a program.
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
			if err := p.checkpoint(s); err != nil {
				return err
			}
			if from = to; s.stopping() && wait.Closed(s.w.Discard) {
				at := s.at
				s.at = nil
				return at.stop(s, number, nil)
			}
		}
		to += len(line)
	}
	return s.writeBlocking(number, data[from:])
}

// checkpoint waits until the printer says that it is running, or the job is stopped. It returns errVanished after a restart.
func (p *stateWatcher) checkpoint(s *sending) error {
	c, at, written := &p.checks, s.at, s.written
	c.asking, s.at = true, nil // the queries are not part of the document
	defer func() { c.asking, s.at, s.inserted = false, at, s.inserted+s.written-written }()
	stopped, heldLabels, arrived := false, false, time.Now()
	for first := true; !s.stopping(); first = false {
		if first || p.due() || p.answered() && time.Since(p.asked) >= 2*idleInterval {
			if err := s.writeCommands(p.ask()); err != nil {
				return err
			}
		}
		if err := s.check(); err != nil {
			return err
		}
		switch status := p.status; {
		case p.answered() && !status.Stopped():
			return p.passCheckpoint(written, stopped, heldLabels, time.Since(arrived) >= stallTime-stateInterval)
		case p.answered():
			whilePrinting := status.Fault.Reason != "" && status.Fault.Reason != "cover-open" && c.size > 0
			heldLabels = heldLabels || whilePrinting || c.busy && !status.Waiting
			stopped, c.passed, arrived = true, time.Now(), time.Now()
		case s.unsent() && p.asked.Equal(p.silentSince): // the first query is still on its way
			arrived = time.Now()
		}
		p.pause(s.ctx)
	}
	return nil
}

// passCheckpoint judges the answer of a running printer. heldLabels means that it had stopped with labels, which should be printing now.
// silent means that it has ignored a query.
func (p *stateWatcher) passCheckpoint(written int64, stopped, heldLabels, silent bool) error {
	c := &p.checks
	late, first := c.late(written), c.size == 0
	if !p.status.Busy && (p.d.labels.answersBusy && (heldLabels || late) || first && silent) {
		p.lost, p.wiped = true, late || silent
		return errVanished
	}
	if !stopped && !late {
		c.took, c.size, c.pending = time.Since(c.passed), written-c.written, c.labels-c.idleAt
	}
	if !p.status.Busy {
		c.idleAt = c.labels
	}
	c.passed, c.written, c.busy = time.Now(), written, p.status.Busy
	return nil
}
