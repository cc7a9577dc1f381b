package check

import (
	"fmt"
	"slices"
	"time"

	"printq/printer/codec/dialect"
)

// runOutJobs is how many jobs are sent while the paper runs out.
const runOutJobs = 3

// offerTime is how long the person has to accept the everyday jobs.
const offerTime = time.Minute

// wantsAllSteps reports whether to print the everyday jobs, and offers them once if that was requested.
// No answer to an earlier question accepts the offer, and silence declines it. So a script that does not know the offer still gets its result.
func (c *checker) wantsAllSteps() bool {
	if c.allSteps || !c.offersSteps {
		return c.allSteps
	}
	c.offersSteps = false
	defer func(finished Step) { *c.step() = finished }(*c.step()) // what the printer reports meanwhile belongs to no step
	q := Question{
		ID: askMore, Hint: "all or skip", Choices: []string{AllSteps, skip},
		Text: "The remaining steps try everyday jobs, such as a rendered page. To continue with them, type all within one minute.",
	}
	for range maxTries {
		line, answered := c.listen(q, offerTime)
		if line == "stop" {
			c.fail(errStopped)
		}
		if c.allSteps = line == AllSteps; c.allSteps {
			return true
		}
		if !answered || slices.Contains([]string{skip, "s", no, "n"}, line) {
			break
		}
	}
	c.tell("The everyday jobs are left out.")
	return false
}

// everydayJobs tries the kinds of jobs that firmware is known to treat differently.
func (c *checker) everydayJobs() {
	if c.makesCopies() {
		c.copies()
	}
	pulse := c.dialect.Drawer && c.drawer()
	c.runOut(pulse)
}

// makesCopies reports whether jobs can ask the printer for copies, and stepDouble has not already tried that.
func (c *checker) makesCopies() bool {
	if c.driver != nil {
		return c.driver.makesCopies()
	}
	return c.dialect.Copies && (c.count == nil || !c.dialect.Roll)
}

func (c *checker) copies() {
	c.begin(stepCopies)
	if c.offer(askCopies, "The next job asks the printer for two copies of one {sheet}.") {
		c.print(dialect.Job{Sheets: slices.Repeat(c.numbers(1), 2), Copies: true})
		c.compare()
	}
}

// drawer reports whether the person allows pulses.
func (c *checker) drawer() bool {
	c.begin(stepDrawer)
	if !c.offer(askDrawer, "From now on, {sheet}s end with a drawer pulse, like those of a cash register. If a cash drawer is connected, it will open.") {
		return false
	}
	c.print(dialect.Job{Sheets: c.numbers(1), Pulse: true})
	c.compare()
	return true
}

func (c *checker) runOut(pulse bool) {
	c.begin(stepRunOut)
	how := "Leave only one {sheet} in the printer, and empty any other trays."
	switch {
	case c.dialect.Drawer:
		how = "Replace the roll with a strip of paper that is about 20 cm (8 in) long, and close the printer."
	case c.dialect == dialect.QL:
		how = "Cut a short strip off the roll, so that only one or two labels can print. Load the strip, leave the roll in its holder, and close the printer."
	case c.dialect.Roll:
		how = "Replace the roll with a short strip, so that only one or two {sheet}s can print, and close the printer."
	}
	if !c.offer(askRunOut, "Next, the printer runs out of {paper} during three jobs.\n"+how) {
		return
	}
	c.tell("The jobs are now sent. Leave the printer as it is for 20 seconds.")
	c.watch(quietTime, nil)
	job := dialect.Job{Sheets: c.numbers(runOutJobs), Separate: true, Pulse: pulse}
	if job.Sheets = c.printWhileAble(job); len(job.Sheets) == 0 {
		c.watch(holdTime, nil)
	}
	c.ask(Question{ID: askSoFar, Hint: "numbers, or none", Text: "Wait until the printer has stopped. Which numbers are on the {sheet}s that came out completely?"})
	c.do(askPaperIn, "Put the {paper} back, and close the printer."+c.resume())
	c.printWhileAble(job)
	if c.driver != nil { // it may not have sent all jobs yet
		c.tell("Waiting for the remaining jobs.")
		c.watch(lateTime, func() bool { return c.state == ready })
	}
	seen := c.ask(Question{ID: askSeen, Hint: "numbers, or none", Text: "Wait until the printer has finished. Which numbers are on all {sheet}s of these three jobs, including the earlier ones?\n" +
		"If a number came out twice, type it twice. A {sheet} that was printed in two parts counts once."}).Seen
	if c.dialect == overIPP { // only IPP printers can reorder jobs
		c.yes(askInOrder, "Did they come out in the order of their numbers?")
	}
	c.settle(distinct(seen), settleTime)
}

// printWhileAble sends separate jobs the way the driver does, and returns the sheets that had to wait. Printers with a counter get several
// jobs at once. Others get the next job only when they have finished the last one.
func (c *checker) printWhileAble(j dialect.Job) (left []int) {
	if len(j.Sheets) > 0 && (c.driver != nil || c.dialect.AskCount != "") {
		c.print(j)
		return nil
	}
	for left = j.Sheets; len(left) > 0; left = left[1:] {
		answers := c.answers
		c.watch(holdTime, func() bool {
			return c.answers > answers+1 && c.state == ready && (!c.confirms || c.step().confirmed() == len(c.step().sent()))
		})
		if c.state != ready {
			break
		}
		j.Sheets = left[:1]
		c.print(j)
		if !c.confirms { // the printer may say that it is ready before it has begun
			c.watch(silentTime, nil)
		}
	}
	return left
}

func (c *checker) rendered() {
	c.begin(stepRendered)
	if !c.offer(askRendered, "The last {sheet} is rendered by printq, like a PDF or an image.") {
		return
	}
	job := dialect.Job{Sheets: c.numbers(1)}
	if err := c.render(&job); err != nil {
		c.tell(fmt.Sprintf("This step is left out: %v.", err))
		c.step().Skipped = true
		return
	}
	c.print(job)
	intact := c.yes(askIntact, fmt.Sprintf("Wait until the printer has finished. Does one {sheet} show the number %d, not mirrored, in a frame with all four sides?", c.sheets))
	// A late report would count for the speed, and an IPP job that is still open would be canceled.
	if intact && c.polling && (c.wantsSpeed() || c.driver != nil) {
		c.settle(1, settleTime)
	}
}

// render adds a rendered document for each sheet of a job.
func (c *checker) render(j *dialect.Job) error {
	j.Format, j.Rendered = c.drawing.Format, map[int]string{}
	for _, n := range j.Sheets {
		page, err := renderedSheet(c.drawing, n, j.Separate)
		if err != nil {
			return err
		}
		j.Rendered[n] = page
	}
	return nil
}
