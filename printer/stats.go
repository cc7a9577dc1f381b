package printer

import (
	"context"
	"errors"

	"printq/printer/device"
)

// Stats count what happened at one device. All but LastError only grow.
type Stats struct {
	Opens, Units, Closes uint64
	// Refusals are requests that the device refused: for example, the token was stale, or the unit was not the next one.
	Refusals uint64
	// Errors counts the other failed operations. Retries counts the operations that were started after a failure.
	Errors, Retries uint64
	// Abandoned counts the operations that were canceled, for example because the leadership was lost or the job was stopped.
	Abandoned uint64
	// LastError is the last error that was counted in Refusals or Errors. It is empty if an operation has succeeded since.
	LastError string
}

// DeviceStats are the Stats of one device since this process began to drive it.
type DeviceStats struct {
	Device       uint64
	Printer, URI string
	Stats
}

// Stats returns the statistics of all devices, in no particular order.
func (d *Driver) Stats() []DeviceStats {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := make([]DeviceStats, 0, len(d.stats))
	for _, s := range d.stats {
		all = append(all, s)
	}
	return all
}

func (d *Driver) setStats(c *Core) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stats[c.drive.Device] = DeviceStats{c.drive.Device, c.drive.Printer, c.drive.URI, c.stats}
}

func (d *Driver) dropStats(id uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.stats, id)
}

// count adds the result of an operation.
func (s *Stats) count(op *Operation, err error) {
	switch {
	case err == nil:
		s.succeeded(op)
		return
	case errors.As(err, new(device.Underway)): // the printer is still printing, which is no error
		return
	case errors.Is(err, ErrNotLeader), errors.Is(err, context.Canceled):
		s.Abandoned++
		return
	case errors.Is(err, device.ErrStale), errors.Is(err, device.ErrRefused):
		s.Refusals++
	default:
		s.Errors++
	}
	s.LastError = err.Error()
}

func (s *Stats) succeeded(op *Operation) {
	s.LastError = ""
	switch op.Kind {
	case OpenDevice:
		s.Opens++
	case PrintUnit, FollowJob:
		if !op.inRun() { // noteIntake counts the units of a run
			s.Units++
		}
	case CloseAttempt:
		s.Closes++
	case SendWindow:
		s.Units += uint64(max(0, op.To-op.From))
	}
}
