package sim

import (
	"time"

	"printq/node"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// In a plan with Ports, printq knows no reset for any document. A printer keeps the part of a torn job until a person restarts it.

func (t *tray) atPort() bool { return t.w.plan.Ports && (t.kind == Blind || t.kind == Head) }

func (t *tray) tear(attempt uint64) {
	if t.atPort() {
		t.tornAttempt = attempt
		t.w.counts.add("port: job torn, " + t.kind.String())
	}
}

// checkPort returns the error with which the driver of a port refuses a job. It knows only what the log has told it.
func (t *tray) checkPort(torn bool, format string) error {
	if !t.atPort() || !torn || format == "" {
		return nil
	}
	return &device.Trouble{Reason: queue.RestartNeeded}
}

// checkRestarted checks that a unit does not follow the part of a torn job (invariant 5).
func (t *tray) checkRestarted(job uint64) {
	if t.tornAttempt != 0 {
		t.w.violated(5, "device %d gets job %d, but still has a part of attempt %d", t.number, job, t.tornAttempt)
	}
}

// attendPorts simulates a person who regularly visits all printers.
func (w *World) attendPorts() {
	w.after(w.between(2*time.Second, 6*time.Second), func() {
		for _, p := range w.committed.state.Printers() {
			for _, id := range p.Devices {
				w.restartPort(p.Name, id)
			}
		}
		w.attendPorts()
	})
}

// restartPort restarts a device that asks for it. The person confirms that twice, the second time much later.
func (w *World) restartPort(printer string, id uint64) {
	state := w.committed.state
	d, request := state.Drive(id), state.Device(id).AwaitsRestart
	if d.Reason != queue.RestartNeeded || request == 0 {
		return
	}
	if d.Work != nil && !d.Work.Stopping && !state.NeedsPerson(d.Work.Job) {
		w.violated(waitsInvariant, "job %d waits for a restart, and there is no alarm", d.Work.Job)
	}
	if d.OutOfOrder {
		w.counts.add("port: restarted while its pool prints")
	}
	w.trayOfDevice(id).tornAttempt = 0
	w.counts.add("port: restarted")
	confirm := func() {
		if m := w.anyMember(); m != nil {
			resume := &queuepb.ResumePrinter{Name: printer, Restarted: request}
			m.propose(&queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: resume}}, nil, func(node.Answer, error) {})
		}
	}
	confirm()
	w.after(w.between(0, 20*time.Second), confirm)
}
