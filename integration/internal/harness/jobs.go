package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"printq/http/api"
)

// Send sends a document until it is acknowledged, and checks the acknowledgement.
func (d *Document) Send(ctx context.Context, c *Client) (*api.Job, error) {
	return d.SendAs(ctx, c, d.Request())
}

// SendAs sends a document with a request of another form. Only one goroutine may send a document.
func (d *Document) SendAs(ctx context.Context, c *Client, r *Request) (*api.Job, error) {
	_, b, err := c.Do(ctx, r)
	if err != nil {
		return nil, fmt.Errorf("submit %q: %w", d.Name, err)
	}
	job := new(api.Job)
	if err := json.Unmarshal(b, job); err != nil {
		return nil, fmt.Errorf("submit %q: %w", d.Name, err)
	}
	return job, d.Acknowledged(job)
}

// Acknowledged checks that a job matches the document, and records its ID.
func (d *Document) Acknowledged(job *api.Job) error {
	sum, err := d.Data.SHA256()
	if err != nil {
		return err
	}
	if job.ID == 0 || job.SHA256 != sum || job.Bytes != uint64(d.Data.Size) || int(job.Units) != len(d.Pages) || int(job.Copies) != d.Copies {
		return fmt.Errorf("the acknowledgement of %q does not match the document: %+v", d.Name, job)
	}
	d.Job, d.acked = job.ID, time.Now()
	return nil
}

// WaitJob waits until wanted reports true for the job.
func (c *Client) WaitJob(ctx context.Context, id uint64, wanted func(*api.Job) bool) (*api.Job, error) {
	r := &Request{Method: http.MethodGet, Path: fmt.Sprintf("/v1/jobs/%d", id)}
	for {
		header, b, err := c.Do(ctx, r)
		if err != nil {
			return nil, err
		}
		job := new(api.Job)
		if err := json.Unmarshal(b, job); err != nil {
			return nil, err
		}
		if wanted(job) {
			return job, nil
		}
		if api.Ended(job.State) {
			return job, fmt.Errorf("job %d ended too early: it is %s (%s), with %d units out", id, job.State, job.Reason, job.Printed)
		}
		r.Query = url.Values{"index": {header.Get(api.HeaderIndex)}, "wait": {"3s"}}
	}
}

// Out waits until the given number of units is out.
func (c *Client) Out(ctx context.Context, id uint64, units uint32) (*api.Job, error) {
	return c.WaitJob(ctx, id, func(j *api.Job) bool { return j.Printed >= units })
}

// Ended reports whether a job has ended. It is a condition for WaitJob.
func Ended(j *api.Job) bool { return api.Ended(j.State) }

// Metric returns the sum of a metric's samples at the member that the client talks to.
func (c *Client) Metric(ctx context.Context, name string) (float64, error) {
	_, b, err := c.Do(ctx, &Request{Method: http.MethodGet, Path: "/metrics"})
	if err != nil {
		return 0, err
	}
	sum := 0.0
	for line := range strings.Lines(string(b)) {
		series, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if base, _, _ := strings.Cut(series, "{"); base != name {
			continue
		}
		v, err := strconv.ParseFloat(value, 64)
		if err != nil {
			return 0, fmt.Errorf("metric %q: %w", line, err)
		}
		sum += v
	}
	return sum, nil
}
