package access

import (
	"cmp"
	"context"
	"errors"

	"printq/queue"
	"printq/queue/queuepb"
)

// reachesParts reports whether a command also changes the other documents of a job (R19).
func (o subject) reachesParts() bool {
	switch m := o.message.(type) {
	case *queuepb.Cancel:
		return !m.Only
	case *queuepb.Hold, *queuepb.Release, *queuepb.Move, *queuepb.SetJob, *queuepb.Reorder, *queuepb.Resolve:
		return true
	}
	return false
}

// allowParts checks a right for what is left of a job with several documents. That may have been moved to a printer at which
// the caller has no role, while the document that the command names has stayed.
func (g *Gate) allowParts(ctx context.Context, c *Caller, right Right, named *queue.Job) error {
	first, err := g.job(ctx, cmp.Or(named.PartOf, named.Id))
	if errors.Is(err, queue.ErrNoJob) { // then an ended document stands for nothing, and the others are with the named one
		return nil
	}
	if err != nil {
		return err
	}
	if first.More {
		coming := &queue.Job{Id: first.Id, Owner: first.Owner, User: first.User, Sender: first.Sender, Printer: queue.NextPrinter(first)}
		if err := g.allowJob(ctx, c, right, coming, ""); err != nil {
			return err
		}
	}
	for _, id := range append([]uint64{first.Id}, first.Parts...) {
		switch j, err := g.node.Job(id); {
		case errors.Is(err, queue.ErrNoJob):
		case err != nil:
			return err
		case !queue.JobState(j.State).Ended():
			if err := g.allowJob(ctx, c, right, j.Job, ""); err != nil {
				return err
			}
		}
	}
	return nil
}
