package receipt

import (
	"cmp"
	"context"
	"errors"
	"math"
	"time"

	"printq/internal/wait"
	"printq/printer/codec/dialect"
	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
	"printq/printer/device"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/transport"
	"printq/queue"
)

// A confirmation comes only on the connection that has carried the receipt. After a failover, a counter can take its place (rule R39).
// An Epson counts its cuts, and a Star counts the queries that wait for the paper.
//
// The counter is read in the exchange before each job, and compared with what the last job should have left. The manuals are the only
// source for these counters, so a counter is used only while those comparisons succeed (queue.ReceiptsAddUp).
//
// These units have no count:
//
//   - at an Epson, a unit with an unknown command, a macro, a test page, a setup command, a postponed cut or a cut without content;
//   - at an Epson, a unit with more than blank feeds after its last cut, the job's later units, and the job after a torn receipt;
//   - any unit at an Epson on a serial or parallel port;
//   - at a Star, a document with ESC GS ETX 2 or 3, with more than three ESC GS ETX 1, or with both ESC GS ETX 1 and an unknown
//     command, and the job after it;
//   - a document of more than 1 MiB that is sent unchanged, and units that share a window.
//
// A counter that was once too high or late gets queue.CountDistrusted, and is not read again. Later comparisons would prove nothing:
// another host prints only now and then, and in a busy queue a late counter is always behind by the same number.

// A tally is what the driver knows about the counter from one connection to the next.
type tally struct {
	count   uint64    // what the counter should show once everything that was sent has printed
	known   bool      // count is valid
	ended   time.Time // when the last window ended; zero if there was none since the last reading
	printed bool      // a confirmed receipt has raised count since the last reading
	silent  bool      // an Epson has ignored GS g 2 under this claim
	stopped bool      // the printer has stopped since it was last ready for a job
}

// add raises the expected count. A Star's counter has one byte.
func (t *tally) add(d *Driver, n int) {
	t.count += uint64(n)
	if d.Dialect == dialect.Star {
		t.count &= math.MaxUint8
	}
}

// hasCounter reports whether the counter may be read. It is of no use at a port that can hide a restart of an Epson.
func (p *receiptPrinter) hasCounter() bool {
	if !p.confirms() || p.d.Has(queue.CountDistrusted) {
		return false
	}
	return p.d.Dialect == dialect.Star || p.d.CountCuts && !p.d.tally.silent && !p.needsNotice()
}

// distrust stops using the counter until the printer is adopted.
func (d *Driver) distrust() { d.Traits = d.Traits&^queue.ReceiptsAddUp | queue.CountDistrusted }

// restartExplains reports whether a wrong reading before a job may be the result of a restart. A restart sets a Star's counter to
// zero, and askNewID raises it to 1. An Epson may lose its last counts, but only if it has had the time to restart.
func (d *Driver) restartExplains(reading uint64) bool {
	if d.Dialect == dialect.Star {
		return reading == 1
	}
	return reading < d.tally.count && time.Since(d.tally.ended) >= device.BootTime
}

// cutsQuery returns GS g 2 if that is to be asked. It must be the end of an exchange: Epson forbids further data before the answer.
func (p *receiptPrinter) cutsQuery() string {
	p.hasCuts = false
	if !p.hasCounter() {
		return ""
	}
	return p.commands.AskCuts
}

func (p *receiptPrinter) noteCounter(a escpos.Answer) {
	if cuts, ok := a.Cuts(); ok {
		p.reading, p.hasCuts = cuts, true
	} else if p.d.Dialect == dialect.Star && (a.Kind == escpos.Processed || a.Kind == escpos.InOrder) {
		p.reading = uint64(a.Byte)
	}
}

// testCount compares the reading from askNewID with the expected count, and grants or withdraws the trust in the counter.
func (p *receiptPrinter) testCount(ctx context.Context) error {
	d, t := p.d, &p.d.tally
	if !p.hasCounter() {
		return nil
	}
	if d.Dialect == dialect.Star {
		t.add(d, 1) // askNewID itself is counted
	} else if err := p.Exchange(ctx, nil, func() bool { return p.hasCuts }); errors.Is(err, transport.ErrNoAnswer) {
		*t = tally{silent: true}
		d.Traits &^= queue.ReceiptsAddUp
		return nil
	} else if err != nil {
		return err
	}
	switch disturbed := d.Disturbed.Swap(false); {
	case !t.known, disturbed && p.reading != t.count:
	case p.reading != t.count && d.restartExplains(p.reading):
		d.Traits &^= queue.ReceiptsAddUp
	case p.reading != t.count:
		d.distrust()
	case t.printed:
		d.Traits |= queue.ReceiptsAddUp
	}
	*t = tally{count: p.reading, known: true}
	return nil
}

// offerCount adds the count to the terms of a job, if the counter is trusted.
func (p *receiptPrinter) offerCount(j device.Job, t *send.Terms) {
	if p.d.Dialect != dialect.Star && (j.Torn || p.d.CutOff) { // the cut after a torn receipt may or may not be in the reading
		p.d.tally.known = false
	}
	t.Counter = p.nextCount()
	t.CountsReceipts = t.Counter != 0
}

func (p *receiptPrinter) trustsCount() bool {
	return p.hasCounter() && p.d.tally.known && p.d.Has(queue.ReceiptsAddUp)
}

// raises returns how many queries with raiseID go before the next unit. They keep a Star's counter away from zero, which is also its
// value after a restart. A trusted counter must not reach zero during the unit either, so one that is near its end is raised past zero.
func (p *receiptPrinter) raises() int {
	switch {
	case p.atZero:
		return 1
	case p.d.Dialect == dialect.Star && p.trustsCount() && p.d.tally.count+star.MaxRise > math.MaxUint8:
		return math.MaxUint8 - int(p.d.tally.count) + 2
	}
	return 0
}

// nextCount returns the count at which the next unit begins, or 0 if the counter cannot be used.
func (p *receiptPrinter) nextCount() uint64 {
	if !p.trustsCount() {
		return 0
	}
	next := p.d.tally
	next.add(p.d, p.raises())
	return next.count
}

// countUnit adds the unit that was just written to the expected count.
func (p *receiptPrinter) countUnit(s *send.Window) {
	rise := 0
	if r := s.Ending().Receipt; r != nil {
		rise = r.Rise()
	}
	p.d.tally.add(p.d, rise)
	p.d.tally.known = p.d.tally.known && rise > 0
}

func (p *receiptPrinter) End(s *send.Window, err error) send.Ending {
	t := &p.d.tally
	t.known = t.known && err == nil
	t.printed = t.printed || s.Out() > s.From
	t.ended = time.Now()
	return send.Ending{Counter: p.nextCount()}
}

// recount puts the counter into the answer to a claim that has found a receipt in flight. It leaves the counter out after anything
// unusual, and the receipt is then in doubt.
func (p *receiptPrinter) recount(ctx context.Context, o device.Opening, state *device.State) error {
	state.MayHaveRestarted = time.Since(o.Since) >= device.BootTime
	if state.MayHaveRestarted || p.d.tally.stopped || !p.hasCounter() || !p.d.Has(queue.ReceiptsAddUp) {
		return nil
	}
	before, due := o.Batch.Counter, o.Batch.Counter+uint64(o.Batch.Labels)
	late, err := p.awaitCount(ctx, before, due)
	if err == nil {
		err = p.Exchange(ctx, p.Ask(), p.Answered)
	}
	if errors.Is(err, transport.ErrNoAnswer) { // the printer may be waiting for the rest of an image
		return p.Trouble()
	} else if err != nil {
		return p.Explain(err)
	}
	unraised := p.d.Dialect == dialect.Star && p.reading+star.MaxRise > math.MaxUint8 // the queries of raises may not have arrived
	switch {
	case p.d.tally.stopped:
		return p.Trouble()
	case late, p.reading > due && !unraised:
		p.d.distrust()
	case p.reading != before && p.reading != due:
		p.d.Traits &^= queue.ReceiptsAddUp
	}
	state.Counts, state.Counter = p.d.Has(queue.ReceiptsAddUp), p.reading
	return p.Trouble()
}

// awaitCount waits for the paper, and then reads the counter. A count from before up to due is read again for as long as the option
// probe says. If it changes, the counter is late: the new count may be that of an earlier receipt.
func (p *receiptPrinter) awaitCount(ctx context.Context, before, due uint64) (late bool, err error) {
	// A Star answers in order only after the old connection's query, which waits for the paper. A new query of that kind would count.
	p.inOrder = false
	err = p.awaitAnswer(ctx, string(p.firstQuery()), func() bool { return p.inOrder })
	if err == nil && p.d.Dialect != dialect.Star {
		p.id = p.commands.NewID()
		err = p.awaitAnswer(ctx, p.commands.Flush+p.commands.AskProcessed(p.id), func() bool { return p.id == "" })
	}
	if err == nil {
		err = p.readCount(ctx)
	}
	first, began := p.reading, time.Now()
	short := before <= first && first < due
	for err == nil && short && p.reading == first && time.Since(began) <= p.d.Probe {
		if err = wait.Sleep(ctx, send.SettleInterval); err == nil {
			err = p.readCount(ctx)
		}
	}
	return p.reading > first, err
}

// readCount reads the counter with a query that does not raise it.
func (p *receiptPrinter) readCount(ctx context.Context) error {
	p.inOrder = false
	query := cmp.Or(p.cutsQuery(), p.commands.AskInOrder)
	return p.Exchange(ctx, []byte(query), func() bool { return p.hasCuts || p.inOrder && p.d.Dialect == dialect.Star })
}

// awaitAnswer sends a query that the printer answers behind the old receipt. While it waits, it asks whether the printer has stopped.
func (p *receiptPrinter) awaitAnswer(ctx context.Context, query string, answered func() bool) error {
	began := time.Now()
	err := p.Exchange(ctx, []byte(query), answered)
	for errors.Is(err, transport.ErrNoAnswer) && time.Since(began) < p.d.AnswerTimeout() && !p.d.tally.stopped {
		err = p.Exchange(ctx, p.Ask(), answered)
	}
	return err
}
