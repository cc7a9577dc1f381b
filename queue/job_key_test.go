package queue

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

func TestIdempotencyKey(t *testing.T) {
	w := setUp(t, nil)
	keyed := func(name string) *queuepb.Command {
		c := submit("p", 1, 1)
		c.GetSubmit().Key, c.GetSubmit().Name = "k", name
		c.Session, c.Seq = 5, w.at
		return c
	}
	first := w.packed([]byte("x"), keyed("a")).Outcomes[0]
	for _, ended := range []string{"live", "ended", "drained"} {
		switch ended {
		case "ended":
			w.done(1, 1, false, "")
		case "drained":
			w.drain()
		}
		r := w.packed([]byte("x"), keyed("a"))
		if o := r.Outcomes[0]; o.Job != first.Job || !o.Repeated || o.Err != nil || len(r.Lines)+len(r.Retain) != 0 {
			t.Errorf("%s: repeat: %+v, %d lines", ended, o, len(r.Lines))
		}
		if o := w.packed([]byte("x"), keyed("b")).Outcomes[0]; !errors.Is(o.Err, ErrKeyReused) {
			t.Errorf("%s: another request: %+v", ended, o)
		}
	}
	w.now = w.now.Add(keyRetain)
	w.expire(t)
	if n := w.Stats().Keys; n != 0 {
		t.Errorf("%d keys are left", n)
	}
	if o := w.packed([]byte("x"), keyed("b")).Outcomes[0]; o.Err != nil || o.Job == first.Job {
		t.Errorf("after its time: %+v", o)
	}
	w.drain()
}
