package audit

import (
	"fmt"
	"slices"
	"strings"

	"printq/queue"
)

// This file reads from the audit log why printers cannot print. The result depends only on the lines, so all members agree.

// A StopLine has the fields of a log line that can stop a printer, or end a stop.
type StopLine struct {
	Type, Printer, State, Reason string
	Reasons                      []string
	Device, Printed, Sent        uint64
	Devices                      []device
}

type device struct{ ID uint64 }

// Stops has the causes of stops in the form PRINTER/DEVICE/SOURCE/REASON. It is sorted, and is never modified. A pause has the device 0.
type Stops []string

// The sources of causes. A device has at most one cause from each. They are separate, because different lines end them.
const (
	claim   = "claim/"   // the driver cannot use the device. An answer to a claim ends this
	driver  = "driver/"  // the driver watches a fault, and will report its end
	earlier = "earlier/" // the driver has lost sight of a fault, so no report may follow
	poll    = "poll/"    // a poll has found a fault. A poll writes a line only when its finding changes
	held    = "held/"    // a held job has reserved the device, as after a doubt
)

// notFaults are the reasons for which a job leaves a device that may be able to print.
var notFaults = []string{"", "expired", "redirected", "paused", "changed", "device-removed", "discarded", "withdrawn"}

// unreachable are the reasons that say nothing about a device's paper or cover. The driver reports "other" for a broken connection.
var unreachable = []string{queue.Offline, queue.WaitsForSite, queue.KeyChanged, "waiting-for-member", "timed-out", "other"}

// After returns the causes after a line. It reports whether the line says anything about them.
// A fault ends only on evidence, because a program may send its next wave to a printer that has resumed.
func (s Stops) After(l *StopLine) (_ Stops, says bool) {
	d := prefixOf(s.PrinterOf(l), l.Device)
	reports := l.Type == "report" || l.Type == "yield" && !slices.Contains(notFaults, l.Reason)
	switch {
	case l.Type == "resume":
		s = s.unwatched(d).with(d+claim, "")
	case l.Type == "stopped", reports && slices.Contains(unreachable, l.Reason):
		s = s.unwatched(d).with(d+claim, l.Reason)
	case reports:
		s = s.with(d+claim, "").with(d+driver, l.Reason)
		if queue.Blocking(l.Reason) {
			s = s.with(d+earlier, "")
		}
	case l.Type == "condition":
		reason := ""
		if i := slices.IndexFunc(l.Reasons, queue.Blocking); i >= 0 {
			reason = l.Reasons[i]
		}
		s = s.with(d+poll, reason)
		if !slices.Contains(unreachable, reason) {
			s = s.with(d+earlier, "")
		}
	case l.Type == "printed" && l.Printed >= l.Sent, l.Type == "done" && l.State == "completed": // a jammed printer accepts data, too
		s = s.with(d+poll, "").with(d+earlier, "") // a busy device is not polled, but it has printed
	case l.Type == "reservation":
		s = s.with(d+held, l.Reason)
	case l.Type == "printer-paused":
		s = s.with(d+driver, "paused")
	case l.Type == "printer-resumed":
		s = s.with(d+driver, "")
	case l.Type == "printer-set", l.Type == "printer-removed":
		return slices.DeleteFunc(slices.Clone(s), l.removes), false
	default:
		return s, false
	}
	return s, true
}

// PrinterOf returns the printer whose causes a line changes. A job's line names the job's printer, which may be an alias of the
// printer that has the stopped device, or be redirected to it.
func (s Stops) PrinterOf(l *StopLine) string {
	for _, cause := range s {
		printer, _, _ := strings.Cut(cause, "/")
		if l.Device != 0 && strings.HasPrefix(cause, prefixOf(printer, l.Device)) {
			return printer
		}
	}
	return l.Printer
}

// with replaces the cause that has a prefix. A reason that does not block removes the cause.
func (s Stops) with(prefix, reason string) Stops {
	s = slices.DeleteFunc(slices.Clone(s), func(cause string) bool { return strings.HasPrefix(cause, prefix) })
	if queue.Blocking(reason) {
		s = append(s, prefix+reason)
		slices.Sort(s)
	}
	return s
}

// unwatched keeps the fault that the driver has reported for the device with the prefix d as an earlier fault.
func (s Stops) unwatched(d string) Stops {
	if fault := s.reasons(d + driver); fault != nil {
		return s.with(d+driver, "").with(d+earlier, fault[0])
	}
	return s
}

// removes reports whether a line that sets or removes a printer also removes the device of a cause.
func (l *StopLine) removes(cause string) bool {
	has := func(d device) bool { return strings.HasPrefix(cause, prefixOf(l.Printer, d.ID)) }
	stays := slices.ContainsFunc(l.Devices, has) || l.Type == "printer-set" && has(device{})
	return strings.HasPrefix(cause, l.Printer+"/") && !stays
}

// OfPrinter returns the reasons of a printer and all its devices.
func (s Stops) OfPrinter(name string) []string { return s.reasons(name + "/") }

// OfDevice returns the reasons of one device.
func (s Stops) OfDevice(printer string, id uint64) []string { return s.reasons(prefixOf(printer, id)) }

func (s Stops) reasons(prefix string) (reasons []string) {
	for _, cause := range s {
		if strings.HasPrefix(cause, prefix) {
			reasons = append(reasons, strings.SplitN(cause, "/", 4)[3])
		}
	}
	return reasons
}

func prefixOf(printer string, device uint64) string { return fmt.Sprintf("%s/%d/", printer, device) }
