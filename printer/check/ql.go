package check

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/codec/ql"
	"printq/printer/uri"
)

// A Brother QL differs from other label printers in three ways. Its labels must be rendered for the loaded roll, it discards them at
// any error, and on the network it reports its state only by SNMP.

// useRoll renders the labels for the roll that the printer reports, and asks the person whether that is right.
func (c *checker) useRoll() {
	p, named := c.reported, ql.Parse(c.drawing.QL)
	if !p.Roll.Known() {
		return
	}
	if uri.Has(c.printer.URI, "model") {
		p.Model = named.Model
	}
	if uri.Has(c.printer.URI, "red") {
		p.Roll.Red = named.Roll.Red
	}
	c.drawing.QL = p.String()
	c.drawing, _ = c.drawing.Loaded(p.Roll.Media())
	c.yes(askRoll, fmt.Sprintf("printq detects a roll of %v. Is that the roll in the printer?", p.Roll))
}

// resetQL returns the reset before a test label, if the previous label may be torn. A reset also erases whole labels, so no other label gets one.
func (c *checker) resetQL() string {
	switch {
	case c.dialect != dialect.QL:
	case c.printed.IsZero() && c.printer.Torn:
		c.tell(fmt.Sprintf("An earlier job was interrupted. Waiting %.0f seconds for its labels. Ignore them when you answer the questions.", ql.StartTime.Seconds()))
		c.watch(ql.StartTime, nil)
		return ql.Reset
	case c.record.lastLabelFailed():
		return ql.Reset
	}
	return ""
}

// lastLabelFailed reports whether the printer has shown an error for the latest test label. A QL then discards all that it has.
func (r Record) lastLabelFailed() (failed bool) {
	for _, s := range r.Steps {
		state, sent := "", false
		for _, e := range s.Events {
			if len(e.Sent) > 0 {
				sent, failed = true, false
			}
			state = cmp.Or(e.State, state)
			failed = failed || sent && isStop(state)
		}
	}
	return failed
}

// heldState returns the state of a printer that the person has stopped. A QL has discarded the test label, so nothing shows
// whether the person has fixed the printer before answering. Its state at the time of the question therefore counts, too.
func (j *judge) heldState(s Step) string {
	asked := s.last(func(e Event) bool { return len(e.Sent) > 0 }).Ms + holdTime.Milliseconds()
	if then := s.last(func(e Event) bool { return hasState(e) && e.Ms < asked }).State; j.dialect == dialect.QL && isStop(then) {
		return then
	}
	return s.state()
}

func (j *judge) roll() (result, text string) {
	switch j.step(stepFirst).answer(askRoll).Answer {
	case yes:
		return good, "printq detects the loaded roll."
	case no:
		return bad, "printq detects the wrong roll. Check that the roll sits in its holder. If only the color is wrong, add red=on or red=off to the device URI."
	}
	return "", ""
}

// mustNotAsk reports whether a QL on USB may be printing. It must get no query then, and reports each phase by itself.
func (c *checker) mustNotAsk() bool {
	if c.dialect != dialect.QL || c.record.asksBySNMP() {
		return false
	}
	return time.Since(c.printed) < silentTime || c.state == busy && time.Since(c.printed) < holdTime
}

// discarded reports whether a QL has shown an error after it got the step's first label. The driver then doubts that label.
func (j *judge) discarded(s Step) bool {
	state, sent := "", false
	for _, e := range s.Events {
		sent = sent || len(e.Sent) > 0
		if hasState(e) {
			state = e.State
		}
		if sent && isStop(state) {
			return j.dialect == dialect.QL
		}
	}
	return false
}

const discardsLabels = "The printer discards the label that it cannot print, and reports an error. printq then reports that label as in doubt."

func (r Record) asksBySNMP() bool { return r.Language == dialect.QL.Name && r.Device == "socket" }

// withSNMP returns a printer whose connections answer the state query, although its own port is silent.
func withSNMP(ctx context.Context, p Printer) Printer {
	dial := p.Dial
	p.Dial = func(dialing context.Context) (io.ReadWriteCloser, error) {
		conn, err := dial(dialing)
		if err != nil {
			return nil, err
		}
		c := &snmpConn{port: conn, fetch: func() []byte {
			ctx, cancel := context.WithTimeout(ctx, silentTime)
			defer cancel()
			return p.QLStatus(ctx)
		}}
		c.Reader, c.answers = io.Pipe()
		c.reading.Go(func() {
			_, err := io.Copy(io.Discard, conn)
			c.answers.CloseWithError(err)
		})
		return c, nil
	}
	return p
}

// An snmpConn sends labels to the printer's port, and turns each state query into an SNMP request.
type snmpConn struct {
	io.Reader // of answers
	answers   *io.PipeWriter
	port      io.WriteCloser
	fetch     func() []byte
	reading   sync.WaitGroup // waits for the port to close
}

func (c *snmpConn) Write(data []byte) (n int, err error) {
	if string(data) != dialect.QL.AskState {
		return c.port.Write(data)
	}
	if status := c.fetch(); len(status) > 0 {
		_, err = c.answers.Write(status)
	}
	return len(data), err
}

func (c *snmpConn) Close() error {
	defer c.reading.Wait()
	return c.port.Close()
}
