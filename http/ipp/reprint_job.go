package ipp

import (
	"bufio"
	"context"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/queue"
	"printq/queue/queuepb"
)

// reprintJob copies an ended job to a new one, and answers with that.
func (h *Handler) reprintJob(ctx context.Context, q *request, t target) (*response, error) {
	a, err := h.proposeForJob(ctx, q, t, func(id uint64, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: id, Cause: c}}}
	})
	if err != nil {
		return nil, err
	}
	return h.jobResponse(q, a.Job, nil), nil
}

// resubmitJob is reprintJob with other job attributes. The queue copies a job only as it is, so this prints the old document as
// if the client had sent it.
func (h *Handler) resubmitJob(ctx context.Context, q *request, t target) (*response, error) {
	if len(q.job) == 0 {
		return h.reprintJob(ctx, q, t)
	}
	j, err := h.targetJob(ctx, t)
	if err != nil {
		return nil, err
	}
	if !queue.JobState(j.State).Ended() {
		return nil, fail(goipp.StatusErrorNotPossible, "job %d is %s: only an ended job can be printed again", j.Id, queue.JobState(j.State))
	}
	document, err := h.openDocument(ctx, j)
	if err != nil {
		return nil, err
	}
	defer document.Close()
	q.body = bufio.NewReaderSize(document, 4096)
	q.copyFrom(j.Job)
	q.resubmits = true
	return h.printJob(ctx, q, target{printer: j.Printer})
}

// copyFrom adds the attributes of an old job that the request does not give itself. media and media-col stand for the same, so
// either replaces both.
func (q *request) copyFrom(j *queue.Job) {
	media := find(q.job, "media") != nil || find(q.job, "media-col") != nil
	for _, a := range append(optionAttributes(j.Options), integers("copies", int(max(j.Copies, 1))), integers("job-priority", int(j.Priority))) {
		if find(q.job, a.Name) == nil && !(media && strings.HasPrefix(a.Name, "media")) {
			q.job.Add(a)
		}
	}
	q.operation = slices.DeleteFunc(q.operation, func(a goipp.Attribute) bool { return a.Name == "document-format" || a.Name == "compression" })
	q.operation.Add(mimeTypes("document-format", j.Format))
	if find(q.operation, "job-name") == nil {
		q.operation.Add(names("job-name", j.Name))
	}
}
