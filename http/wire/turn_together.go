package wire

import "context"

// maxTogether is how many jobs share a turn at most.
const maxTogether = 256

// An offer is a job that an earlier connection may handle together with its own.
type offer struct {
	job     any // nil: none
	drained bool
}

// Together has a job handled in its turn, or returns the error of ctx. Drained says that the caller has not read beyond the job.
//
// The connection whose turn it is calls handle with its own job, followed by the jobs that wait directly behind it. Handle returns
// the number of jobs that it handled from the start of that list, which must be at least 1. The other jobs continue to wait.
func Together[Job any](ctx context.Context, p *Place, job Job, drained bool, handle func([]Job) int) error {
	if now, err := p.await(ctx, offer{job, drained}); err != nil || now == served {
		return err
	}
	jobs := []Job{job}
	var followers []*Place
	p.update(func() {
		for last := p; len(jobs) < maxTogether && last.element.Next() != nil; {
			next := last.element.Next().Value.(*Place)
			job, offered := next.offer.job.(Job)
			if next.state != waiting || !offered || !drained || !last.hasEnded() { // another job of last would come first
				return
			}
			next.setState(carried)
			jobs = append(jobs, job)
			followers = append(followers, next)
			last = next
			drained = next.offer.drained
		}
	})
	handled := handle(jobs)
	for i, f := range followers {
		to := waiting
		if i+1 < handled {
			to = served
		}
		f.update(func() { f.setState(to) })
	}
	return nil
}

func (p *Place) hasEnded() bool {
	p.complete = p.complete || atEnd(p.conn)
	return p.complete
}
