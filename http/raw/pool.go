package raw

import (
	"bytes"
	"io"
	"slices"

	"printq/node"
	"printq/printer/document"
	"printq/queue"
)

// maxUndetected is how much of a job is read to see whether it is a label. That shows only at the label's end.
const maxUndetected = 8 << 20

// A poolReader reads a job of a connection that has end=label or stays open. Once earlier labels may have gone to other devices, a label begins with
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
	if r.job.spread {
		return r.job.memory.Complete(whole)
	}
	alone, err := r.job.memory.Complete(bytes.NewReader(head))
	if m := &r.job.memory; err == nil && m.Recalled && (!m.Costly || r.job.storingAtRisk()) { // a restart empties the drive R:
		return io.MultiReader(alone, r.body), nil
	}
	return whole, nil // a single device takes any label as it is
}

// remember stores the settings and downloads in the first job that ends with a pause, so that later labels can repeat them.
// A poolReader does the same for the later jobs.
func (j *jobReader) remember() {
	if j.staysOpen || j.end == EndAtLabel || j.format != document.ZPL || len(j.head) == queue.MaxInline {
		return
	}
	if r, err := j.memory.Complete(bytes.NewReader(j.head)); err == nil {
		_, _ = io.Copy(io.Discard, r)
	}
}

type jobFinder interface {
	Job(id uint64) (*node.JobStatus, error)
}

// maxStoring is how many waiting jobs with stored objects a connection follows.
const maxStoring = 1024

// submitted takes the id of the job that was read last.
func (s *session) submitted(id uint64) {
	s.staysOpen = s.staysOpen || s.paused
	if s.memory.Stored && !s.spread {
		s.storing = append(s.storing[max(0, len(s.storing)+1-maxStoring):], id)
	}
	s.memory.Stored = false
	s.memory.Recalled = false
	s.memory.Costly = false
}

// storedElsewhere reports whether a job that stores an object has missed the device: it was redirected, moved or called off.
func (s *session) storedElsewhere() bool {
	for ; len(s.storing) > 0; s.storing = s.storing[1:] {
		j, err := s.finder.Job(s.storing[0])
		if err != nil { // it has ended long ago
			continue
		}
		switch state, n := queue.JobState(j.State), len(j.Attempts); {
		case n > 0 && j.Attempts[n-1].Device != s.known.deviceID, state == queue.Canceled, state == queue.Aborted:
			return true
		case state != queue.Completed:
			return false
		}
	}
	return false
}

// storingAtRisk reports whether a job that stores an object may yet miss the device: it is held up, or can expire.
func (s *session) storingAtRisk() bool {
	stopped := s.status().stopped
	return slices.ContainsFunc(s.storing, func(id uint64) bool {
		j, err := s.finder.Job(id)
		if err != nil || queue.JobState(j.State) == queue.Completed {
			return false
		}
		return stopped || j.Ttl != 0 || queue.JobState(j.State) != queue.Pending && queue.JobState(j.State) != queue.Processing
	})
}
