package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"printq/http/api"
)

// Get decodes the JSON answer to a GET request into out.
func (c *Client) Get(ctx context.Context, path string, query url.Values, out any) error {
	return c.Call(ctx, &Request{Method: http.MethodGet, Path: path, Query: query}, nil, out)
}

// Cluster returns the cluster as the first server that answers sees it. It needs no quorum.
func (c *Client) Cluster(ctx context.Context) (*api.Cluster, error) {
	v := new(api.Cluster)
	return v, c.Get(ctx, "/v1/cluster", nil, v)
}

// JobPath returns the path of a job.
func JobPath(id uint64) string { return "/v1/jobs/" + strconv.FormatUint(id, 10) }

// PrinterPath returns the path of a printer.
func PrinterPath(name string) string { return "/v1/printers/" + url.PathEscape(name) }

// pollWait is how long a server may delay its answer to a poll. pollPause is the time between polls that it answers at once.
const (
	pollWait  = 20 * time.Second
	pollPause = 50 * time.Millisecond
)

// WaitJob polls a job until it ends, and calls changed, which may be nil, after each change. It returns the job as last
// seen, even with an error.
func (c *Client) WaitJob(ctx context.Context, job *api.Job, changed func(*api.Job)) (*api.Job, error) {
	for !api.Ended(job.State) {
		next := new(api.Job)
		query := url.Values{"index": {strconv.FormatUint(job.Changed, 10)}, "wait": {pollWait.String()}}
		err := c.Call(ctx, &Request{Method: http.MethodGet, Path: JobPath(job.ID), Query: query, Wait: pollWait}, nil, next)
		if err != nil {
			return job, err
		}
		if next.Changed == job.Changed { // a server that is stopping answers at once
			select {
			case <-time.After(pollPause):
			case <-ctx.Done():
				return next, ctx.Err()
			}
		}
		job = next
		if changed != nil {
			changed(job)
		}
	}
	return job, nil
}
