package campaign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A printShop is a set of printers, and the customers who submit, cancel, hold, release, move and reprint jobs there.
type printShop struct {
	cluster  *harness.Cluster
	printers []string

	mu sync.Mutex
	// Guarded by mu: the documents that were acknowledged, and the number of requests of each kind.
	promises []*promise
	asked    map[string]int
	// The number of requests whose outcome stayed unknown.
	doubts int
}

func (s *printShop) keep(p *promise) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.promises = append(s.promises, p)
}

func (s *printShop) note(what string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.asked[what]++
}

// A customer is one client of the print shop.
type customer struct {
	*printShop
	*harness.Client
	load *harness.Load
}

// visit submits a document, and in about half of the cases does one more thing with it.
func (s *printShop) visit(ctx context.Context, l *harness.Load, n int) error {
	k := customer{s, s.cluster.ClientOf(s.cluster.Members...), l}
	k.Turn.Store(rand.Uint32N(harness.ClusterSize)) // each starts with another member
	defer k.leave()
	printer := s.printers[rand.IntN(len(s.printers))]
	p := promised(s.document(printer, n))
	r := p.Request()
	plan := rand.IntN(100)
	if plan >= 30 && plan < 36 {
		r.Query.Set("hold", "true")
		plan = 28
	}
	job, err := p.SendAs(ctx, k.Client, r)
	if err != nil {
		return err
	}
	s.keep(p)
	l.Note()
	harness.Sleep(ctx, rand.N(40*time.Millisecond))
	switch {
	case plan < 12:
		err = k.cancel(ctx, p)
	case plan < 28:
		err = k.hold(ctx, p)
	case plan == 28:
		err = k.release(ctx, p)
	case plan >= 40 && plan < 52:
		err = k.move(ctx, p)
	case plan >= 60 && plan < 66:
		err = k.reprint(ctx, p)
	}
	if err != nil {
		return fmt.Errorf("job %d: %w", job.ID, err)
	}
	return nil
}

func (k *customer) leave() {
	k.HTTP.CloseIdleConnections()
	k.printShop.mu.Lock()
	defer k.printShop.mu.Unlock()
	k.printShop.doubts += len(k.Client.Doubtful())
}

// document returns a document that mostly has several pages, and now and then is too large for one log entry.
func (s *printShop) document(printer string, n int) *harness.Document {
	switch {
	case n%60 == 59:
		return harness.PDFLike(printer, fmt.Sprintf("picture %d", n), 300<<10, uint64(n))
	case n%4 == 0:
		return harness.Label(printer, n, 200+n%800)
	case n%40 == 1:
		return harness.TextOf(printer, fmt.Sprintf("report %d", n), 40, 1)
	}
	return harness.TextOf(printer, fmt.Sprintf("letter %d", n), 2+n%7, 1+n%5/4)
}

// act sends a request about a job. Without a job and an error, the job's state does not allow the request.
func (k *customer) act(ctx context.Context, p *promise, action, body, key string) (job *api.Job, sent int, err error) {
	r := &harness.Request{Method: http.MethodPost, Path: fmt.Sprintf("/v1/jobs/%d/%s", p.Job, action), Body: harness.InMemory([]byte(body)), Key: key}
	k.note(action)
	_, b, err := k.Do(ctx, r)
	var refusal *api.Problem
	if errors.As(err, &refusal) && refusal.Status == http.StatusConflict {
		return nil, r.Sent, nil
	}
	if err != nil {
		return nil, r.Sent, err
	}
	job = new(api.Job)
	return job, r.Sent, json.Unmarshal(b, job)
}

func (k *customer) cancel(ctx context.Context, p *promise) error {
	job, sent, err := k.act(ctx, p, "cancel", "", "")
	switch {
	case err != nil:
		return err
	case job == nil && sent == 1: // it had ended
	case job != nil && api.Ended(job.State):
		p.states = []string{job.State}
	default: // it is stopping and may still complete, or an earlier attempt may have been carried out
		p.states = []string{"canceled", "completed"}
	}
	return nil
}

func (k *customer) hold(ctx context.Context, p *promise) error {
	if _, _, err := k.act(ctx, p, "hold", "", ""); err != nil {
		return err
	}
	harness.Sleep(ctx, rand.N(60*time.Millisecond))
	return k.release(ctx, p)
}

// release repeats the request until the job is not held. A job that is still stopping cannot be released.
func (k *customer) release(ctx context.Context, p *promise) error {
	for {
		job, _, err := k.act(ctx, p, "release", "", "")
		if err != nil || job != nil {
			return err
		}
		job, err = k.WaitJob(ctx, p.Job, func(j *api.Job) bool { return j.Stopping == "" || api.Ended(j.State) })
		if err != nil || api.Ended(job.State) {
			return err
		}
	}
}

func (k *customer) move(ctx context.Context, p *promise) error {
	to := k.printers[rand.IntN(len(k.printers))]
	p.printers = append(p.printers, to)
	_, sent, err := k.act(ctx, p, "move", fmt.Sprintf(`{"printer":%q}`, to), "")
	p.restarts += sent
	return err
}

// reprint waits until the job has ended, and prints it again.
func (k *customer) reprint(ctx context.Context, p *promise) error {
	if _, err := k.WaitJob(ctx, p.Job, harness.Ended); err != nil {
		return err
	}
	again := *p.Document
	again.Key = p.Key + " again"
	job, _, err := k.act(ctx, p, "reprint", "{}", again.Key)
	if err != nil {
		return err
	} else if job == nil || job.Of != p.Job {
		return fmt.Errorf("the reprint was not accepted: %+v", job)
	}
	k.load.Note()
	k.keep(promised(&again))
	return again.Acknowledged(job)
}

// drain releases held jobs until every job has ended, and returns how many there were. A hold whose client gave up may
// be carried out after the client has released the job.
func (s *printShop) drain(ctx context.Context) (late int) {
	c := s.cluster
	harness.Until(ctx, c.T, "every job has ended", func() bool {
		var live api.Jobs
		_, b, err := c.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/jobs", Query: url.Values{"state": {"pending,held,processing,stopped"}}})
		if err = errors.Join(err, json.Unmarshal(b, &live)); err != nil {
			c.T.Fatal(err)
		}
		for _, j := range live.Jobs {
			if j.State != "held" {
				continue
			}
			late++
			if err := c.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/release", j.ID), nil, nil); err != nil {
				c.T.Fatal(err)
			}
		}
		if len(live.Jobs) > 0 {
			harness.Sleep(ctx, 50*time.Millisecond)
		}
		return len(live.Jobs) == 0
	})
	return late
}
