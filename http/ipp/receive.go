package ipp

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/node"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// A store keeps a document that streams to it, or only describes it.
type store func(ctx context.Context, r io.Reader, max int64) (*node.Document, error)

// uploadFor returns a store for the document of a waiting job, or of a job that does not exist yet (0). The size of a
// document is known only at its end, so its beginning is read first.
func (h *Handler) uploadFor(job uint64) store {
	return func(ctx context.Context, r io.Reader, max int64) (*node.Document, error) {
		first, err := node.ReadFull(r, queue.MaxInline)
		if err == io.ErrUnexpectedEOF && int64(len(first)) <= max {
			small := bytes.Clone(first) // its buffer may be larger
			return &node.Document{Inline: small, Bytes: int64(len(small)), SHA256: sha256.Sum256(small)}, nil
		}
		return h.node.UploadFor(ctx, job, io.MultiReader(bytes.NewReader(first), r), max)
	}
}

// compare is a store that only computes the size and checksum, for a document that may be there already.
func compare(_ context.Context, r io.Reader, max int64) (*node.Document, error) {
	return intake.Digest(r, max)
}

// receive takes the document that follows a request, and adds what the request says about it to r. The size limit applies to
// the decompressed document, which is never held in memory as a whole.
func (h *Handler) receive(ctx context.Context, q *request, c *capabilities, store store, r *intake.Request) (d *intake.Document, err error) {
	if r.Declared, err = q.format(c); err != nil && r.Refuse(err) != nil {
		return nil, err
	}
	if a := find(q.operation, "document-charset"); a != nil {
		r.Try(a.Name, ticket.Typed(a.Values))
	}
	compression, err := q.compression()
	if err != nil {
		return nil, err
	}
	body, err := decompress(q.body, compression)
	if err != nil {
		return nil, err
	}
	if wanted, err := takeCUPSTestPage(q.body, compression); err != nil {
		return nil, unreadDocument(err)
	} else if wanted {
		body, r.Declared = bytes.NewReader(intake.TestPage(c.printer.Name)), document.Text
		r.TestPage = true
	}
	d, err = c.printer.Receive(r, body, func(r io.Reader) (*node.Document, error) {
		return store(node.WithClaim(ctx, node.Claim{Printer: c.printer.Name}), r, h.options.MaxDocument)
	})
	if err != nil {
		return nil, receiveError(err)
	}
	if err := expectEnd(q.body); err != nil {
		return nil, err
	}
	return d, nil
}

// receiveError returns what to answer if a document could not be read or stored.
func receiveError(err error) error {
	if broken, ok := errors.AsType[*document.ReadError](err); ok {
		return unreadDocument(broken.Err)
	}
	if errors.Is(err, node.ErrUnknown) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		// Unlike a job with an unknown outcome, a document that may have been stored prints nothing.
		return fail(goipp.StatusErrorTemporary, "the document could not be stored (%v): send it again", err)
	}
	return err
}
