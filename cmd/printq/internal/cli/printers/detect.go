package printers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
)

// parallelDetections is how many addresses are tried at once. It is half of what the leader takes.
const parallelDetections = 32

func detect(ctx context.Context, c *client.Client, what api.Detect) (*api.Detection, error) {
	var d api.Detection
	return &d, c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/printers:detect", Repeatable: true}, what, &d)
}

// detectAll is a fleet.Detector. A refusal concerns one address. Any other failure ends it, since it says nothing about the printers.
func detectAll(ctx context.Context, a *cli.App, c *client.Client, all []api.Detect) ([]fleet.Finding, error) {
	findings := make([]fleet.Finding, len(all))
	if len(all) > parallelDetections {
		fmt.Fprintf(a.Stderr, "Asking %d addresses, %d at a time. One that does not answer takes some seconds.\n", len(all), parallelDetections)
	}
	bar := a.NewBar("addresses", int64(len(all)))
	defer bar.Done()
	var done atomic.Int64
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(parallelDetections)
	for i, what := range all {
		g.Go(func() error {
			d, err := detect(ctx, c, what)
			if err != nil && !isRefusal(err) {
				return fmt.Errorf("nothing was changed: ask %s: %w", what.Address, err)
			}
			findings[i] = fleet.Finding{Detection: d, Err: err}
			n := done.Add(1)
			bar.Set(n, fmt.Sprintf("%d of %d", n, len(all)))
			return nil
		})
	}
	return findings, g.Wait()
}

// isRefusal reports whether the server has refused one request, so that others may still succeed.
func isRefusal(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Status < 500 && p.Status != http.StatusUnauthorized
}
