package stream

import (
	"context"
	"net"

	"printq/internal/tspl"
	"printq/printer/device"
	"printq/queue"
)

// A tsplPrinter is the monitor of status=tspl.
type tsplPrinter struct{ *stateQuery }

func newTSPLPrinter(d *Device, c *connection) monitor {
	return tsplPrinter{newStateQuery(d, c, tspl.AskStatus, "<ESC>!S")}
}

func (p tsplPrinter) read() error {
	for r := tspl.NewReader(p.c); ; {
		s, err := r.Next()
		if err != nil {
			return err
		}
		if err := deliver(p.c, p.inbox, func() { p.answer(s) }); err != nil {
			return err
		}
	}
}

func (p tsplPrinter) identify(ctx context.Context, state *device.State) error {
	state.About = "a label printer that tells its state in TSPL: a label is sent when it is ready, but not confirmed"
	return p.probe(ctx)
}

func (p tsplPrinter) checkPrintable(ctx context.Context) error {
	if err := p.probe(ctx); err != nil {
		return err
	}
	return p.trouble()
}

// askTSPL adds to c what an idle label printer answers.
func (d *Device) askTSPL(conn net.Conn, c *queue.Condition) error {
	return d.askIdle(conn, c, tspl.AskStatus, func() (printerState, error) {
		s, err := tspl.NewReader(conn).Next()
		s.Waiting = false // a label that waits to be taken is normal
		return s, err
	})
}
