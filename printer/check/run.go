package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/language"
)

const (
	// maxTime is how long a check may hold the printer.
	maxTime = 45 * time.Minute
	// greetTime is how long the printer may take to answer the first queries.
	greetTime = 5 * time.Second
	// Once the person has seen the sheets, the printer's reports may take settleTime to agree; lateTime where the delay is measured.
	// quietTime follows, in which a counter can go too far.
	settleTime, lateTime, quietTime = 20 * time.Second, time.Minute, 2 * time.Second
	// packetTime is how long a packet and its delayed acknowledgment may take.
	packetTime = 300 * time.Millisecond
	// holdTime is how long a printer that cannot print has for a false report.
	holdTime = 15 * time.Second
	// bootTime is how long a printer may take to start.
	bootTime = 3 * time.Minute
)

// Run checks a printer. With an error it returns the record so far.
func Run(ctx context.Context, p Printer, person Person) (Record, error) {
	scheme, options, err := parseURI(p.URI)
	if err != nil {
		return Record{}, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, maxTime, fmt.Errorf("the check has taken more than %.0f minutes", maxTime.Minutes()))
	defer cancel()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	c := &checker{ctx: ctx, printer: p, person: person, began: time.Now(), line: line{ping: p.Ping}, receipts: map[int]bool{}}
	c.record = Record{Date: c.began.UTC().Format(time.DateOnly), Device: scheme, AtSite: p.Ping != nil || options.Has("site")}
	lineError := func() error { return nil }
	if p.Ping != nil {
		lineError = c.line.follow(ctx, abort)
	}
	c.run(spoken(options, p.Speaks))
	c.record.Version = c.lowestVersion()
	c.err = cmp.Or(lineError(), c.err) // it explains what the printer seemed to do
	if s := c.step(); c.err != nil && len(s.sent()) > 0 && s.answer(askSeen).Question == "" {
		person.Tell(c.words("A test {sheet} may still come out when the printer is ready again. Throw it away."))
	}
	if c.record.Finished = c.err == nil; c.record.Finished && p.Finished != nil {
		p.Finished(Judge(c.record).summary(c.allSteps))
	}
	return c.record, c.err
}

// lowestVersion returns the lowest version that fits the record, so that older programs can read it.
func (c *checker) lowestVersion() int {
	switch {
	case c.allSteps, c.needsLatestVersion():
		return Version
	case c.wantsSpeed():
		return speedVersion
	case c.record.AtSite:
		return siteVersion
	}
	return firstVersion
}

// needsLatestVersion reports whether this kind of printer was added together with the everyday jobs, so that no older script can exist for it.
func (c *checker) needsLatestVersion() bool {
	return c.dialect == overIPP || c.dialect == dialect.Star || c.dialect == dialect.QL
}

// run is the whole procedure. It leaves no connection open.
func (c *checker) run(speaks []string) {
	c.begin(stepFirst)
	if c.printer.IPP != nil {
		c.introduce(overIPP)
	} else {
		c.introduce(dialectFor(speaks))
	}
	if c.err == nil && c.first(speaks) {
		c.experiment()
		if c.wantsAllSteps() {
			c.everydayJobs()
		}
	}
	if c.drawing.Format != "" && len(c.record.step(stepFirst).seen()) > 0 && c.wantsAllSteps() {
		c.rendered() // last, because a printer that cannot read the page may not recover
	}
	if c.link != nil {
		if c.tellsState {
			c.link.send(c.dialect.Farewell)
		}
		c.link.close()
	}
	c.cutTornSheet()
	if c.driver != nil {
		c.driver.close(c.ctx)
	}
	if c.err == nil && c.wantsSpeed() {
		c.measureSpeed()
	}
}

// experiment runs the steps that apply to a printer whose queries are safe.
func (c *checker) experiment() {
	c.polling = true
	c.settle(len(c.step().seen()), lateTime)
	reports := c.count != nil || c.confirms && c.dialect.AskCount == "" // where the language has a counter, the driver needs it
	if reports {
		c.timed()
	}
	if reports && c.dialect.Roll {
		c.batch()
	}
	if c.count != nil {
		c.double()
	}
	if c.count != nil && c.dialect.Roll {
		c.feed()
	}
	paperOut, supply := "Take the paper out of every tray, and push the empty trays back in.", "toner"
	if c.dialect.Roll {
		paperOut, supply = "Open the printer, take out the {paper}, and close it again.", "{paper}"
	}
	c.fault(stepPaper, askPaperOut, paperOut, askPaperIn, "Put the {paper} back, and close the printer.")
	c.fault(stepCover, askOpen, "Open the cover, as if to change the "+supply+", and leave it open.", askClose, "Close the cover.")
	if c.dialect.Repeats && c.dialect != dialect.QL { // a QL gets one label at a time
		c.interrupt()
	}
	if c.record.Device == "socket" && !c.record.asksBySNMP() {
		c.connections()
	}
	if c.count != nil {
		c.power()
	}
}

// introduce makes sure of the language and of the person's consent. Nothing is sent before.
func (c *checker) introduce(known *dialect.Dialect) {
	c.tell("This check takes about five minutes and prints up to twenty numbered sheets. It changes no setting of the printer.\n" +
		"Stay where you can reach the printer, and let nobody else print on it. To end the check, type stop at any question.")
	c.dialect = known
	if known == nil {
		text := "What kind of printer is this? Its manual or its settings page names the language.\n"
		for _, d := range dialect.Table {
			text += fmt.Sprintf("  %-7s %s\n", d.Name, d.Printers)
		}
		c.dialect = dialect.Named(c.ask(Question{
			ID: askLanguage, Hint: strings.Join(dialect.Names(), ", ") + " or stop", Choices: dialect.Names(),
			Text: text + "If the choice is wrong, the printer may print a line of stray text, or nothing.",
		}).Answer)
	}
	if c.err == nil {
		c.record.Language, c.drawing = c.dialect.Name, drawingFor(c.dialect, c.printer.Drawing)
		c.record.StarPRNT = c.drawing.Format == language.StarPRNT
		text := c.restartAdvice() + "Turn the printer on, load {paper}, and take away anything that it has printed."
		if c.dialect != overIPP && c.dialect != dialect.QL {
			text += "\nThe check begins with some questions to the printer. A printer that does not know one may print it as a line of stray text."
		}
		c.ask(c.offerSpeed(Question{ID: askStart, Text: text, Hint: "press Enter", Choices: []string{done, AllSteps, OfferSteps}}))
	}
}

// first finds out which queries the printer answers, and whether it prints any. It reports whether there is more to find out.
func (c *checker) first(speaks []string) bool {
	c.greet()
	for try := 0; c.tellsState && c.state != ready && c.err == nil; try++ {
		if try == maxTries && (c.state == mediaEmpty || c.state == coverOpen) {
			c.fail(errors.New(c.words(fmt.Sprintf("the printer still %s, so nothing was printed", stateWords[c.state]))))
			return false
		} else if try == maxTries {
			break
		}
		text := fmt.Sprintf("The printer %s. Put that right; if nothing helps, turn it off and on. If the printer is fine, type skip.", stateWords[c.state])
		if c.ask(Question{ID: askAttend, Text: text, Hint: "press Enter, or type skip", Choices: []string{done, skip}}).Answer != done {
			break
		}
		c.hangUp()
		c.greet()
	}
	if c.link != nil {
		c.postScript = dialect.NeedsPostScript(speaks, c.link.firstBytes())
	}
	c.useRoll()
	c.print(dialect.Job{Sheets: c.numbers(1)})
	seen := c.askSeen()
	c.identify()
	stray := c.dialect != overIPP && c.yes(askStray, "Did anything else come out, such as a line of odd letters on the {sheet} or on an extra one?")
	if len(seen) == 0 || !c.tellsState {
		return false
	}
	if stray {
		c.begin(stepStray)
		c.tell("The next {sheet} shows which question the printer has printed.")
		if c.link != nil {
			c.link.send(c.queries())
		}
		c.print(dialect.Job{Sheets: c.numbers(1)})
		c.askSeen()
		stray = c.yes(askStray, "Did odd letters come out again, with this last {sheet}?")
	}
	return !stray && c.err == nil
}

// greet connects, sends each query once, and waits for the answers.
func (c *checker) greet() {
	for try := 1; c.err == nil; try++ {
		err := c.connect()
		if err == nil {
			break
		}
		err = fmt.Errorf("the printer cannot be reached: %w", err)
		if try == maxTries || c.ctx.Err() != nil {
			c.fail(errors.Join(context.Cause(c.ctx), err))
		}
		c.do(askTurnOn, fmt.Sprintf("Nothing was sent, because %v.\nSee that it is on and that its cables are in, and wait until it is ready.", err))
	}
	if c.err != nil {
		return
	}
	if d := c.dialect; c.link != nil {
		cut := c.cutTornJob()
		c.link.send(cut + d.Greeting + d.AskCount + d.AskState + d.AskWhy)
		c.watch(min(time.Duration(len(cut))*serialByteTime, bootTime), func() bool { return c.tellsState })
	}
	c.watch(greetTime, nil)
}

// identify records the model, and says so, because an owner may have renamed it.
func (c *checker) identify() {
	model, firmware := c.reported.Model, ""
	if c.driver != nil {
		model = c.driver.model()
	} else if c.link != nil && c.dialect.Identity != nil {
		model, firmware = c.dialect.Identity(c.link.firstBytes())
	}
	c.record.Model, c.record.Firmware = modelOf(model, c.printer.URI), firmwareOf(firmware)
	if c.record.Model != "" {
		c.tell(fmt.Sprintf("The record will name the model as %q.", c.record.Model))
	}
}

func (c *checker) askSeen() []int {
	return c.ask(Question{ID: askSeen, Hint: "numbers, or none", Text: "Wait until the printer has finished. Which numbers are on the {sheet}s that came out just now?\n" +
		"If a number came out twice, even in part, type it twice."}).Seen
}

// settle waits until the printer's reports agree with that many sheets.
func (c *checker) settle(sheets int, limit time.Duration) {
	agrees := func() bool {
		s := c.step()
		return c.state == ready && (c.count == nil || s.counted() >= int64(sheets)) && (!c.confirms || s.confirmed() >= min(sheets, len(s.sent())))
	}
	if !c.watch(quietTime, agrees) {
		c.tell(fmt.Sprintf("Waiting up to %.0f seconds for the printer's report.", limit.Seconds()))
		c.watch(limit-quietTime, agrees)
	}
	c.watch(quietTime, nil)
}

// compare asks what came out, and gives the printer time to say the same.
func (c *checker) compare() { c.settle(distinct(c.askSeen()), settleTime) }
