package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// This file is about the sender of a job that has no owner. The member that takes a request decides whether it comes from the
// sender, and says so in Command.as_sender. Whether the job's state leaves it to the sender is decided here, so that an
// operator's hold wins also against a request that was on its way.

// sender returns the record of the client that makes a job; nil if the job has an owner.
func (t *transition) sender() *queuepb.Sender {
	if c := t.origin; t.version >= ClientVersion && c.By == "" && len(c.From) > 0 {
		return &queuepb.Sender{Address: slices.Clone(c.From)}
	}
	return nil
}

// changeOf returns the job that a command holds, releases or changes, or 0. If the command holds it, cause says why.
func changeOf(c *queuepb.Command) (id uint64, holds bool, cause *queuepb.Cause) {
	switch b := c.Body.(type) {
	case *queuepb.Command_Hold:
		return b.Hold.Job, true, b.Hold.Cause
	case *queuepb.Command_SetJob:
		return b.SetJob.Job, b.SetJob.GetHold(), b.SetJob.Cause
	case *queuepb.Command_Release:
		return b.Release.Job, false, nil
	}
	return 0, false, nil
}

// executeGuarded carries out a command, unless a sender would undo a hold that is not its own.
func (t *transition) executeGuarded(c *queuepb.Command) (job uint64, repeated bool, err error) {
	id, holds, cause := changeOf(c)
	if id != 0 && c.AsSender && slices.ContainsFunc(t.sentWith(id), keptFromSender) {
		return id, false, refuse("not-for-sender", id)
	}
	before := t.seq
	if job, repeated, err = t.execute(c); err != nil || !holds || c.AsSender {
		return job, repeated, err
	}
	for _, j := range t.sentWith(id) {
		if !j.Sender.Overruled {
			j.Sender.Overruled = true
			t.rewriteEnded(j)
			if t.seq == before { // its sender had held it already
				t.writeAction("hold", j, cause)
			}
		}
	}
	return job, repeated, nil
}

// sentWith returns the documents of a job that have not ended, and the first if more may come: those take their sender from it.
// It returns none if the job has no sender.
func (t *transition) sentWith(id uint64) []*job {
	j := t.find(id)
	switch {
	case j == nil || j.Sender == nil || j.Joined == nil && j.state().Ended():
		return nil
	case j.Joined == nil:
		return []*job{j}
	}
	list := t.liveDocuments(j, t.firstOf(j))
	if first := t.stillOpen(j); first != nil && first.state().Ended() {
		list = append(list, first)
	}
	return list
}

// keptFromSender reports whether a job waits for anything but its sender's word, or was ever held by somebody else.
func keptFromSender(j *job) bool {
	switch {
	case j.Sender.Overruled:
		return true
	case j.state() != Held || j.incoming():
		return false
	}
	return j.printer.HoldNew || j.Reason != reasonHold && j.Reason != reasonDuplicate
}
