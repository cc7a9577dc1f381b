package device

import (
	"context"

	"printq/queue"
)

// A Poller asks a device for its status while it has no job.
type Poller interface {
	// Poll returns the device's condition. It prints nothing and changes nothing that the other methods use. When its
	// context ends, it closes its connection and returns within 100 ms. Only Release may be called meanwhile.
	//
	// ErrUsed means that the device cannot be polled now, and errors.ErrUnsupported that it can never be polled. ErrRefused means that
	// the device has changed, and must be opened again. Any other error means that the device does not answer.
	Poll(context.Context) (*queue.Condition, error)
}

// The values of queue.Condition.Source. A printer that is asked in ESC/POS or TSPL has "escpos" or "tspl".
const (
	ByIPP     = "ipp"
	ByZPL     = "zpl"
	BySNMP    = "snmp"
	ByConnect = "connect" // it accepts connections; nothing else is known
)

// UnknownLevel is the level of a supply that the device does not measure.
const UnknownLevel = -1

// Percent returns the level of a supply in percent. It is 0 only if nothing is left.
func Percent(level, capacity int64) int32 {
	if level < 0 || capacity <= 0 {
		return UnknownLevel
	}
	return int32((min(level, capacity)*100 + capacity - 1) / capacity)
}
