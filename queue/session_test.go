package queue

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

func TestSessions(t *testing.T) {
	w := setUp(t, nil)
	request := func(session, seq, floor uint64) Outcome {
		c := submit("p", 1, 1)
		c.Session, c.Seq, c.Floor, c.Member = session, seq, floor, 2
		return w.packed([]byte("x"), c).Outcomes[0]
	}
	first := request(9, 1, 0)
	lines := len(w.lines)
	if o := request(9, 1, 0); o.Job != first.Job || !o.Repeated || len(w.lines) != lines {
		t.Errorf("repeat: %+v", o)
	}
	w.drain()
	if o := request(9, 1, 0); o.Job != first.Job || !o.Repeated {
		t.Errorf("repeat after a reload: %+v", o)
	}
	if o := request(9, 5, 4); o.Repeated || o.Err != nil {
		t.Errorf("next: %+v", o)
	}
	if o := request(9, 1, 0); !errors.Is(o.Err, ErrVoid) || len(w.lines) != lines+1 {
		t.Errorf("below the floor: %+v", o)
	}

	c := cancelJob(999)
	c.Session, c.Seq = 9, 6
	a, b := w.entry(c).Outcomes[0], w.entry(c).Outcomes[0]
	if !errors.Is(a.Err, ErrNoJob) || !errors.Is(b.Err, ErrNoJob) || a.Err.Error() != b.Err.Error() || !b.Repeated {
		t.Errorf("a refusal, and its repeat: %+v, %+v", a, b)
	}

	for s := uint64(10); s < 10+maxSessions; s++ {
		request(s, 1, 0)
	}
	if w.sessions[9] != nil || w.sessions[10] == nil {
		t.Error("only the oldest session of the member must be dropped")
	}
	w.now = w.now.Add(sessionIdle)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.expire(t)
	if len(w.sessions) != 0 {
		t.Errorf("%d sessions are left", len(w.sessions))
	}
	w.drain()
}

func TestRequestDelayedOverRestarts(t *testing.T) {
	for restarts := range uint64(3 * maxSessions) {
		w := traysAt(t, Version)
		request := func(session, earliest uint64) Outcome {
			c := submit("p", 1, 1)
			c.Session, c.Seq, c.Member, c.Earliest = session, 1, 2, earliest
			defer w.drain()
			return w.packed([]byte("x"), c).Outcomes[0]
		}
		made := w.State.index + 1
		for s := range restarts + 1 {
			if o := request(1+s, w.State.index+1); o.Err != nil {
				t.Fatal(o.Err)
			}
		}
		for range 2 {
			if o := request(1, made); !o.Repeated && !errors.Is(o.Err, ErrBusy) {
				t.Errorf("after %d restarts: %+v", restarts, o)
			}
		}
	}
}
