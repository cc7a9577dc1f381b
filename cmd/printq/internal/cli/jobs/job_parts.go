package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

// reportParts follows an action on jobs. It says what has become of the other documents that were sent with them.
func reportParts(ctx context.Context, a *cli.App, c *client.Client, jobs ...api.Job) {
	shown := map[uint64]bool{}
	for _, j := range jobs {
		shown[j.ID] = true
	}
	for _, j := range jobs {
		var states []string
		var others []api.Job
		for _, id := range documentsOf(ctx, c, &j) {
			var other api.Job
			// The action is done. A document that cannot be read, or is no longer kept, does not make it fail.
			if !shown[id] && c.Get(ctx, client.JobPath(id), nil, &other) == nil {
				states, others = append(states, fmt.Sprintf("job %d is %s at %s", id, other.State, other.Printer)), append(others, other)
			}
			shown[id] = true
		}
		if states != nil {
			fmt.Fprintf(a.Stderr, "printq: sent as one with job %d: %s\n", j.ID, strings.Join(states, ", "))
			warnStopping(a, others...)
		}
	}
}

// documentsOf returns the jobs that print the documents of j's job, in order.
func documentsOf(ctx context.Context, c *client.Client, j *api.Job) []uint64 {
	first := j
	if j.PartOf != 0 {
		if first = new(api.Job); c.Get(ctx, client.JobPath(j.PartOf), nil, first) != nil {
			return nil
		}
	}
	return slices.Concat([]uint64{first.ID}, first.Parts)
}

// jobNames returns "job 1, job 2".
func jobNames(ids []uint64) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = fmt.Sprint("job ", id)
	}
	return strings.Join(names, ", ")
}
