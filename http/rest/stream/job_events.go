package stream

import (
	"fmt"
	nethttp "net/http"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/history"
)

// linesAtOnce is how many lines are read from the node at a time.
const linesAtOnce = 512

// events answers with the log lines about a job as NDJSON, from its submit until its record is deleted. If the first ones are
// no longer kept, it starts with the oldest that is. With history, it adds the first line of each reprint. Commands that came
// too late to affect the job are only in /v1/log.
func (h *Handler) events(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency", "history")
	reprints := q.Flag("history")
	job, err := h.jobs.FindJob(w, r, q)
	if err != nil {
		return err
	}
	if err := h.Access.CheckJob(r.Context(), access.Trace, job.Job); err != nil {
		return err
	}
	log := h.history.Reader(r.Context())
	defer log.Rest()
	w.Header().Set("Content-Type", api.TypeNDJSON)
	w.Header().Set("Cache-Control", "no-store")
	flushed := false
	for line := range log.Forward(log.StartOfJob(job.Id), log.End, log.JobSieve(job.Id)) {
		if history.Deletes(line, job.Id) {
			break
		}
		if line.Job == job.Id || reprints && history.Reprints(line, job.Id) {
			log.Rest()
			fmt.Fprintf(w, "%s\n", line.JSON)
			if !flushed { // printq job show needs only the first line, and the search for the others can take seconds
				_ = nethttp.NewResponseController(w).Flush() // if the client is gone, the context ends the search
				flushed = true
			}
		}
	}
	return log.Err()
}
