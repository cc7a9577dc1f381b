package raw

import (
	"bytes"
	"io"

	"printq/printer/document"
)

// maxUndetected is how much of a job is read to see whether it is a label. That shows only at the label's end.
const maxUndetected = 8 << 20

// A poolReader reads a job of a connection with end=label. Once earlier labels may have gone to other devices, a label begins with
// what it needs of them.
type poolReader struct {
	job   *jobReader
	body  io.Reader
	begun bool
	err   error
}

func (r *poolReader) Read(p []byte) (int, error) {
	if !r.begun {
		r.begun = true
		r.body, r.err = r.complete()
	}
	if r.err != nil {
		return 0, r.err
	}
	return r.body.Read(p)
}

func (r *poolReader) complete() (io.Reader, error) {
	head, err := io.ReadAll(io.LimitReader(r.body, maxUndetected))
	if err != nil {
		return nil, err
	}
	if err := r.job.memory.CheckSyntax(head); err != nil && r.job.spread {
		return nil, err
	}
	if r.job.format == "" && len(head) == maxUndetected {
		r.job.detect(nil)
	}
	whole := io.MultiReader(bytes.NewReader(head), r.body)
	if r.job.format != document.ZPL {
		return whole, nil
	}
	if !r.job.spread {
		_, _ = r.job.memory.Complete(bytes.NewReader(head)) // only to remember it: a single device takes any label as it is
		return whole, nil
	}
	return r.job.memory.Complete(whole)
}
