package stream

import (
	"context"

	"printq/printer/device"
	"printq/printer/pjl"
)

// checkPrintable returns a Trouble if the printer says that it has stopped. A job that is refused here has not been announced,
// so the log knows that nothing of it was sent.
func (d *Device) checkPrintable(ctx context.Context, c *connection) error {
	if c.monitor != nil {
		return c.monitor.checkPrintable(ctx)
	}
	if c.answers && !d.counts { // else the status came with the counter
		d.status = pjl.Status{}
		err := c.query(ctx, d.answerTimeout(), pjl.Begin().Info("STATUS"), func(m pjl.Message) {
			if s, ok := m.Status(); ok {
				d.updateStatus(s)
			}
		})
		if err != nil {
			return d.unreachable(err)
		}
	}
	if c.answers && d.status.Stopped() {
		return &device.Trouble{Reason: d.status.Reason(), Detail: describe(d.status)}
	}
	return nil
}
