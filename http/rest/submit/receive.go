package submit

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"

	"printq/http/intake"
	"printq/http/rest/call"
	"printq/node"
	"printq/printer/document"
	"printq/queue"
)

// receive takes a document of size bytes (-1: not known) from body.
func (h *Handler) receive(ctx context.Context, body io.Reader, size int64, t *submission) (*intake.Document, error) {
	if size > h.maxDocument {
		return nil, fmt.Errorf("%d bytes: %w: it may have %d", size, node.ErrTooLarge, h.maxDocument)
	}
	doc, err := t.to.Receive(&t.Request, body, func(r io.Reader) (*node.Document, error) {
		if t.store != nil {
			return t.store(r)
		}
		if t.Refused != nil {
			return intake.Digest(r, h.maxDocument)
		}
		if size < 0 || size > queue.MaxInline || t.Recoded {
			return h.node.Upload(node.WithClaim(ctx, node.Claim{Printer: t.to.Name}), r, h.maxDocument)
		}
		small, err := node.ReadFull(r, int(size))
		if err != nil {
			return nil, call.Unread(err)
		}
		return inline(small), nil
	})
	if broken, ok := errors.AsType[*document.ReadError](err); ok {
		return nil, call.Unread(broken.Err)
	}
	if err != nil {
		return nil, err
	}
	if doc.Bytes == 0 {
		return nil, errEmpty()
	}
	return doc, nil
}

// receiveInline is receive for a document that is in memory.
func receiveInline(small []byte, t *submission) (*intake.Document, error) {
	if len(small) == 0 {
		return nil, errEmpty()
	}
	return t.to.Receive(&t.Request, bytes.NewReader(small), func(r io.Reader) (*node.Document, error) {
		if !t.Recoded {
			_, err := io.Copy(io.Discard, r)
			return inline(small), err
		}
		recoded, err := io.ReadAll(r)
		if len(recoded) > queue.MaxInline {
			err = fmt.Errorf("%w in UTF-8: submit it by itself", node.ErrTooLarge)
		}
		return inline(recoded), err
	})
}

func inline(small []byte) *node.Document {
	return &node.Document{Inline: small, Bytes: int64(len(small)), SHA256: sha256.Sum256(small)}
}

func errEmpty() error {
	return fmt.Errorf("%w: send the document as the request's body (curl --data-binary @FILE)", node.ErrEmpty)
}
