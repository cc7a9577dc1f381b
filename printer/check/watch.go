package check

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/codec/ql"
	"printq/printer/device"
)

const (
	// The printer is asked every pollInterval. A ZPL printer that has just said that it is idle is asked again after tick, as the driver does.
	tick, pollInterval = 25 * time.Millisecond, 250 * time.Millisecond
	// A printer that has not answered for silentTime is silent, and is asked again.
	silentTime = 3 * time.Second
	// redialInterval is the pause between attempts to connect.
	redialInterval = time.Second
	// maxReports is how many changes of the printer's reports a step holds.
	maxReports = 150
)

// A checker is one run of the check. After the first error its methods do nothing, so that the procedure reads like a script.
type checker struct {
	ctx     context.Context
	err     error
	printer Printer
	person  Person
	dialect *dialect.Dialect
	// allSteps says that the person has asked for the everyday jobs, and offersSteps that they are still to be offered.
	allSteps, offersSteps bool
	// postScript says that a PJL printer gets its sheets in PostScript.
	postScript bool
	drawing    device.Drawing
	began      time.Time
	record     Record
	line       line

	link   *link   // nil: not connected
	driver *driver // replaces link for an IPP printer
	// polling is set once it is known that the queries which the printer answers do not print.
	polling         bool
	dialed, polled  time.Time
	printed         time.Time // when the last job was sent
	awaited         bool      // the last poll has no answer yet
	unconfirmed     int       // the last sheet that was sent, until the printer confirms it
	idleAnswers     int       // in a row, since the last job
	sheets, reports int       // sheets so far, and reports in this step

	// What the printer has ever answered, and its last answers.
	tellsState, confirms bool
	state                string
	count                *uint64
	tally                *uint64        // the counter of a receipt printer
	reported             ql.Printer     // the model and the roll of a Brother QL
	variable             dialect.Report // to the query for uptime or boot ID
	receipts             map[int]bool   // the sheets of the step run-out that are confirmed
	answers              int            // to the state query, so far
}

func (c *checker) fail(err error) {
	if c.err == nil {
		c.err = err
	}
}

// begin starts a step.
func (c *checker) begin(name string) {
	if c.err != nil {
		return
	}
	c.record.Steps, c.reports = append(c.record.Steps, Step{Name: name, Events: []Event{}}), 0
	if c.state != "" {
		c.note(Event{State: c.state, Count: c.count})
	}
}

func (c *checker) step() *Step { return &c.record.Steps[len(c.record.Steps)-1] }

// note adds an event to the step.
func (c *checker) note(e Event) {
	if c.err == nil {
		e.Ms = time.Since(c.began).Milliseconds()
		c.step().Events = append(c.step().Events, e)
	}
}

// noteReport is note for what the printer says, which has no end of its own.
func (c *checker) noteReport(e Event) {
	if c.reports++; c.reports > maxReports {
		c.step().Truncated = true
		return
	}
	c.note(e)
}

// watch follows the printer until done returns true, and reports whether that happened within the limit. done may be nil.
func (c *checker) watch(limit time.Duration, done func() bool) bool {
	ticker, deadline := time.NewTicker(tick), time.Now().Add(limit)
	defer ticker.Stop()
	for c.err == nil {
		if done != nil && done() {
			return true
		}
		if !time.Now().Before(deadline) {
			break
		}
		var reports <-chan dialect.Report
		if c.link != nil {
			reports = c.link.reports
		}
		var learned <-chan news
		if c.driver != nil {
			learned = c.driver.news
		}
		select {
		case n := <-learned:
			c.learn(n)
		case r, ok := <-reports:
			if ok {
				c.receive(r)
			} else {
				c.hangUp()
			}
		case <-ticker.C:
			c.poll()
		case <-c.ctx.Done():
			c.fail(context.Cause(c.ctx))
		}
	}
	return false
}

func (c *checker) connect() (err error) {
	if c.dialect == overIPP {
		return c.openIPP()
	}
	p := c.printer
	if c.record.asksBySNMP() {
		p = withSNMP(c.ctx, p)
	}
	c.link, err = dial(c.ctx, p, c.dialect)
	c.dialed, c.awaited = time.Now(), false
	return err
}

func (c *checker) hangUp() {
	if c.driver != nil {
		c.driver.close(c.ctx)
		c.driver = nil
	}
	if c.link != nil {
		c.link.close()
		c.link = nil
	}
	if c.tellsState {
		c.setState(disconnected)
	}
}

// poll asks the printer, if it is time for that, with the queries that it has answered before.
func (c *checker) poll() {
	if !c.polling || c.driver != nil || c.link == nil && (time.Since(c.dialed) < redialInterval || c.connect() != nil) {
		return
	}
	interval, queries := pollInterval, c.queries()
	switch {
	case c.awaited:
		interval, queries = silentTime, c.dialect.AskState+c.dialect.AskWhy
	case c.idleAnswers == 1:
		interval = tick
	}
	if time.Since(c.polled) < interval || c.mustNotAsk() {
		return
	}
	if c.awaited && !isStop(c.state) { // a printer that has said why it stopped may then be silent
		c.setState(silent)
	}
	if len(c.link.writes) == 0 { // leave room for a job
		c.link.send(queries)
	}
	c.polled, c.awaited = time.Now(), true
}

// queries returns those queries for state and counter that the printer has answered.
func (c *checker) queries() string {
	var queries string
	if c.count != nil {
		queries = c.dialect.AskCount
	}
	if c.tellsState {
		queries += c.dialect.AskState
	}
	return queries
}

func (c *checker) receive(r dialect.Report) {
	if r.Count != nil && (c.count == nil || *r.Count != *c.count) {
		c.count = r.Count
		c.noteReport(Event{Count: r.Count})
	}
	if r.Tally != nil {
		c.tally = r.Tally
	}
	if r.Uptime != nil || r.BootID != nil {
		c.variable = r
	}
	if r.State != nil {
		c.tellsState = true
		c.awaited = false
		c.reported = r.State.QL
		c.answers++
		c.setState(stateOf(r.State))
		c.countIdle(c.state)
	}
	if r.Receipt != nil {
		c.confirmSheet(*r.Receipt)
	}
	if r.Pages > 0 {
		c.confirms = true
		c.confirm(r.Pages)
	}
}

// learn is receive for an IPP printer.
func (c *checker) learn(n news) {
	switch {
	case n.err != nil && c.step().Name == stepRendered: // that is a finding, and the other steps stand
	case n.err != nil:
		c.fail(fmt.Errorf("the printer has not taken a test job: %w", n.err))
	case n.confirmed > 0:
		c.confirmSheet(n.confirmed)
	case n.onlySent:
		c.noteReport(Event{OnlySent: true})
	default:
		c.tellsState = true
		c.setState(n.state)
	}
}

// confirmSheet takes the printer's word that a sheet is out. That covers the earlier sheets of the step, unless they were separate jobs.
func (c *checker) confirmSheet(number int) {
	c.confirms = true
	if number == c.unconfirmed {
		c.unconfirmed = 0
	}
	sheets := slices.Index(c.step().sent(), number) + 1
	if sheets > 0 && c.step().Name == stepRunOut {
		c.receipts[number] = true
		sheets = len(c.receipts)
	}
	c.confirm(sheets)
}

func (c *checker) setState(state string) {
	if state != c.state {
		c.state = state
		c.noteReport(Event{State: state})
	}
}

// countIdle takes two idle answers in a row for a receipt, where the driver does.
func (c *checker) countIdle(state string) {
	if !c.dialect.IdleConfirms || !c.polling || state != ready {
		c.idleAnswers = 0
	} else if c.idleAnswers++; c.idleAnswers >= 2 {
		c.confirms = true
		c.confirm(len(c.step().sent()))
	}
}

func (c *checker) confirm(sheets int) {
	if sheets > c.step().confirmed() {
		c.noteReport(Event{Confirmed: sheets})
	}
}

// numbers returns the numbers of the next n sheets.
func (c *checker) numbers(n int) (sheets []int) {
	for range n {
		c.sheets++
		sheets = append(sheets, c.sheets)
	}
	return sheets
}

// print sends a job. It first waits for the answer to the last poll, which would otherwise seem to be about this job.
func (c *checker) print(j dialect.Job) {
	if c.driver != nil && c.err == nil {
		c.driver.jobs <- j // there is room for a job from every step
		c.note(Event{Sent: j.Sheets})
		return
	}
	if c.err == nil && c.dialect.NoFonts && j.Rendered == nil {
		c.fail(c.render(&j))
	}
	reset := c.resetQL()
	if c.polling && c.record.asksBySNMP() { // no query would have shown that a restart has ended the connection
		c.hangUp()
	}
	if c.link == nil && !c.polling && c.err == nil {
		_ = c.connect() // reported below
	}
	c.watch(silentTime, func() bool { return c.link != nil && !c.awaited })
	if c.err != nil {
		return
	}
	j.Receipts, j.PostScript = c.confirms, c.postScript
	if c.link == nil || !c.link.send(reset+c.dialect.Job(j)) {
		c.fail(errors.New("the printer no longer takes data: check its cables, turn it off and on, and run the check again"))
	}
	c.unconfirmed = j.Sheets[len(j.Sheets)-1]
	c.idleAnswers = 0
	c.polled = time.Time{}
	c.printed = time.Now()
	c.note(Event{Sent: j.Sheets})
}
