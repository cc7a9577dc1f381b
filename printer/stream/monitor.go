package stream

import (
	"context"
	"errors"

	"printq/internal/device/dialect"
	"printq/printer/device"
)

// newMonitor returns the monitor of a new connection, or nil if the URI has no option status.
func (d *Device) newMonitor(c *connection) monitor {
	switch d.o.dialect() {
	case nil:
		return nil
	case dialect.ZPL:
		if d.o.CountLabels {
			return newLabelCounter(d, c)
		}
		return newLabelPrinter(d, c)
	case dialect.ESCPOS:
		return newReceiptPrinter(d, c)
	}
	return newStateWatcher(d, c)
}

// dialect returns that of the option status, or nil.
func (o *Options) dialect() *dialect.Dialect { return dialect.Named(o.statusLanguage()) }

// statusLanguage returns the value of the option status.
func (o *Options) statusLanguage() string {
	if o.HostStatus {
		return "zpl"
	}
	return o.status
}

// A monitor asks the printer for its state on one connection, and knows what it has answered.
type monitor interface {
	// read is run by the connection's goroutine. It queues the printer's answers with deliver until reading fails.
	read() error
	// receiveAll processes the queued answers. It does not touch the Device: a closing connection outlives the calls.
	receiveAll()

	// identify makes sure that the printer answers, and adds to the state what it can tell. Open calls it.
	identify(context.Context, *device.State) error
	// checkPrintable returns a Trouble if the printer says that it has stopped.
	checkPrintable(context.Context) error

	// awaitReady waits until the printer would print. Nothing of the window has been sent.
	awaitReady(*sending) error
	// afterUnit is called when all of a unit was written. It may ask the printer about that unit.
	afterUnit(s *sending, number int) error
	// poll is called again and again while the units of a window are sent but not out.
	poll(*sending) error
	// out returns how many units of the attempt are out.
	out(*sending) int
	// confirms reports whether out is the printer's own word.
	confirms() bool
	// waitingFor returns why the printer does not print, or a warning, as in progress.waitingFor.
	waitingFor() (reason, detail string)
}

// deliver queues an answer for a monitor and wakes whoever waits for the printer. It returns false if the connection
// is being closed.
func deliver[T any](c *connection, answers chan<- T, answer T) bool {
	select {
	case answers <- answer:
	case <-c.quit:
		return false
	}
	select {
	case c.news <- struct{}{}:
	default:
	}
	return true
}

// checkReadable returns an error if the printer cannot answer on this connection.
func (d *Device) checkReadable(c *connection) error {
	if c.writeOnly {
		return d.unreachable(errors.New("it cannot be read from: remove status=" + d.o.statusLanguage()))
	}
	return nil
}
