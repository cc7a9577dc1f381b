package sim

import (
	"errors"
	"time"

	"printq/printer"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file has an administrator who checks printers, the driver's side of that, and the invariant of rule R22. A check leaves no
// simulated paper: the invariant is about when it may use its device.
const checkInvariant = 30

// A checkFacts is what is known about a job that checks a printer.
type checkFacts struct {
	token            queue.Token // of its attempt; zero: it has not begun
	ran, ranToItsEnd bool
}

// checkPrinters starts a check every few seconds while the faults last. Other clients act on its job as on any.
func (c *clients) checkPrinters() {
	w := c.w
	if w.healed {
		return
	}
	if drives := w.committed.drives; len(drives) > 0 {
		d := drives[w.random.IntN(len(drives))]
		c.command(&queuepb.Command{Body: &queuepb.Command_CheckPrinter{CheckPrinter: &queuepb.CheckPrinter{Printer: d.Printer, Device: d.Device}}})
	}
	w.after(w.between(0, 6*time.Second), c.checkPrinters)
}

// runCheck is the operation RunCheck.
func (s *simDriver) runCheck(h *deviceHandler, x *execution) {
	w, job := s.w, x.op.Work.Job
	facts := w.committed.jobs[job].check
	if facts.ran || facts.token != x.op.Token {
		w.violated(checkInvariant, "check %d runs again, or under %v although it began under %v", job, x.op.Token, facts.token)
	}
	facts.ran = true
	var talk func()
	talk = func() {
		if x.done {
			return
		}
		err := s.maySend(x, true)
		switch {
		case err != nil:
		case h.tray.broken():
			err = errors.New("the printer cannot be reached")
		case !w.oneIn(12):
			s.m.after(w.between(0, 500*time.Millisecond), talk)
			return
		default:
			facts.ranToItsEnd = true
		}
		s.finish(h, x, printer.Result{ID: x.op.ID, Err: err})
	}
	talk()
}

// observeCheck checks the lines of a check: it begins once, at its own device, and ends together with its claim.
func (h *committedLog) observeCheck(l line, j *jobHistory) {
	if l.Type == "check" {
		j.check = &checkFacts{}
	}
	if j.check == nil {
		return
	}
	job, c := h.job(l.Job), j.check
	switch l.Type {
	case "check", "cancel", "checked", "expire":
	case "start":
		d := h.drive(l.Device)
		if c.token != (queue.Token{}) || l.Device != job.ChecksDevice || h.routes[d.Printer].Paused {
			h.w.violated(checkInvariant, "check %d of device %d begins again, elsewhere or in a pause: %s", l.Job, job.ChecksDevice, describe(*d))
		}
		c.token = d.Token
	case "usage":
		begun := c.token != (queue.Token{})
		if begun {
			h.w.counts.add("check ends: " + l.Reason)
		}
		if d := h.drive(job.ChecksDevice); begun && d != nil && d.Token == c.token || l.Ended == "completed" && !c.ranToItsEnd || l.Sides != 0 {
			h.w.violated(checkInvariant, "check %d ends without its claim or its run, or with paper: %+v", l.Job, l)
		}
	case "report": // of its device
	default:
		h.w.violated(checkInvariant, "check %d is treated like a document: %+v", l.Job, l)
	}
}

// takesTurns reports whether a device also gets the waiting jobs of its printer. One on standby or of a redirected printer may not.
func (h *committedLog) takesTurns(device uint64) bool {
	at := h.drive(device).Printer
	return h.routes.host(at) == at && h.w.plan.Pooling != "standby"
}

// namesCheck reports whether an object of the clients' histories is a check.
func (h *committedLog) namesCheck(object string) bool {
	id, isJob := jobID(object)
	return isJob && h.jobs[id] != nil && h.jobs[id].check != nil
}
