package ipp

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/node"
	"printq/queue"
)

// fetchTimeout is how long the document of a Print-URI or Send-URI may take to arrive, while the client waits.
const fetchTimeout = 5 * time.Minute

// fetchDocument turns an operation that carries a document into one that names it by document-uri. The document is fetched
// only once the rest of the request is known to be valid, and stored before the response, so a status means the same for both.
func (h *Handler) fetchDocument(op operation) operation {
	return func(ctx context.Context, q *request, t target) (*response, error) {
		uri, given, errURI := valueOf[goipp.String](q.operation, "document-uri", goipp.TagURI)
		last, _, errLast := valueOf[goipp.Boolean](q.operation, "last-document", goipp.TagBoolean)
		if err := cmp.Or(errURI, errLast); err != nil {
			return nil, err
		}
		_, err := q.body.Peek(1)
		switch {
		case err != io.EOF:
			return nil, badRequest("the request must not carry a document, because document-uri names one")
		case !given && bool(last): // closes the job (RFC 8011 §4.3.2)
			return op(ctx, q, t)
		case !given:
			return nil, badRequest("document-uri is missing")
		}
		fetchCtx, cancel := context.WithTimeout(ctx, fetchTimeout)
		defer cancel()
		d, err := h.findDocument(fetchCtx, q.base, string(uri))
		if err != nil {
			return nil, err
		}
		defer d.close()
		q.body = bufio.NewReaderSize(d, 4096)
		return op(ctx, q, t)
	}
}

// findDocument checks that a document may be read, without reading it yet: it is one of this cluster's own, or at a place that
// Options.Fetch allows.
func (h *Handler) findDocument(ctx context.Context, b base, uri string) (*lazyDocument, error) {
	job, own := h.parseDocumentURI(b, uri)
	if !own {
		if err := h.options.Fetch.Check(uri); err != nil {
			return nil, fetchError(err)
		}
		return &lazyDocument{open: func() (io.ReadCloser, error) { return h.options.Fetch.Open(ctx, uri) }}, nil
	}
	j, err := h.targetJob(ctx, target{job: job})
	if errors.Is(err, queue.ErrNoJob) {
		return nil, fetchError(err)
	}
	if err == nil {
		err = h.options.Access.MayRead(ctx, j.Job)
	}
	return &lazyDocument{open: func() (io.ReadCloser, error) { return h.openDocument(ctx, j) }}, err
}

// parseDocumentURI returns the job whose document a URI names in the way of package http (/v1/jobs/ID/document), at the address
// that the client uses for this member or at another member's.
func (h *Handler) parseDocumentURI(b base, uri string) (job uint64, ok bool) {
	u, err := url.Parse(uri)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.User != nil {
		return 0, false
	}
	host := newBase(u.Host, u.Scheme == "https").host
	isMember := func(m node.MemberStatus) bool { return m.HTTP == host }
	if !strings.EqualFold(host, b.host) && !slices.ContainsFunc(h.node.Cluster().Members, isMember) {
		return 0, false
	}
	id, ok := strings.CutPrefix(u.Path, "/v1/jobs/")
	id, ok2 := strings.CutSuffix(id, "/document")
	job, err = strconv.ParseUint(id, 10, 31)
	return job, ok && ok2 && err == nil && job > 0
}

// openDocument opens a job's document, or says why there is none.
func (h *Handler) openDocument(ctx context.Context, j *node.JobStatus) (io.ReadCloser, error) {
	switch {
	case j.DocumentGone:
		return nil, fail(goipp.StatusErrorNotPossible, "job %d: %v", j.Id, queue.ErrDocumentGone)
	case j.Bytes == 0:
		return nil, fail(goipp.StatusErrorNotPossible, "job %d has no document yet", j.Id)
	}
	return h.node.OpenDocument(ctx, j.Job)
}

// A lazyDocument is opened by the first Read.
type lazyDocument struct {
	open func() (io.ReadCloser, error)
	body io.ReadCloser
	err  error
}

func (d *lazyDocument) Read(p []byte) (n int, err error) {
	if d.body == nil && d.err == nil {
		d.body, d.err = d.open()
	}
	if d.err == nil {
		n, d.err = d.body.Read(p)
	}
	if d.err != nil && d.err != io.EOF {
		return n, fetchError(d.err)
	}
	return n, d.err
}

func (d *lazyDocument) close() {
	if d.body != nil {
		d.body.Close()
	}
}

// fetchError gives an error the status code for a document that could not be fetched.
func fetchError(err error) error {
	if errors.Is(err, intake.ErrFetchScheme) {
		return fail(goipp.StatusErrorURIScheme, "%v", err)
	}
	return fail(goipp.StatusErrorDocumentAccess, "%v", err)
}
