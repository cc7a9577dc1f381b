package queue

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A Condition is what polling has found at an idle device. It is immutable: the State shares it with callers, who must not modify it.
type Condition = queuepb.Condition

// A Supply is part of a Condition.
type Supply = queuepb.Supply

// Limits of a Condition.
const (
	MaxReasons       = 8
	MaxSupplies      = 16
	MaxConditionText = 255 // bytes of each text
)

// Offline is the reason of a device that does not answer.
const Offline = "connecting-to-device"

// WaitsForSite is the reason of a device whose site is not connected.
const WaitsForSite = "waiting-for-site"

// LowSupply is the level, in percent, at or below which a supply counts as low.
const LowSupply = 10

// Blocked reports whether a condition, which may be nil, says that the device would not print.
func Blocked(c *Condition) bool { return slices.ContainsFunc(c.GetReasons(), Blocking) }

// observe records the condition of a device. It writes an audit log line only if the condition's reasons have changed.
func (t *transition) observe(m *queuepb.Observe) error {
	d := t.devices[m.Device]
	switch {
	case d == nil:
		return refuse("no-device", m.Device)
	case m.ResetJob != 0:
		t.noteLateReset(d, m.ResetJob)
		return nil
	case m.Detection != nil:
		return t.recordDetection(d, m)
	case !withinLimits(m.Condition):
		return refuse("report-too-long")
	}
	old, next := d.Condition, proto.CloneOf(m.Condition)
	changed := !slices.Equal(old.GetReasons(), next.GetReasons())
	if next != nil {
		next.Since = old.GetSince()
		if changed || old == nil {
			next.Since = t.time
		}
	}
	d.Condition = next
	t.deviceChanged(d)
	if changed {
		t.begin("condition", d.printer.Name, 0)
		t.num("device", d.Id)
		t.strs("reasons", next.GetReasons())
		t.end()
	}
	return nil
}

func withinLimits(c *Condition) bool {
	texts := append([]string{c.GetSource(), c.GetDetail()}, c.GetReasons()...)
	for _, s := range c.GetSupplies() {
		texts = append(texts, s.Name, s.Type, s.Color)
	}
	return len(c.GetReasons()) <= MaxReasons && len(c.GetSupplies()) <= MaxSupplies &&
		!slices.ContainsFunc(texts, func(s string) bool { return len(s) > MaxConditionText })
}

// polledReason returns the reason that polling has found, or "" if the driver's information takes precedence. A blocking polled reason
// counts only if the device has no job and no blocking reason of its own. A polled notice counts only if the device has no reason of
// its own and is not stalled.
func (d *device) polledReason() string {
	own := d.reason()
	for _, reason := range d.Condition.GetReasons() {
		if Blocking(reason) && !Blocking(own) && d.oldest() == nil || !Blocking(reason) && own == "" && !d.Stalled {
			return reason
		}
	}
	return ""
}

// shownReason returns the reason that users see. Decisions about jobs use d.reason instead, which ignores polling: the last poll may be
// minutes old, so it must not keep a job from a device.
func (d *device) shownReason() string {
	reason := cmp.Or(d.polledReason(), d.reason())
	switch {
	case reason == Offline && d.stalledAtAgent():
		return reasonStalled
	case Blocking(reason):
	case d.blocker() != nil:
		return Reserved
	case d.Stalled:
		return reasonStalled
	}
	return reason
}

// A DeviceCondition is the Condition of one device. The Condition is nil if the device has not been polled.
type DeviceCondition struct {
	Printer string
	Device  uint64
	*Condition
	// Info and Location describe the printer.
	Info, Location string
}

// Conditions returns the conditions of all devices, sorted by device ID.
func (s *State) Conditions() []DeviceCondition {
	list := make([]DeviceCondition, 0, len(s.devices))
	for _, id := range slices.Sorted(maps.Keys(s.devices)) {
		d := s.devices[id]
		list = append(list, DeviceCondition{d.printer.Name, id, d.Condition, d.printer.Description.GetInfo(), d.printer.Description.GetLocation()})
	}
	return list
}
