package check

import (
	"time"

	"printq/internal/wait"
	"printq/printer/codec/dialect"
)

// This file keeps a test sheet from sharing a slip with a job, when one of the two was interrupted.

// serialByteTime is how long a byte takes at 9600 baud.
const serialByteTime = time.Second / 960

// cutTornJob returns, once, the commands that cut off what a job has left on the roll.
func (c *checker) cutTornJob() string {
	commands := dialect.Receipts[c.drawing.Format]
	if commands == nil || !c.printer.Torn {
		return ""
	}
	c.printer.Torn = false
	c.tell("An earlier receipt was interrupted, and is cut off first. Ignore that slip when you answer the questions.")
	return string(make([]byte, dialect.Padding(c.printer.TornBytes))) + commands.AfterConnection + commands.CutOff
}

// restartAdvice asks the person to clear a torn sheet or label from a printer at a port. Nothing proves that they did, so the next job
// still resets the printer.
func (c *checker) restartAdvice() string {
	if !c.printer.Torn || c.record.Device != "file" || c.dialect == dialect.QL || dialect.Receipts[c.drawing.Format] != nil {
		return ""
	}
	return "An earlier job was interrupted, and a part of it may still be in the printer. Turn the printer off first, to erase that part.\n"
}

// cutTornSheet cuts off the last sheet if it may be incomplete. It connects again, because a power cut can end a connection unnoticed.
func (c *checker) cutTornSheet() {
	commands := dialect.Receipts[c.drawing.Format]
	if commands == nil {
		return
	}
	switch {
	case c.dialed.IsZero(): // nothing was sent
		c.leaveTorn(c.printer.Torn)
	case !c.printed.IsZero() && c.unconfirmed == 0 && c.drawing.Cut: // the confirmation follows the last sheet's cut
		c.leaveTorn(false)
	}
	mayBeTorn := c.unconfirmed > 0 && (c.confirms || c.err != nil || c.link == nil)
	if !mayBeTorn || c.ctx.Err() != nil {
		return
	}
	l, err := dial(c.ctx, c.printer, c.dialect)
	if err != nil {
		c.leaveTorn(true)
		c.person.Tell("If a part of a test receipt is still in the printer, feed it out and tear it off.")
		return
	}
	defer l.close()
	if c.record.Device == "socket" { // a broken connection may have left an image open
		l.send(string(make([]byte, dialect.BlindPadding)))
	}
	l.send(commands.CutOff)
	_ = wait.Sleep(c.ctx, quietTime) // some printers drop the data of a client that closes at once
}

func (c *checker) leaveTorn(torn bool) {
	if c.printer.LeavesTorn != nil {
		c.printer.LeavesTorn(torn)
	}
}
