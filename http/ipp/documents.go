package ipp

import (
	"cmp"
	"context"
	"errors"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// documents returns the documents of a job (PWG 5100.5), each as the job that prints it: the first is the job itself, and each
// further document became a job of its own. One whose job is no longer kept is nil.
func (h *Handler) documents(j *node.JobStatus) ([]*node.JobStatus, error) {
	if j.Bytes == 0 {
		return nil, nil
	}
	all := []*node.JobStatus{j}
	for _, id := range j.Parts {
		part, err := h.node.Job(id)
		if errors.Is(err, queue.ErrNoJob) {
			part, err = nil, nil
		}
		if err != nil {
			return nil, err
		}
		all = append(all, part)
	}
	return all, nil
}

// currentDocument returns the document that says how far a job has come: the first that has not ended, or else the last.
func (h *Handler) currentDocument(j *node.JobStatus) (*node.JobStatus, error) {
	if len(j.Parts) == 0 || !queue.JobState(j.State).Ended() {
		return j, nil
	}
	all, err := h.documents(j)
	for _, d := range all {
		if d != nil && queue.JobState(j.State).Ended() {
			j = d
		}
	}
	return j, err
}

// A jobDocument is one document of a job.
type jobDocument struct {
	job    *node.JobStatus // the job that it belongs to
	prints *node.JobStatus // the job that prints it
	number int             // from 1
}

// targetDocument returns the document that job-id and document-number name. Without document-number it is the default, if
// that is not 0.
func (h *Handler) targetDocument(ctx context.Context, q *request, t target, defaultNumber int) (*jobDocument, error) {
	n, given, err := valueOf[goipp.Integer](q.operation, "document-number", goipp.TagInteger)
	switch {
	case err != nil:
		return nil, err
	case !given && defaultNumber == 0:
		return nil, badRequest("document-number is missing")
	case !given:
		n = goipp.Integer(defaultNumber)
	}
	j, err := h.targetJob(ctx, t)
	if err != nil {
		return nil, err
	}
	all, err := h.documents(j)
	if err != nil {
		return nil, err
	}
	if n < 1 || int(n) > len(all) || all[n-1] == nil {
		return nil, fail(goipp.StatusErrorNotFound, "job %d has no document %d", j.Id, n)
	}
	return &jobDocument{j, all[n-1], int(n)}, nil
}

func (h *Handler) getDocumentAttributes(ctx context.Context, q *request, t target) (*response, error) {
	r, err := q.requestedAttributes("all")
	if err != nil {
		return nil, err
	}
	d, err := h.targetDocument(ctx, q, t, 0)
	if err != nil {
		return nil, err
	}
	return successful(nil, documentGroup(q, r, d)), nil
}

func (h *Handler) getDocuments(ctx context.Context, q *request, t target) (*response, error) {
	r, errRequested := q.requestedAttributes("document-number")
	limit, errLimit := q.limit()
	if err := cmp.Or(errRequested, errLimit); err != nil {
		return nil, err
	}
	j, err := h.targetJob(ctx, t)
	if err != nil {
		return nil, err
	}
	all, err := h.documents(j)
	if err != nil {
		return nil, err
	}
	a := successful(nil)
	for i, d := range all {
		if d != nil && len(a.groups) < limit {
			a.groups.Add(documentGroup(q, r, &jobDocument{j, d, i + 1}))
		}
	}
	return a, nil
}

// documentGroup returns the requested attributes of a document.
func documentGroup(q *request, r requested, d *jobDocument) goipp.Group {
	attrs := []goipp.Attribute{
		integers("document-number", d.number), names("document-name", d.prints.Name), documentFormat(d.prints),
		enums("document-state", int(d.prints.State)), keywords("document-state-reasons", jobStateReasons(d.prints.Job)...),
		integers("document-job-id", int(d.job.Id)), uris("document-job-uri", q.base.job(d.job.Id)),
		uris("document-printer-uri", q.base.printer(d.prints.Printer)),
		boolean("last-document", d.number == 1+len(d.job.Parts) && !d.job.More), keywords("compression", "none"),
		integers("k-octets", kOctets(d.prints)), charsets("attributes-charset", "utf-8"),
		languages("attributes-natural-language", "en"),
	}
	if each, completed := impressions(d.prints.Job); each == 0 {
		attrs = append(attrs, outOfBand("impressions", goipp.TagNoValue), outOfBand("impressions-completed", goipp.TagNoValue))
	} else {
		attrs = append(attrs, integers("impressions", each), integers("impressions-completed", completed))
	}
	times := jobTimes(d.prints)
	times[0].Name = "printer-up-time" // a job has it as job-printer-up-time
	attrs = q.withoutSecrets(d.prints, r.of(attributeGroup{"document-description", append(attrs, times...)}))
	return goipp.Group{Tag: goipp.TagDocumentGroup, Attrs: attrs}
}

// cancelDocument cancels the job that prints the document, and lets the others go on.
func (h *Handler) cancelDocument(ctx context.Context, q *request, t target) (*response, error) {
	d, err := h.targetDocument(ctx, q, t, 0)
	if err != nil {
		return nil, err
	}
	return h.changeJob(ctx, q, target{job: d.prints.Id}, func(id uint64, c *queuepb.Cause) *queuepb.Command {
		cmd := intake.Cancel(id, c)
		cmd.GetCancel().Only = d.prints.Joined != nil
		return cmd
	})
}

// setDocumentAttributes sets document-name, which is the name of the job that prints the document.
func (h *Handler) setDocumentAttributes(ctx context.Context, q *request, t target) (*response, error) {
	if len(q.document) == 0 {
		return nil, badRequest("the request has no document attributes to set")
	}
	var notSettable goipp.Attributes
	for _, a := range q.document {
		if a.Name != "document-name" {
			notSettable.Add(outOfBand(a.Name, goipp.TagNotSettable))
		}
	}
	if notSettable != nil {
		return nil, &failure{goipp.StatusErrorAttributesNotSettable, "only the name of a document can be changed", notSettable}
	}
	name, err := textOf(q.document, "document-name")
	if err != nil {
		return nil, err
	}
	if name == "" {
		return nil, unsupported(*find(q.document, "document-name"))
	}
	d, err := h.targetDocument(ctx, q, t, 0)
	if err != nil {
		return nil, err
	}
	return h.changeJob(ctx, q, target{job: d.prints.Id}, func(id uint64, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Name: &name, Cause: c}}}
	})
}
