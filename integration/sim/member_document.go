package sim

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"

	"printq/log"
	"printq/printer"
	"printq/printer/device"
	"printq/printer/document"
	"printq/queue"
)

// readUnit reads one unit of a job's document, verified like production does, and from another member if the local
// copy is damaged.
func (m *member) readUnit(w *queue.Work, number int) ([]byte, error) {
	doc, err := m.readDocument(w)
	if err == nil {
		err = m.render(w)
	}
	if err != nil {
		return nil, err
	}
	if w.Format == document.PDF && w.Sheets == nil && w.CanPlan {
		m.w.violated(6, "job %d is printed whole, although its pages can be counted", w.Job)
	}
	split := document.Split(0, document.Text, w.Units, bytes.NewReader(doc), int64(len(doc)))
	for i := 1; ; i++ {
		span, err := split.Next()
		if err != nil {
			m.w.violated(12, "job %d has no unit %d: %v", w.Job, number, err)
		}
		if i == number {
			return readAll(span.Reader(bytes.NewReader(doc))), nil
		}
	}
}

func (m *member) readDocument(w *queue.Work) ([]byte, error) {
	doc, err := m.readOwnDocument(w)
	if err == nil {
		return doc, nil
	}
	m.w.counts.add("damaged document found")
	unasked := false
	for _, other := range m.w.members {
		switch {
		case other == m || other.gone:
		case !other.up || other.paused || m.w.network.disconnected(m, other):
			unasked = true
		default:
			if doc, err := other.readOwnDocument(w); err == nil {
				m.w.counts.add("document taken from another member")
				return doc, nil
			}
		}
	}
	if unasked { // another member may still have an intact copy
		return nil, fmt.Errorf("%w: %w", device.ErrUnreachable, err)
	}
	return nil, printer.ErrDocumentDamaged
}

// readOwnDocument reads and verifies the member's own copy.
func (m *member) readOwnDocument(w *queue.Work) (doc []byte, err error) {
	behind := false // it may have an entry of an old leader there
	for _, x := range w.Document {
		behind = behind || m.applied < x.Index
		part := make([]byte, x.Length)
		if _, err := m.log.ReadAt(x.Index, part, int64(x.Offset)); err != nil {
			if errors.Is(err, log.ErrNotFound) && m.applied >= x.Index && m.w.committed.needsDocument(w) {
				m.w.violated(12, "member %d has deleted entry %d, which job %d needs", m.id, x.Index, w.Job)
			}
			return nil, err
		}
		doc = append(doc, part...)
	}
	if sha256.Sum256(doc) != w.SHA256 && !m.w.mutant.NoHash {
		if !m.corrupted && !behind {
			m.w.violated(12, "member %d has a damaged document of job %d", m.id, w.Job)
		}
		return nil, errors.New("its SHA-256 differs from the one that was committed")
	}
	return doc, nil
}

// needsDocument reports whether the job has not ended.
func (h *committedLog) needsDocument(w *queue.Work) bool {
	j, err := h.state.Job(w.Job, nil)
	return err == nil && j != nil && !queue.JobState(j.State).Ended()
}
