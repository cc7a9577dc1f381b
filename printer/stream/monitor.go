package stream

import (
	"context"
	"errors"
	"net"

	"printq/printer/device"
	"printq/queue"
)

// A dialect is a value of the option status: a way to ask a printer for its state in its own language, not in PJL.
type dialect struct {
	// monitor returns the monitor of a new connection.
	monitor func(*Device, *connection) monitor
	// poll adds to the condition what an idle printer answers on a connection of its own.
	poll func(*Device, net.Conn, *queue.Condition) error
}

// dialect returns how the printer is asked, or nil if the URI has no option status.
func (o *Options) dialect() *dialect {
	switch o.statusLanguage() {
	case "zpl":
		if o.CountLabels {
			return &dialect{newLabelCounter, (*Device).askHostStatus}
		}
		return &dialect{newLabelPrinter, (*Device).askHostStatus}
	case "escpos":
		return &dialect{newReceiptPrinter, (*Device).askReceiptPrinter}
	case "tspl":
		return &dialect{newTSPLPrinter, (*Device).askTSPL}
	}
	return nil
}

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

// deliver queues an answer for a monitor and wakes whoever waits for the printer. It returns an error if the connection
// is being closed.
func deliver[T any](c *connection, answers chan<- T, answer T) error {
	select {
	case answers <- answer:
	case <-c.quit:
		return net.ErrClosed
	}
	select {
	case c.news <- struct{}{}:
	default:
	}
	return nil
}

// checkReadable returns an error if the printer cannot answer on this connection.
func (d *Device) checkReadable(c *connection) error {
	if c.writeOnly {
		return d.unreachable(errors.New("it cannot be read from: remove status=" + d.o.statusLanguage()))
	}
	return nil
}
