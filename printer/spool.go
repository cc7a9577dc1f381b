package printer

import (
	"printq/printer/device"
	"printq/printer/internal/collate"
	"printq/queue"
	"printq/queue/queuepb"
)

// Reasons why an attempt ended at the device although nobody here asked for it, for Done.failure.
const (
	failureCanceled = "canceled-at-device"
	failureAborted  = "aborted-by-device"
)

// spool goes on with a job on a device that takes whole jobs and keeps a record of them. The device creates an
// empty job; the log records its ID (Remote); only then the document goes to that ID, and the driver follows the
// job to its end.
func (p *planner) spool(w *queue.Work) {
	switch {
	case p.session.ended.attempt == w.Attempt:
		p.remoteEnded(w)
	case p.stops(w):
		p.cancel(w)
	case w.Remote != "":
		p.recordProgress(w)
		if p.drain {
			p.stopOperation()
		}
		p.begin(p.remoteOperation(FollowJob, w))
	case p.drain: // without an ID in the log, the next leader knows that no document was sent
	case p.session.created.attempt == w.Attempt:
		p.propose(remote, &queuepb.Command{Body: &queuepb.Command_Remote{Remote: &queuepb.Remote{
			Device: p.drive.Device, Token: p.token(), Attempt: w.Attempt, Id: p.session.created.id, Last: uint32(p.session.created.last),
		}}})
	case !p.yieldStuck(w):
		p.begin(p.remoteOperation(CreateJob, w))
	}
}

func (p *planner) remoteOperation(kind Kind, w *queue.Work) *Operation {
	op := &Operation{Kind: kind, Work: w, Cluster: p.drive.Cluster, Remote: w.Remote, Delivered: w.Sent >= lastUnit(w)}
	if p.remoteLast(w) != 0 {
		op.Work, op.OneCopy = oneCopy(w, w.Start), true
	} else if p.mustExpandCopies(w) {
		op.ExpandCopies, op.PagesPerSet = true, p.pagesPerSet(w)
	}
	return op
}

// mustExpandCopies reports whether the device makes fewer copies than are left.
func (c *Core) mustExpandCopies(w *queue.Work) bool {
	left := w.Copies - w.Start/w.Units
	streamed := c.drawing(w) != nil || collate.Needed(w.Format)
	return w.Start%w.Units == 0 && left > 1 && (streamed || w.Order().Uncollated() || left > c.session.state.Copies)
}

func (p *planner) cancel(w *queue.Work) {
	switch {
	case !p.stopOperation():
	case w.Remote == "": // there was no ID to send the document to
		p.endEarly(w, p.unitsOut())
	default:
		p.begin(p.remoteOperation(CancelJob, w))
	}
}

// remoteEnded records how the job ended at the device: first what is out, then what is not known.
func (p *planner) remoteEnded(w *queue.Work) {
	e := p.session.ended
	known := e.Known || e.End == device.Untouched
	switch {
	case e.End == device.Completed && e.Known:
		p.complete(w)
	case p.stops(w):
		if !known {
			p.session.unclear = w.Attempt
		}
		p.endEarly(w, p.unitsOut())
	case e.End == device.Untouched && p.unitsOut() == w.Start:
		p.yield(w)
	case known:
		p.session.failed = failedAttempt{attempt: w.Attempt, reason: failureAborted}
		if e.End == device.Canceled {
			p.session.failed.reason = failureCanceled
		}
		p.endEarly(w, p.unitsOut())
	default:
		p.propose(doubtful, &queuepb.Command{Body: &queuepb.Command_Doubtful{Doubtful: &queuepb.Doubtful{
			Device: p.drive.Device, Token: p.token(), Attempt: w.Attempt, Units: uint32(p.unitsOut()), Why: truncate(e.doubt()),
		}}})
	}
}

// doubt says in a sentence why nobody knows what came out.
func (e ended) doubt() string {
	var why string
	switch e.End {
	case device.Gone:
		why = "the printer no longer knows the job"
	case device.Canceled:
		why = "the job was canceled at the printer"
	case device.Aborted:
		why = "the printer aborted the job"
	case device.Completed:
		why = "the printer may not have received the whole document"
	}
	if e.Detail != "" {
		why += ": " + e.Detail
	}
	return why
}
