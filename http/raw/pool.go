package raw

import (
	"bytes"
	"io"

	"printq/printer/document"
)

// maxUndetected is how much of a job is read to see whether it is a label. That shows only at the label's end.
const maxUndetected = 8 << 20

// A poolReader reads a job that any device of a pool may get. If it is a label, it begins with what it needs of the connection's
// earlier ones, which may have gone to other devices.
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
	if err := r.job.memory.CheckSyntax(head); err != nil {
		return nil, err
	}
	if r.job.format == "" && len(head) == maxUndetected {
		r.job.detect(nil)
	}
	whole := io.MultiReader(bytes.NewReader(head), r.body)
	if r.job.format != document.ZPL {
		return whole, nil
	}
	return r.job.memory.Complete(whole)
}
