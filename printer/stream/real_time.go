package stream

import (
	"context"

	"printq/printer/device"
)

// isRealTime reports whether a job has only commands that a printer obeys even while it has stopped. A job that has to cut off a
// torn receipt needs paper for that.
func (d *Device) isRealTime(j device.Job) bool {
	asked := d.o.dialect()
	return asked != nil && asked.RealTime != nil && j.Total() == 1 && !j.Torn && asked.RealTime.Match(j.Short)
}

// A bypass is the monitor for a job of real-time commands at a stopped printer. The job is sent at once, and is never confirmed.
type bypass struct {
	basics
	replaced monitor
}

func (b bypass) read() error        { return b.replaced.read() }
func (b bypass) receiveAll()        { b.replaced.receiveAll() }
func (b bypass) out(s *sending) int { return s.acknowledged }

func (b bypass) open(ctx context.Context, o device.Opening, s *device.State) error {
	return b.replaced.open(ctx, o, s)
}

func (b bypass) awaitReady(s *sending) error {
	s.noPaper = true
	return nil
}
