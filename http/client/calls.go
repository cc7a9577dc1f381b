package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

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
