package check

import (
	"fmt"
	"slices"
	"time"

	"printq/printer/codec/dialect"
)

func (c *checker) timed() {
	c.begin(stepTimed)
	if !c.offer(askTimed, "The next {sheet} is timed. Press Enter to print it. Then watch it, and press Enter again as soon as it is all the way out.") {
		return
	}
	c.line.longest.Store(0)
	c.print(dialect.Job{Sheets: c.numbers(1)})
	c.do(askOut, "Press Enter as soon as the {sheet} is out.")
	c.settle(len(c.askSeen()), lateTime)
	if ms := c.line.longest.Load(); ms > 0 {
		c.note(Event{RoundTripMs: ms})
	}
}

func (c *checker) batch() {
	c.begin(stepBatch)
	c.tell("Now two {sheet}s are printed.")
	tallies := c.mayAskTally() && c.readTally()
	c.print(dialect.Job{Sheets: c.numbers(2), Variables: c.count != nil})
	c.compare()
	if tallies {
		c.hangUp()
		c.readTally()
	}
}

func (c *checker) double() {
	c.begin(stepDouble)
	if c.dialect.Roll {
		c.tell("Now one {sheet} is printed twice.")
		c.print(dialect.Job{Sheets: slices.Repeat(c.numbers(1), 2), Copies: true})
		c.settle(len(c.askSeen()), settleTime)
		return
	}
	c.tell("Now two pages are printed, on both sides of one {sheet} if the printer can do that. Look at the back, too.")
	c.print(dialect.Job{Sheets: c.numbers(2), Double: true})
	seen := c.askSeen()
	c.yes(askBothSides, "Are the two numbers on the front and the back of one {sheet}?")
	c.settle(len(seen), settleTime)
}

func (c *checker) feed() {
	c.begin(stepFeed)
	if c.offer(askFeed, "Press the printer's Feed button once, so that a blank {sheet} comes out.") {
		c.tell("Please wait a moment.")
		c.watch(holdTime, func() bool { return c.step().counted() != 0 })
	}
}

// fault sends a sheet to a printer that the person has stopped.
func (c *checker) fault(step, cause, causeText, cure, cureText string) {
	c.begin(step)
	if !c.offer(cause, causeText) {
		return
	}
	c.tell("A {sheet} is now sent that the printer cannot print. Leave the printer as it is for 20 seconds.")
	c.watch(silentTime+quietTime, nil)
	c.print(dialect.Job{Sheets: c.numbers(1)})
	c.watch(holdTime, nil)
	c.yes(askCameOut, fmt.Sprintf("Has {sheet} %d come out all the same?", c.sheets))
	c.do(cure, cureText+c.resume())
	c.compare()
}

// resume returns the sentence that says how to get a stopped printer going.
func (c *checker) resume() string {
	if c.dialect == dialect.QL {
		return " If its light still blinks, turn it off and on. It is normal for this printer to discard the label that was waiting."
	}
	return " If the printer does not go on by itself, press its Pause, Feed or OK button."
}

func (c *checker) interrupt() {
	c.begin(stepInterrupt)
	if !c.offer(askInterrupt, "Five seconds after you press Enter, three {sheet}s are printed. Open the cover while one of them is coming out.\n"+
		"Do not touch the print head: it is hot.") {
		return
	}
	c.watch(5*time.Second, nil)
	c.print(dialect.Job{Sheets: c.numbers(3)})
	c.do(askClose, "Open the cover now. Count to five, and close it."+c.resume())
	c.compare()
}

// connections asks for the state on a second connection, and then sees whether the first one still answers.
func (c *checker) connections() {
	c.begin(stepConnections)
	c.tell("Now a second connection is tried. Nothing is printed.")
	if !c.answersNow() {
		return
	}
	c.polling = false // no third connection
	first := c.link
	second, result := c.trySecond(greetTime)
	if result == secondServed && (c.link != first || !c.answersNow()) {
		result = secondReplaces
	}
	if second != nil {
		second.close()
	}
	c.note(Event{Second: result})
	if result == secondWaits || result == secondRefused {
		c.succeed()
	}
	c.polling = true
}

// succeed finds out whether the printer gives up the open connection for a successor, as it must after a power cut of the leader.
func (c *checker) succeed() {
	if c.printer.Supplant == nil {
		return
	}
	c.watch(packetTime, nil) // a packet that the printer still has to repeat would end the connection, too
	if c.link == nil || c.err != nil {
		return
	}
	restore := c.printer.Supplant(c.link.conn)
	if restore == nil {
		c.tell("Not checked: whether the printer accepts the next leader at once after a power cut. That test needs a member with a shared address.")
		return
	}
	c.watch(packetTime, nil)
	successor, result := c.trySecond(quietTime)
	if successor != nil {
		successor.close()
	}
	restore()
	c.note(Event{Released: new(result == secondServed)})
	c.hangUp()
	c.watch(packetTime, nil)
	c.polling = true
	c.answersNow()
}

// trySecond asks for the printer's state on another connection. The caller closes that connection, unless it is nil.
func (c *checker) trySecond(limit time.Duration) (second *link, result string) {
	second, err := dial(c.ctx, c.printer, c.dialect)
	if err != nil {
		return nil, secondRefused
	}
	second.send(c.dialect.AskState)
	result = secondWaits
	c.watch(limit, func() bool {
		select {
		case r, ok := <-second.reports:
			if !ok {
				result = secondRefused
			} else if r.State != nil {
				result = secondServed
			}
		default:
		}
		return result != secondWaits
	})
	return second, result
}

// answersNow reports whether the printer answers a new query on the connection that is open.
func (c *checker) answersNow() bool {
	c.watch(silentTime, func() bool { return c.link != nil && !c.awaited })
	if c.link == nil || c.err != nil {
		return false
	}
	before := c.answers
	c.link.send(c.queries())
	return c.watch(silentTime, func() bool { return c.answers > before })
}
