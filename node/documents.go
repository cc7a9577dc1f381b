package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"

	"google.golang.org/protobuf/proto"

	"printq/node/nodepb"
	"printq/queue"
)

// A VerifiedDocument is a document whose SHA-256 was checked.
type VerifiedDocument interface {
	io.ReaderAt
	Size() int64
	Close() error
}

// Document opens the document of a job that is to be printed, after it has checked every byte against the document's
// SHA-256. If this member's copy is damaged or its disk hangs, the document is fetched from another member. ErrDamaged: no
// member has a sound copy.
func (n *Node) Document(ctx context.Context, w *queue.Work) (VerifiedDocument, error) {
	return n.documentFrom(ctx, newDocumentReader(n.currentLog(), w.Document), w)
}

func (n *Node) documentFrom(ctx context.Context, own VerifiedDocument, w *queue.Work) (VerifiedDocument, error) {
	err := n.ownReads.verify(ctx, own, w.SHA256)
	if err == nil {
		return own, nil
	}
	if errors.Is(err, errReadHangs) {
		n.logger.Warn("a read from this member's disk hangs; fetching the document from another member", "job", w.Job)
		if d, err := n.fetchDocument(ctx, w); err == nil {
			return d, nil
		}
		// Nothing says that the own copy is damaged, so the job must not fail.
		if err = verify(own, w.SHA256); err == nil {
			return own, nil
		}
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	n.logger.Error("a document on this member's disk is damaged; fetching it from another member", "job", w.Job, "error", err)
	n.alarmDamage(fmt.Sprintf("the document of job %d", w.Job))
	return n.fetchDocument(ctx, w)
}

func verify(d VerifiedDocument, want [32]byte) error {
	h, buf := sha256.New(), make([]byte, min(d.Size()+1, 256<<10))
	if _, err := io.CopyBuffer(h, struct{ io.Reader }{io.NewSectionReader(d, 0, d.Size())}, buf); err != nil {
		return err
	}
	if [32]byte(h.Sum(nil)) != want {
		return errors.New("its SHA-256 differs from the one in the log")
	}
	return nil
}

// fetchDocument asks the other members for a document, one after the other.
func (n *Node) fetchDocument(ctx context.Context, w *queue.Work) (VerifiedDocument, error) {
	request := &nodepb.DocumentRequest{}
	for _, e := range w.Document {
		request.Extents = append(request.Extents, &nodepb.Extent{Index: e.Index, Offset: e.Offset, Length: e.Length})
	}
	header, err := proto.MarshalOptions{}.MarshalAppend([]byte{streamDocument}, request)
	if err != nil {
		return nil, err
	}
	others, err := n.others()
	if err != nil {
		return nil, err
	}
	for _, id := range others {
		f, err := n.fetchFrom(ctx, id, header, w)
		if err == nil {
			n.repaired.Add(1)
			return f, nil
		}
		n.logger.Warn("cannot fetch the document", "member", id, "job", w.Job, "error", err)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return nil, fmt.Errorf("%w: job %d, on every member that could be asked", ErrDamaged, w.Job)
}

func (n *Node) fetchFrom(ctx context.Context, id uint64, header []byte, w *queue.Work) (*fetchedDocument, error) {
	r, err := n.transport.Stream(ctx, id, header)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if err := os.MkdirAll(n.dir.file("repair"), 0o700); err != nil {
		return nil, err
	}
	f, err := os.CreateTemp(n.dir.file("repair"), "document-*")
	if err != nil {
		return nil, err
	}
	d := &fetchedDocument{File: f}
	if d.size, err = io.Copy(f, io.LimitReader(r, w.Bytes+1)); err == nil {
		err = verify(d, w.SHA256)
	}
	if err != nil {
		_ = d.Close()
		return nil, err
	}
	return d, nil
}

// A fetchedDocument is another member's copy, in a file that Close deletes.
type fetchedDocument struct {
	*os.File
	size int64
}

func (d *fetchedDocument) Size() int64 { return d.size }

func (d *fetchedDocument) Close() error { return errors.Join(d.File.Close(), os.Remove(d.Name())) }

// serveDocument sends another member the bytes that it asks for.
func (n *Node) serveDocument(header []byte, w io.Writer) error {
	request := new(nodepb.DocumentRequest)
	if err := proto.Unmarshal(header, request); err != nil {
		return fmt.Errorf("read the request for a document: %w", err)
	}
	extents := make([]queue.Extent, 0, min(len(request.GetExtents()), queue.MaxChunks))
	for _, e := range request.GetExtents() {
		extents = append(extents, queue.Extent{Index: e.GetIndex(), Offset: e.GetOffset(), Length: e.GetLength()})
	}
	_, err := io.Copy(w, newDocumentReader(n.currentLog(), extents))
	return err
}

// OpenDocument opens a job's document for a client. queue.ErrDocumentGone: it is no longer kept. queue.ErrState: it has
// not arrived yet.
func (n *Node) OpenDocument(_ context.Context, job *queue.Job) (io.ReadSeekCloser, error) {
	if job.GetDocumentGone() {
		return nil, fmt.Errorf("job %d: %w; the printer's keep setting says for how long it is", job.GetId(), queue.ErrDocumentGone)
	}
	if job.GetBytes() == 0 {
		return nil, fmt.Errorf("%w: job %d has no document", queue.ErrState, job.GetId())
	}
	extents := make([]queue.Extent, 0, len(job.GetDocument()))
	for _, e := range job.GetDocument() {
		extents = append(extents, queue.Extent{Index: e.GetIndex(), Offset: e.GetOffset(), Length: e.GetLength()})
	}
	return newDocumentReader(n.currentLog(), extents), nil
}
