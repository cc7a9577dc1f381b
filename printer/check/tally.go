package check

import (
	"fmt"
	"strings"

	"printq/internal/texts"
	"printq/printer/codec/dialect"
	"printq/printer/codec/escpos"
	"printq/printer/quirk"
	"printq/printer/uri"
)

// A receipt printer's counter is read before the step batch, and on a new connection after it, as it would be after a failover.
// The two readings are the only counts in such a record.

// epsonName matches the answer of an Epson to escpos.AskModel.
var epsonName = texts.LazyRegexp("EPSON\x00_[ -~]+")

// mayAskTally reports whether the printer is known not to print the query for its counter.
func (c *checker) mayAskTally() bool {
	switch {
	case c.dialect.AskTally == "" || c.link == nil:
		return false
	case c.dialect == dialect.Star, strings.EqualFold(uri.Get(c.printer.URI, "count"), "on"):
		return true
	}
	c.link.send(escpos.AskModel)
	return c.watch(silentTime, func() bool {
		return c.link != nil && quirk.Confirms(strings.ReplaceAll(epsonName().FindString(c.link.firstBytes()), "\x00_", " "), c.dialect.Name)
	})
}

// readTally records the counter, and reports whether the printer has answered.
func (c *checker) readTally() bool {
	if c.answersNow() {
		c.tally, c.polling = nil, false // an Epson must get nothing else until it has answered
		c.link.send(c.dialect.AskTally)
		answered := c.watch(silentTime, func() bool { return c.tally != nil })
		c.polling = true
		if answered {
			c.note(Event{Count: c.tally})
			return true
		}
	}
	c.tell("The printer has not reported its counter.")
	return false
}

func (j *judge) tally() (result, text string) {
	s := j.step(stepBatch)
	before, asked := s.first(hasCount)
	if j.dialect.AskTally == "" || !asked {
		return "", ""
	}
	moved := s.counted()
	if j.dialect == dialect.Star { // its counter has one byte
		moved = int64(uint8(moved))
	}
	const doubt = " A failover leaves the current {sheet} in doubt."
	switch seen := len(s.seen()); {
	case s.last(hasCount).Ms == before.Ms:
		return note, "The printer did not report its counter on a new connection." + doubt
	case seen != len(s.sent()) || moved != int64(seen):
		return note, fmt.Sprintf("On a new connection, the counter had moved by %d for %s.%s", moved, amount(seen, "{sheet}"), doubt)
	}
	return good, "The counter is exact on a new connection, so it can confirm a {sheet} after a failover."
}
