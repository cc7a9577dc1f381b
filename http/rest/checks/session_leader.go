package checks

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"printq/http/api"
	"printq/internal/wait"
	"printq/printer/check"
)

// This file connects a check of a printer, which runs on the leader, with the person, whose requests may arrive at any
// member.
//
// Questions, answers and records are only in the leader's memory. The log has just the job that holds the device.

// Subject is that of the questions to the leader.
const Subject = "printer-check"

const (
	// PollWait is how long Poll waits for a step.
	PollWait = 10 * time.Second
	// startWait is how long it waits for a check to begin. The caller then looks at the job, which may have ended.
	startWait = time.Second
	// maxEnded is how many ended sessions keep their records. The log limits those that run.
	maxEnded = 32
)

// Sessions keeps the sessions of the checks that this member runs or has run.
type Sessions struct {
	procedure func(context.Context, check.Printer, check.Person) (check.Record, error)

	mu       sync.Mutex          // guards the rest
	sessions map[uint64]*session // by job
	ended    []uint64            // oldest first
	begun    chan struct{}       // closed and replaced when a session begins
}

// NewSessions returns an empty set of sessions.
func NewSessions() *Sessions {
	return &Sessions{procedure: check.Run, sessions: map[uint64]*session{}, begun: make(chan struct{})}
}

// Run runs the check of a job, until the context of its claim ends. It sends nothing to the printer before the client has shown that it is still there.
func (l *Sessions) Run(claim context.Context, job uint64, p check.Printer) (err error) {
	ctx, cancel := context.WithTimeoutCause(claim, maxTotal, errTooLong)
	defer cancel()
	ctx, abandon := context.WithCancelCause(ctx)
	defer abandon(nil)
	s := newSession(func() { abandon(errAbsent) })
	l.begin(job, s)
	result := api.Check{}
	if err = wait.For(ctx, s.heard); err == nil {
		var record check.Record
		record, err = l.procedure(ctx, p, s)
		result = resultOf(record, p.URI)
	}
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	result.Ended = true
	if err != nil && claim.Err() != nil {
		result.Failure = "the check was interrupted"
	} else if err != nil {
		result.Failure = err.Error()
	}
	s.end(result)
	l.retire(job)
	return err
}

func resultOf(record check.Record, uri string) api.Check {
	verdict := check.Judge(record)
	var file bytes.Buffer
	_ = record.Write(&file)            // a buffer takes everything
	judged, _ := json.Marshal(verdict) // it has only texts
	return api.Check{Record: file.Bytes(), Verdict: judged, Device: uri, Proposed: verdict.URI(uri)}
}

func (l *Sessions) begin(job uint64, s *session) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sessions[job] = s
	close(l.begun)
	l.begun = make(chan struct{})
}

func (l *Sessions) retire(job uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended = append(l.ended, job); len(l.ended) > maxEnded {
		delete(l.sessions, l.ended[0])
		l.ended = slices.Delete(l.ended, 0, 1)
	}
}

// find returns the session of a job, or nil and a channel that is closed when any session begins.
func (l *Sessions) find(job uint64) (*session, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sessions[job], l.begun
}

// Answer answers what Poll and send ask the leader.
func (l *Sessions) Answer(ctx context.Context, question []byte) ([]byte, error) {
	var q request
	if err := json.Unmarshal(question, &q); err != nil {
		return nil, err
	}
	var r reply
	switch s, _ := l.find(q.Job); {
	case q.Answer == nil:
		r.Check = l.poll(ctx, q)
	case s == nil:
		r.Refusal = "the check is not running"
	default:
		if err := s.answer(*q.Answer); err != nil {
			r.Refusal = err.Error()
		}
	}
	return json.Marshal(r)
}

// poll waits for news of a check. It returns nil if the job has no session.
func (l *Sessions) poll(ctx context.Context, q request) *api.Check {
	s, begun := l.find(q.Job)
	if s == nil && closesIn(ctx, begun, startWait) {
		s, _ = l.find(q.Job)
	}
	if s == nil {
		return nil
	}
	state, changed := s.after(q.After)
	if len(state.Steps) == 0 && !state.Ended && closesIn(ctx, changed, PollWait) {
		state, _ = s.after(q.After)
	}
	return &state
}

// closesIn reports whether the channel is closed in time.
func closesIn(ctx context.Context, c <-chan struct{}, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return wait.For(ctx, c) == nil
}
