package stream

import (
	"context"
	"fmt"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/pjl"
)

// newMonitor returns the monitor of a new connection. Device.probe replaces it if the printer answers PJL.
func (d *Device) newMonitor(c *connection) monitor {
	switch d.o.dialect() {
	case nil:
		c.listener = &silence{basics: basics{d, c}, messages: make(chan pjl.Message, maxUnread), notPJL: make(chan struct{})}
		return c.listener
	case dialect.ZPL:
		if d.countsLabels() {
			return &labelCounter{labelPrinter: newLabelPrinter(d, c), values: make(chan string, 1)}
		}
		return newLabelPrinter(d, c)
	case dialect.ESCPOS, dialect.Star:
		return &receiptPrinter{stateQuery: newStateQuery(d, c), commands: dialect.Receipts[d.o.askedFormat()]}
	}
	return newStateWatcher(d, c)
}

// dialect returns that of the option status, or nil.
func (o *Options) dialect() *dialect.Dialect {
	if o.HostStatus {
		return dialect.ZPL
	}
	return dialect.Named(o.status)
}

// A monitor asks the printer for its state on one connection, and knows what it has answered. Each kind weighs its own evidence:
// see silence, countedLaser, uncountedLaser, stateWatcher, labelPrinter, labelCounter and receiptPrinter.
type monitor interface {
	// read is run by the connection's goroutine. It queues the printer's answers with deliver until reading fails.
	read() error
	// receiveAll processes the queued answers. Outside of Send, skip drops those that nobody will ask for.
	receiveAll()
	skip()

	// open makes sure that the printer answers, and adds to the state what it can tell.
	open(context.Context, device.Opening, *device.State) error
	// askModel returns the maker and model, or "". read is false if the printer has left a question unread.
	askModel(context.Context) (name string, read bool, err error)
	// backlog asks what is left to print. It returns a Trouble if the printer has stopped with labels left.
	backlog(context.Context) (backlog, error)
	// checkPrintable returns a Trouble if the printer says that it has stopped. A job that is refused here has not been announced,
	// so the log knows that nothing of it was sent.
	checkPrintable(context.Context) error
	// ready is like checkPrintable, and also reads the counter before a job.
	ready(context.Context, *device.Readiness) error

	// awaitReady begins a window, and waits until the printer would print. Nothing is in doubt however long that takes.
	awaitReady(*sending) error
	// preamble and postamble return the commands around a unit. They share its write, so that a crash does not part them.
	preamble() []byte
	postamble() []byte
	// beforeUnit returns commands that go after the first used bytes of a unit.
	beforeUnit(head []byte) (commands []byte, used int)
	// withQuery is given all bytes of a unit before they are written, and returns them. It may insert a query into the last part.
	withQuery(number int, part []byte, last bool) []byte
	// writePart writes a part of a unit. It may wait for the printer between two labels.
	writePart(s *sending, number int, part []byte, last bool) error
	// afterUnit is called when all of a unit was written. It may ask the printer about that unit.
	afterUnit(s *sending, number int) error
	// warmsUp reports whether the printer may still be at its first page, and need neither read nor answer.
	warmsUp() bool
	// slides reports whether further units may join the window while its first ones print.
	slides(*sending) bool
	// stopInside ends a long document of which a part was written.
	stopInside(*sending) error
	// poll is called again and again while the units of a window are sent but not out.
	poll(*sending) error
	// watchLine looks for signs of a restart, before the units that are out are reported.
	watchLine(*sending)
	// shortfall returns an error if the rest of the window will not come out.
	shortfall() error
	// canceledAtPanel is called after a device.Lost, and reports whether the Cancel key of a label printer is the likely cause.
	canceledAtPanel() bool
	// carryOver is called when a window is out or canceled.
	carryOver()

	// room returns Sent.Room for a job that has arrived whole. The next three are called only after it has offered some.
	room(*sending) int
	// follows is Ready with Job.Follows. It changes nothing: the job may never be sent.
	follows(device.Job) device.Readiness
	// join is called instead of awaitReady with Job.Follows. The window may be empty.
	join(*sending)
	// firstAhead returns how the first job ahead has ended, if it has.
	firstAhead(*sending) (o device.Outcome, ended bool)

	// out returns how many units of the attempt are out, and confirms whether that is the printer's own word.
	out(*sending) int
	confirms() bool
	// outOnArrival reports whether a unit counts as out without any answer from the printer. It is called after ready.
	outOnArrival() bool
	// counter returns Sent.Counter.
	counter() uint64
	// waitingFor returns why the printer does not print, or a warning, as in progress.cause.
	waitingFor() (reason, detail string)
	// silentWithLabels returns how long a label printer has not answered a query. It returns 0 unless the printer was printing
	// at its last answer, or was about to start.
	silentWithLabels() time.Duration
	// isFull reports whether the printer takes no more data. Many printers give no other sign of being out of paper.
	isFull(*sending) bool

	// earlierRisk returns State.Risk: what may have happened to the pages of earlier connections.
	earlierRisk() risk.Note
	// betweenUnits returns the facts of a connection that has ended between two units.
	betweenUnits(risk.Event) risk.Facts
}

// basics provides default methods for the monitors that embed it.
type basics struct {
	d *Device
	c *connection
}

func (basics) skip()                                    {}
func (basics) backlog(context.Context) (backlog, error) { return noLabels, nil }
func (basics) checkPrintable(context.Context) error     { return nil }
func (basics) beforeUnit([]byte) ([]byte, int)          { return nil, 0 }
func (basics) afterUnit(*sending, int) error            { return nil }
func (basics) stopInside(s *sending) error              { return s.stopInside() }
func (basics) slides(*sending) bool                     { return false }
func (basics) poll(*sending) error                      { return nil }
func (basics) shortfall() error                         { return nil }
func (basics) canceledAtPanel() bool                    { return false }
func (basics) carryOver()                               {}
func (basics) confirms() bool                           { return false }
func (basics) counter() uint64                          { return 0 }
func (basics) waitingFor() (string, string)             { return "", "" }
func (basics) isFull(s *sending) bool                   { return s.backedUp() }

func (basics) preamble() []byte                           { return nil }
func (basics) postamble() []byte                          { return nil }
func (basics) warmsUp() bool                              { return false }
func (basics) room(*sending) int                          { return 0 }
func (basics) follows(device.Job) device.Readiness        { return device.Readiness{} }
func (basics) join(*sending)                              {}
func (basics) firstAhead(*sending) (device.Outcome, bool) { return device.Outcome{}, false }

func (basics) withQuery(_ int, part []byte, _ bool) []byte { return part }

func (b basics) outOnArrival() bool { return !b.c.asked && !b.c.answers() }

func (basics) askModel(context.Context) (string, bool, error) { return "", true, nil }

func (b basics) ready(ctx context.Context, _ *device.Readiness) error {
	return b.c.monitor.checkPrintable(ctx)
}

// trouble returns a Trouble if a printer has said that it has stopped.
func trouble(printer string, s dialect.Status) error {
	if s.Stopped() {
		return &device.Trouble{Reason: s.Reason(), Detail: fmt.Sprintf("%s reports: %v", printer, s)}
	}
	return nil
}

// deliver queues an answer for a monitor and wakes whoever waits for the printer. It returns false if the connection
// has ended.
func deliver[T any](c *connection, answers chan<- T, answer T) bool {
	select {
	case answers <- answer:
	case <-c.closing: // dropped: a closing connection outlives the calls of its Device
	case <-c.quit:
		return false
	}
	wait.Signal(c.news)
	return true
}

// takeAll passes the queued answers to receive.
func takeAll[T any](answers <-chan T, receive func(T)) {
	for len(answers) > 0 {
		receive(<-answers)
	}
}

// takeNext waits for an answer. After the limit it returns late.
func takeNext[T any](ctx context.Context, c *connection, answers <-chan T, limit time.Duration, late error) (answer T, err error) {
	select {
	case answer = <-answers:
	case <-c.ended:
		err = c.readErr
	case <-time.After(limit):
		err = late
	case <-ctx.Done():
		err = ctx.Err()
	}
	return answer, err
}
