package check

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"printq/printer/codec/dialect"
)

// power cuts the power right after a sheet, which is when a counter has most to forget.
func (c *checker) power() {
	c.begin(stepPower)
	if !c.offer(askStart, "The next step prints a {sheet}, and then asks you to pull the printer's plug.") {
		return
	}
	n := 1
	if *c.count%10 == 9 { // some printers save their counter at multiples of ten
		n = 2
	}
	c.print(dialect.Job{Sheets: c.numbers(n)})
	c.compare()
	if c.dialect.CreateBootID != nil && c.link != nil && c.err == nil {
		c.link.send(c.dialect.CreateBootID(rand.Text()))
	}
	c.noteRestartSigns()
	if !c.unplug() {
		return
	}
	c.do(askPlugIn, "Put the plug back in, and turn the printer on.")
	c.tell("Waiting for the printer to start. That can take three minutes.")
	for try := 1; !c.reconnect(bootTime); try++ {
		if c.err != nil || try == 2 {
			c.fail(errors.New("the printer has not come back after the power cut: see that it is on and connected, and that it still has the same address"))
			return
		}
		c.do(askTurnOn, "The printer does not answer yet. See that it is on and that its cables are in.")
	}
	c.watch(settleTime, func() bool { return c.state == ready })
	c.watch(quietTime, nil)
	c.noteRestartSigns()
}

// unplug reports whether the person has cut the power.
func (c *checker) unplug() bool {
	text := "Pull the printer's power plug; do not use its switch. If it has a battery, take that out. Wait until its lights are off."
	for range maxTries {
		if !c.offer(askUnplug, text) {
			return false
		}
		if !c.answersNow() && !c.reconnect(silentTime) {
			return true
		}
		text = "The printer still answers, so it has power. Pull the plug of the printer that has printed the {sheet}s, and leave it out."
	}
	if c.err == nil {
		c.tell("The printer has kept answering, so this step is left out.")
		c.step().Skipped = true
	}
	return false
}

// reconnect waits for an answer on a new connection. One that was open during a power cut may never end by itself.
func (c *checker) reconnect(limit time.Duration) bool {
	for deadline := time.Now().Add(limit); c.err == nil && time.Now().Before(deadline); {
		c.hangUp()
		if c.watch(min(limit, 2*greetTime), func() bool { return isAnswer(c.state) }) {
			return true
		}
	}
	return false
}

// noteRestartSigns records what the driver would ask to notice a restart.
func (c *checker) noteRestartSigns() {
	switch {
	case c.dialect.AskUptime != "":
		if exists := c.get(c.dialect.AskBootID).BootID; exists != nil {
			c.note(Event{BootID: exists})
		}
		if uptime := c.get(c.dialect.AskUptime).Uptime; uptime != nil {
			c.note(Event{Uptime: uptime})
		}
	case c.printer.Uptime != nil && c.err == nil:
		ctx, cancel := context.WithTimeout(c.ctx, greetTime)
		defer cancel()
		if uptime := c.printer.Uptime(ctx); uptime > 0 {
			c.note(Event{Uptime: new(int64(uptime / time.Second))})
		}
	}
}

// get returns the answer to a query for a variable.
func (c *checker) get(query string) dialect.Report {
	c.variable = dialect.Report{}
	if c.err == nil && c.link != nil && c.link.send(query) {
		c.watch(silentTime, func() bool { return c.variable != dialect.Report{} })
	}
	return c.variable
}
