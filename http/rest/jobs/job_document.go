package jobs

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"mime"
	nethttp "net/http"
	"time"

	"printq/http/access"
	"printq/http/rest/call"
	"printq/node"
	"printq/printer/document"
	"printq/queue"
)

// leaderlessWait is how long a stale read of a document waits for its audit line on a member that knows no leader. Whoever
// saves the documents of the last member waits this long for each.
const leaderlessWait = 500 * time.Millisecond

// document answers with the document of a job, or a range of it. Whoever does not own it has to say why. Anyone may have
// uploaded it, so the headers keep browsers from treating it as a page of this server.
func (h *Handler) document(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency", "why")
	why := q.Text("why")
	job, err := h.FindJob(w, r, q)
	if err != nil {
		return err
	}
	ctx := access.Because(r.Context(), why)
	if err := h.node.Ready(); q.Stale() && err != nil && !errors.Is(err, node.ErrDiskFull) && !errors.Is(err, node.ErrOpenFiles) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, leaderlessWait)
		defer cancel()
	}
	doc, err := h.openDocument(ctx, job)
	if err != nil {
		return err
	}
	defer doc.Close()
	header := w.Header()
	header.Set("Content-Type", job.Format)
	header.Set("Content-Disposition", mime.FormatMediaType("attachment",
		map[string]string{"filename": fmt.Sprintf("job-%d.%s", job.Id, document.Ext(job.Format))}))
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("ETag", `"`+hex.EncodeToString(job.Sha256)+`"`)
	header.Set("Cache-Control", "private, no-cache")
	c := &contentWriter{Response: w}
	nethttp.ServeContent(c, r, "", time.Time{}, doc)
	return c.err
}

func (h *Handler) openDocument(ctx context.Context, job *node.JobStatus) (io.ReadSeekCloser, error) {
	if job.DocumentGone {
		return nil, call.AboutJob(job.Id, fmt.Errorf("%w: job %d: submit it again, or let the printer keep documents for longer",
			queue.ErrDocumentGone, job.Id))
	}
	doc, err := h.node.OpenDocument(ctx, job.Job)
	if err != nil {
		return nil, call.AboutJob(job.Id, err)
	}
	return doc, nil
}

// A contentWriter keeps the errors of http.ServeContent from the client, so that they can be answered as problems.
type contentWriter struct {
	*call.Response
	err error
}

func (c *contentWriter) WriteHeader(status int) {
	switch {
	case status < 400:
		c.Response.WriteHeader(status)
	case status == nethttp.StatusRequestedRangeNotSatisfiable:
		c.err = call.ErrRange
	default:
		c.err = fmt.Errorf("serve the document: status %d", status)
	}
}

func (c *contentWriter) Write(p []byte) (int, error) {
	if c.err != nil {
		return len(p), nil
	}
	return c.Response.Write(p)
}
