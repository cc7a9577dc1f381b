package ipp

import (
	"context"

	"printq/printer/device"
	"printq/queue"
)

// recallLimit bounds each list of jobs that recall asks for. Printers keep far fewer.
const recallLimit = 1000

// recall returns the jobs that are asked about and that the printer still lists. A printer forgets jobs, so it may have
// printed others, too.
func (p *Printer) recall(ctx context.Context, asked *queue.Recall) (traces []device.Trace, err error) {
	c, err := p.connect()
	if err != nil {
		return nil, err
	}
	for _, which := range []string{"not-completed", "completed"} {
		jobs, err := c.getJobs(ctx, which, recallLimit)
		if err != nil && statusOf(err) == 0 { // a printer may refuse to list jobs
			return nil, err
		}
		for _, s := range jobs[:min(len(jobs), recallLimit)] {
			job, attempt, ours := device.ParseTitle(s.name, asked.Cluster)
			if !ours || job > asked.Job || attempt < asked.Attempt || s.state != completed && !s.hasDocument() {
				continue
			}
			trace := device.Trace{Job: job, Attempt: attempt}
			if s.state == completed && !s.hasReason("job-completed-with-errors") && !s.unreadable() {
				trace.Sides = max(0, s.impressions)
			}
			traces = append(traces, trace)
		}
	}
	return traces, nil
}
