package demo

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/http/client"
	"printq/internal/wait"
	"printq/printer/render"
)

// printer is the name of the demo's printer.
const printer = "demo"

// A traffic submits documents and remembers those that were accepted.
type traffic struct {
	client   *client.Client
	renderer *render.Renderer

	mu        sync.Mutex // guards all below
	documents []Document
	accepted  []time.Time // when
}

// submit sends a document, to whichever member answers, until it is accepted.
func (t *traffic) submit(ctx context.Context, s *source) (*api.Job, error) {
	r := &client.Request{
		Method: http.MethodPost, Path: client.PrinterPath(printer) + "/jobs", Key: s.key, Repeatable: true,
		Query:  url.Values{"name": {s.name}, "copies": {strconv.Itoa(s.copies)}, "user": {"demo"}},
		Length: int64(len(s.data)), ContentType: "application/octet-stream",
		Body: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(s.data)), nil },
	}
	job := new(api.Job)
	if err := t.client.Call(ctx, r, nil, job); err != nil {
		return nil, fmt.Errorf("submit %q: %w", s.name, err)
	}
	d, err := s.document(job)
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.documents = append(t.documents, d)
	t.accepted = append(t.accepted, time.Now())
	return job, nil
}

// submitAll submits the documents at a steady pace, and then labels until done is closed.
func (t *traffic) submitAll(ctx context.Context, list []*source, done <-chan struct{}) error {
	const clients = 6
	group, ctx := errgroup.WithContext(ctx)
	next := make(chan *source)
	group.Go(func() error {
		defer close(next)
		return feed(ctx, list, next, done)
	})
	for range clients {
		group.Go(func() error {
			for s := range next {
				if _, err := t.submit(ctx, s); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// feed sends the documents to next, one every 12 ms, and then labels until done is closed.
func feed(ctx context.Context, list []*source, next chan<- *source, done <-chan struct{}) error {
	const maxDocuments = 400
	tick := time.NewTicker(12 * time.Millisecond)
	defer tick.Stop()
	for i := range maxDocuments {
		s := label(i)
		if i < len(list) {
			s = list[i]
		} else if wait.Closed(done) {
			return nil
		}
		select {
		case next <- s:
		case <-ctx.Done():
			return ctx.Err()
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// acceptedSince reports whether a document was accepted after a time.
func (t *traffic) acceptedSince(when time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.accepted) > 0 && t.accepted[len(t.accepted)-1].After(when)
}

// longestGap returns the longest time between two accepted documents.
func (t *traffic) longestGap() (longest time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	slices.SortFunc(t.accepted, time.Time.Compare)
	for i := 1; i < len(t.accepted); i++ {
		longest = max(longest, t.accepted[i].Sub(t.accepted[i-1]))
	}
	return longest
}

// waitForJobs waits until every job has ended, and describes those that were not completed.
func (t *traffic) waitForJobs(ctx context.Context) (failed []string, err error) {
	for _, d := range t.documents {
		job := new(api.Job)
		if err := t.client.Get(ctx, client.JobPath(d.Job), nil, job); err != nil {
			return failed, fmt.Errorf("read job %d: %w", d.Job, err)
		}
		if job, err = t.client.Follow(ctx, job, nil); err != nil {
			return failed, fmt.Errorf("job %d is still %s, %d of %d printed (%s %s): %w",
				job.ID, job.State, job.Printed, job.Units*job.Copies, job.Reason, job.Waits, err)
		}
		if job.State != "completed" {
			failed = append(failed, fmt.Sprintf("job %d is %s: %s", job.ID, job.State, job.Reason))
		}
	}
	return failed, nil
}
