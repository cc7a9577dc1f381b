package stream

import (
	"net/url"

	"printq/internal/device/winpath"
	"printq/internal/device/winport"
	"printq/printer/device"
)

// On Windows, a till's own program prints on the same port whenever the agent does not have it open.

// newSharedPort is newPort for a port of Windows.
func newSharedPort(p *port, options url.Values) (*Device, error) {
	d, err := newPort(p, options)
	if err != nil {
		return nil, err
	} else if p.line.given() && winpath.IsUSB(p.path) {
		return nil, errNotSerial
	}
	p.shared = winport.Named(p.path, winport.Options{Baud: p.line.baud, Flow: string(p.line.flow)})
	return d, nil
}

func (d *Device) sharesPort() bool { return d.port != nil && d.port.shared != nil }

// reservePort keeps other programs out between the connections of a job that has begun. The job's last unit or Release ends that.
func (d *Device) reservePort(on bool) {
	if d.sharesPort() {
		d.port.shared.Reserve(on)
	}
}

// noteEmpty records that a label printer has nothing left to print.
func (d *Device) noteEmpty() {
	if d.sharesPort() {
		d.port.shared.Undisturbed.Store(true)
	}
}

// mayHoldOthersLabels reports whether the port has been free since noteEmpty. No answer of the printer says whose labels it has.
func (d *Device) mayHoldOthersLabels() bool {
	return d.sharesPort() && !d.port.shared.Undisturbed.Load()
}

// errOthersLabels does not have the printer's own reason, because the usual advice for that would print the unwanted labels.
var errOthersLabels = &device.Trouble{Reason: "other", Detail: "the printer may hold labels of a stopped job together with labels from another program. " +
	"To drop them all, turn the printer off and on before you load paper, press its Pause button if it is then paused, and reprint the other program's missing labels. " +
	"To print them all, check the paper and press the printer's Pause button, and again if it stops"}

// ignoreOthersPaper removes the evidence that another program could have produced after an interruption: a count that has risen,
// and a batch that was seen to print. A label count that has not moved still proves that nothing came out.
func (d *Device) ignoreOthersPaper(o device.Opening, state *device.State) {
	if o.InFlight && d.sharesPort() {
		state.Counts = state.Counts && o.Batch != nil && state.Counter == o.Batch.Counter
		state.Drain = device.Drain{Cleared: state.Drain.Cleared}
	}
}
