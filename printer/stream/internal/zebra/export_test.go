package zebra

import "printq/printer/device"

// These give the tests in package zebra_test access to private state.

func (d *Driver) SettledCount() uint64 { return d.odometer.settled.count }
func (d *Driver) HasDrain() bool       { return d.drain != drain{} }
func (d *Driver) Drain() device.Drain  { return d.drain.result(d.countsLabels()) }
