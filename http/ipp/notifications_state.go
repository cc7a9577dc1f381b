package ipp

import (
	"cmp"
	"slices"

	"printq/node"
	"printq/node/audit"
	"printq/queue"
)

// A moment is what the recent lines say about the time just after one of them. An event has the state of that time, not that of
// the request that fetches it.
type moment struct {
	causes    audit.Stops
	told      map[printerPart]bool // the parts that any recent line is about. The others have not changed, so their current state counts
	busy      bool                 // the printer has a job at a device
	outdated  bool                 // a later line has changed the printer's state
	jobReason string               // set if the device has stopped or continued the line's job
}

// A printerPart is a device of a printer, or with the device 0, its pause.
type printerPart struct {
	printer string
	device  uint64
}

// replay sets the moment of each line. A device's report gets the state of its job if it changes that (RFC 3995 §5.3.3.4.3).
func replay(lines []*logLine) {
	var causes audit.Stops
	told, states, last := map[printerPart]bool{}, map[uint64]string{}, map[string]uint64{}
	atDevice := map[string][]uint64{}
	for _, l := range lines {
		var says bool
		if causes, says = causes.After(&l.StopLine); says {
			told[printerPart{l.Printer, l.Device}] = true
		}
		if l.Job != 0 && (l.Type == "report" || l.Type == "stopped") {
			state, reason := "processing", "job-printing"
			if queue.Blocking(l.Reason) {
				state, reason = "stopped", "printer-stopped"
			}
			if state != states[l.Job] {
				l.State, l.jobReason = state, reason
			}
		}
		if state := l.jobState(); state != 0 || l.Type == "yield" {
			states[l.Job] = state.String()
			atDevice[l.Printer] = slices.DeleteFunc(atDevice[l.Printer], func(job uint64) bool { return job == l.Job })
			if state == queue.Processing || state == queue.Stopped {
				atDevice[l.Printer] = append(atDevice[l.Printer], l.Job)
			}
		}
		l.causes, l.told, l.busy = causes, told, len(atDevice[l.Printer]) > 0 || l.Type == "printed"
		if says || slices.Contains(eventsByType[l.Type], "printer-state-changed") {
			last[l.Printer] = l.Seq
		}
	}
	for _, l := range lines {
		l.outdated = l.Seq < last[l.Printer]
	}
}

// stateOf returns the printer-state and the printer-state-reasons that a printer had.
func (m *moment) stateOf(p *node.PrinterStatus) (state int, reasons []string) {
	if !m.outdated {
		state, reasons, _ = printerState(p)
		return state, reasons
	}
	reasons, _, blocked := deviceReasons(m.devicesOf(p))
	paused := p.PausedBy() != ""
	if m.told[printerPart{p.Name, 0}] {
		paused = m.causes.OfDevice(p.Name, 0) != nil
	}
	switch {
	case paused && m.busy && blocked == 0:
		return printerProcessing, append(reasons, "moving-to-paused")
	case paused:
		return printerStopped, append(reasons, "paused")
	case blocked > 0 && blocked == len(p.Devices):
		state = printerStopped
	case m.busy:
		state = printerProcessing
	default:
		state = printerIdle
	}
	if reasons == nil {
		reasons = []string{"none"}
	}
	return state, reasons
}

// devicesOf returns a printer's devices with the reasons that they had.
func (m *moment) devicesOf(p *node.PrinterStatus) []*queue.Device {
	devices, at := slices.Clone(p.Devices), cmp.Or(p.Route.At, p.Name)
	for i, d := range devices {
		if m.told[printerPart{at, d.Id}] {
			devices[i] = &queue.Device{Reason: cmp.Or(m.causes.OfDevice(at, d.Id)...)}
		}
	}
	return devices
}

// stopsPrinter reports whether a line says that a device cannot print, and no other device of the printer could.
func (h *Handler) stopsPrinter(l *logLine) bool {
	blocks := l.Type == "report" && queue.Blocking(l.Reason) || l.Type == "condition" && slices.ContainsFunc(l.Reasons, queue.Blocking)
	if !blocks {
		return false
	}
	p, err := h.node.Printer(l.Printer)
	if err != nil || len(p.Devices) <= 1 {
		return true
	}
	_, _, blocked := deviceReasons(l.devicesOf(p))
	return blocked == len(p.Devices)
}
