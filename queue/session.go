package queue

import (
	"cmp"
	"slices"

	"printq/queue/queuepb"
)

// A session is one run of a member's process. It keeps the answers to the member's requests until the member acknowledges them with
// Command.floor. So a request that is sent again after a change of leader is carried out only once.
//
// Only the newest maxSessions of a member are kept. So each request also names the first entry that can hold it (Command.earliest). If an
// evicted session was still in use at that entry or later, the request may have been applied already, and is refused.
type session struct {
	record
	queuepb.Session // its answers are sorted by seq
}

func (s *session) bucket() Bucket { return Sessions }

func (s *session) key() []byte { return number(s.Id) }

// find returns the index of the answer to a request, or the index at which it belongs.
func (s *session) find(seq uint64) (i int, found bool) {
	return slices.BinarySearchFunc(s.Answers, seq, func(a *queuepb.SessionAnswer, seq uint64) int { return cmp.Compare(a.Seq, seq) })
}

// session returns the session of a command, and creates it if necessary. It drops the answers that the member has acknowledged.
func (t *transition) session(c *queuepb.Command) *session {
	s := t.sessions[c.Session]
	if s == nil {
		forgotten := t.evictSessions(c.Member)
		s = &session{Session: queuepb.Session{Id: c.Session, Member: c.Member, Created: t.entry.Index, Forgotten: forgotten}}
		t.sessions[s.Id] = s
	}
	if c.Floor > s.Floor {
		known, _ := s.find(c.Floor)
		clear(s.Answers[:known])
		s.Answers = s.Answers[known:]
		s.Floor = c.Floor
	}
	if c.Earliest != 0 {
		s.Last = t.entry.Index
	}
	s.Touched = t.time
	t.touch(s)
	return s
}

// evictSessions drops the oldest sessions of a member to make room for a new session. It returns the index of the last entry that may
// hold a request from any of the member's evicted sessions, including those evicted earlier.
func (t *transition) evictSessions(member uint64) (forgotten uint64) {
	var own []*session
	for _, s := range t.sessions {
		if s.Member == member {
			own, forgotten = append(own, s), max(forgotten, s.Forgotten)
		}
	}
	slices.SortFunc(own, func(a, b *session) int {
		return cmp.Or(cmp.Compare(b.Created, a.Created), cmp.Compare(b.Id, a.Id))
	})
	for _, s := range own[min(len(own), maxSessions-1):] {
		forgotten = max(forgotten, s.Last)
		t.dropSession(s)
	}
	return forgotten
}

func (t *transition) dropSession(s *session) {
	delete(t.sessions, s.Id)
	t.erase(s)
}

// answerOf turns an outcome into the record that is kept.
func answerOf(o Outcome) *queuepb.SessionAnswer {
	a := &queuepb.SessionAnswer{Seq: o.Seq, Job: o.Job, Subscription: o.Subscription, Member: o.Member}
	if r := refusalOf(o.Err); r != nil {
		a.Code, a.Values = r.Code, r.Values
	}
	return a
}

// keptOutcome converts a stored answer into the outcome for a retry of the same request.
func keptOutcome(session uint64, a *queuepb.SessionAnswer) Outcome {
	o := Outcome{Session: session, Seq: a.Seq, Job: a.Job, Subscription: a.Subscription, Member: a.Member, Repeated: true}
	if a.Code != "" {
		o.Err = &Refusal{a.Code, a.Values}
	}
	return o
}
