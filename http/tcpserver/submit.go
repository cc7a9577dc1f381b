package tcpserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"printq/http/intake"
	"printq/node"
	"printq/printer/document"
	"printq/queue/queuepb"
)

// A Document was received completely.
type Document struct {
	*node.Document
	document.Info
	// Refused is why the printer cannot read a document of [ReceiveKeyed]. It was not stored, and cannot make a job.
	Refused error

	printer  *intake.Printer
	received *intake.Document
}

// Receive stores a document of at most limit bytes that ends with body. Its errors are a [document.ReadError],
// node.ErrFormat, and those of Node.Printer and Node.Upload.
func Receive(ctx context.Context, n Node, j Job, body io.Reader, limit int64) (*Document, error) {
	return receive(ctx, n, j.Printer, cmp.Or(j.Request, &intake.Request{}), body, limit)
}

// ReceiveKeyed is [Receive] for a job whose idempotency key is known only afterwards. Instead of returning
// node.ErrFormat it sets Refused, because the job may be a retry.
func ReceiveKeyed(ctx context.Context, n Node, printer string, body io.Reader, limit int64) (*Document, error) {
	return receive(ctx, n, printer, &intake.Request{Excuse: func(error) error { return nil }}, body, limit)
}

func receive(ctx context.Context, n Node, printer string, r *intake.Request, body io.Reader, limit int64) (*Document, error) {
	status, err := n.Printer(printer)
	if err != nil {
		return nil, err
	}
	p := intake.For(status)
	d, err := p.Receive(r, body, func(body io.Reader) (*node.Document, error) {
		if r.Refused != nil {
			return intake.Digest(body, limit)
		}
		return n.Upload(ctx, body, limit)
	})
	if err != nil {
		return nil, err
	}
	return &Document{Document: d.Document, Info: d.Info, Refused: r.Refused, printer: p, received: d}, nil
}

// A Job describes how a document is printed. Copies 0 means 1.
type Job struct {
	Printer, Name, User string
	Copies              uint32
	// Key is the idempotency key. If it is empty, every submission makes another job.
	Key string
	// TTL replaces the printer's ttl unless it is 0.
	TTL time.Duration
	// Request has the options that the protocol carries; nil: none.
	Request *intake.Request
}

// Submit makes a job of a document. If the error is node.ErrUnknown, the job was not committed within timeout, but may
// still be.
func Submit(ctx context.Context, n Node, j Job, d *Document, timeout time.Duration) (node.Answer, error) {
	request := *cmp.Or(j.Request, &intake.Request{})
	request.Copies, request.Refused = j.Copies, cmp.Or(d.Refused, request.Refused)
	m, err := d.printer.Submit(&request, d.received)
	if err != nil {
		return node.Answer{}, err
	}
	m.Printer = j.Printer
	m.Key = j.Key
	m.Name = j.Name
	m.User = j.User
	m.Ttl = cmp.Or(int64(j.TTL), m.Ttl)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	a, err := n.Propose(ctx, &queuepb.Command{Body: &queuepb.Command_Submit{Submit: m}}, d.Inline)
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		err = fmt.Errorf("%w: %w", node.ErrUnknown, err)
	}
	return a, err
}

// CheckPrinter returns queue.ErrNoPrinter if the printer does not exist, so that a client need not send a document in
// vain. It waits for a barrier only if this member does not know the printer. A printer that was just removed is found
// out by Submit.
func CheckPrinter(ctx context.Context, n Node, name string, timeout time.Duration) error {
	if _, err := n.Printer(name); err == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if _, err := n.Barrier(ctx); err != nil {
		return err
	}
	_, err := n.Printer(name)
	return err
}
