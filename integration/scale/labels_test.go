package scale

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestManyLabels prints 1,800 labels of 1 KiB, most of them in batches, through all members. PRINTQ_LONG=1 makes it
// 10,000.
func TestManyLabels(t *testing.T) {
	t.Parallel()
	const ofEach = 500
	batches, single := 3, 300
	if testsize.Long() {
		batches, single = 16, 2000
	}
	ctx := harness.Within(t, 120*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "labels", "")
	began := time.Now()
	group, sending := errgroup.WithContext(ctx)
	for i := range harness.ClusterSize {
		via := c.Members[i].Client
		group.Go(func() error {
			for n := i; n < batches; n += harness.ClusterSize {
				if err := submitBatch(sending, c, via, "labels", n*ofEach, ofEach); err != nil {
					return err
				}
			}
			return nil
		})
		for k := range 3 {
			group.Go(func() error {
				for n := 3*i + k; n < single; n += 3 * harness.ClusterSize {
					if err := c.Submit(sending, via, harness.Label("labels", batches*ofEach+n, 1<<10)); err != nil {
						return err
					}
				}
				return nil
			})
		}
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	count := len(c.Acknowledged())
	t.Logf("%d labels acknowledged after %v: %s", count, harness.Since(began), rate(count, harness.Since(began)))
	c.Settle(ctx, c.Acknowledged())
	t.Logf("all out after %v: %s", harness.Since(began), rate(count, harness.Since(began)))
	c.Audit(ctx)
}

func rate(n int, d time.Duration) string { return fmt.Sprintf("%.0f/s", float64(n)/d.Seconds()) }

// submitBatch submits count labels to a printer in one request.
func submitBatch(ctx context.Context, c *harness.Cluster, via *harness.Client, printer string, first, count int) error {
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	var labels []*harness.Document
	for n := range count {
		d := harness.Label(printer, first+n, 1<<10)
		labels = append(labels, d)
		part, err := w.CreatePart(textproto.MIMEHeader{
			"Content-Disposition": {`form-data; name="file"; filename=` + strconv.Quote(d.Name)}, api.HeaderKey: {d.Key},
		})
		if err != nil {
			return err
		}
		if err := harness.CopyTo(part, d.Data); err != nil {
			return err
		}
	}
	if err := w.Close(); err != nil {
		return err
	}
	_, answer, err := via.Do(ctx, &harness.Request{
		Method: http.MethodPost, Path: harness.JobsPath(printer) + ":batch", ContentType: w.FormDataContentType(),
		Body: harness.InMemory(b.Bytes()), Timeout: 30 * time.Second,
	})
	if err != nil {
		return err
	}
	return takeBatch(c, answer, labels)
}

func takeBatch(c *harness.Cluster, answer []byte, labels []*harness.Document) error {
	var items []api.BatchItem
	if err := json.Unmarshal(answer, &items); err != nil {
		return err
	}
	if len(items) != len(labels) {
		return fmt.Errorf("a batch of %d has %d answers", len(labels), len(items))
	}
	for i, item := range items {
		if item.Status != http.StatusCreated {
			return fmt.Errorf("label %d of a batch: status %d: %w", i+1, item.Status, item.Problem)
		}
		if err := labels[i].Acknowledged(item.Job); err != nil {
			return err
		}
	}
	c.Remember(labels...)
	return nil
}
