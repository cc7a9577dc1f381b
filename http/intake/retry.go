package intake

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"time"

	"printq/internal/texts"
	"printq/internal/wait"
	"printq/node"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// A retry gets its job even if the printer would refuse the request by now. The key is looked up only after a refusal, so that
// other requests do not pay for it.

// Keys is the member that knows the idempotency keys.
type Keys interface {
	Jobs(f node.JobFilter) ([]*node.JobStatus, error)
}

// IfUsed is an Excuse for a request whose key the user has used before. The caller has waited for a barrier.
func IfUsed(n Keys, user, key string, refusal error) error {
	if key == "" {
		return refusal
	}
	jobs, err := n.Jobs(node.JobFilter{Key: texts.RedactTokens(key), KeyOwner: user, Limit: 1})
	switch {
	case len(jobs) > 0, errors.Is(err, queue.ErrNoJob): // a key outlives its job
		return nil
	case err != nil:
		return err
	}
	return refusal
}

// Refuse returns the error to answer a refusal with. If it is excused, Refuse notes it in Refused and returns nil.
func (r *Request) Refuse(refusal error) error {
	if r.Excuse == nil {
		return refusal
	}
	err := r.Excuse(refusal)
	if err == nil {
		r.Refused = refusal
	}
	return err
}

// Submit decides on a request, and returns its command as [Job.Submit] does. If a refusal is excused, the command has only
// what an idempotency key covers: it finds the job of its key, and cannot make one.
func (p *Printer) Submit(r *Request, d *Document) (*queuepb.Submit, error) {
	j, err := p.Decide(r, d)
	if err == nil {
		return j.Submit(), nil
	}
	if err := r.Refuse(err); err != nil {
		return nil, err
	}
	m := (&Job{Options: r.Options, printer: p, request: r, document: d}).Submit()
	m.Upload = nil // an upload that does not exist
	m.Chunks = 1
	m.Intake = nil
	return m, nil
}

// Digest is a store that keeps only the size and checksum of a document of at most limit bytes.
func Digest(r io.Reader, limit int64) (*node.Document, error) {
	sum := sha256.New()
	n, err := io.Copy(sum, io.LimitReader(r, limit+1))
	switch {
	case err != nil:
		return nil, err
	case n > limit:
		return nil, fmt.Errorf("%w: the limit is %d bytes", node.ErrTooLarge, limit)
	}
	return &node.Document{Bytes: n, SHA256: [sha256.Size]byte(sum.Sum(nil))}, nil
}

// A replay stands before a body and its store. It keeps the beginning that is read to detect the format, so that a
// document can still be identified after it was refused.
type replay struct {
	body    io.Reader
	store   func(io.Reader) (*node.Document, error)
	head    []byte
	storing bool
	stored  *node.Document
}

func (x *replay) Read(p []byte) (int, error) {
	n, err := x.body.Read(p)
	if !x.storing {
		x.head = append(x.head, p[:n]...)
	}
	return n, err
}

func (x *replay) keep(r io.Reader) (_ *node.Document, err error) {
	x.storing = true
	x.stored, err = x.store(r)
	return x.stored, err
}

// identify reads the document by edition 0, which refuses nothing and gives the format that keys use.
func (x *replay) identify(declared string) (*node.Document, document.Found, error) {
	body, store := io.MultiReader(bytes.NewReader(x.head), x.body), x.store
	if x.stored != nil { // it was refused for its end
		body, store = bytes.NewReader(x.head), func(io.Reader) (*node.Document, error) { return x.stored, nil }
	}
	return document.Read(body, document.Hints{Declared: declared}, store)
}

// AwaitJob reports whether a job meets a condition within a short time. It is for what another member is about to record.
func AwaitJob(ctx context.Context, find func(id uint64) (*node.JobStatus, error), id uint64, within time.Duration, meets func(*node.JobStatus) bool) bool {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for pause := time.Millisecond; ; pause = min(2*pause, 20*time.Millisecond) {
		if j, err := find(id); err != nil || meets(j) {
			return err == nil
		}
		if wait.Sleep(ctx, pause) != nil {
			return false
		}
	}
}
