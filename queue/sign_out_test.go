package queue

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// browserSession returns the session that began n nanoseconds after 1970.
func browserSession(n int, ends time.Time) *queuepb.SignOut {
	return &queuepb.SignOut{Id: append(number(uint64(n)), number(1)...), Began: int64(n), Ends: ends.UnixNano()}
}

func signOut(user string, s *queuepb.SignOut) *queuepb.Command {
	return by(user, &queuepb.Command{Body: &queuepb.Command_SignOut{SignOut: s}})
}

func withSessions(t *testing.T) *world {
	w := setUpAt(t, firstVersion, nil)
	w.raise(sessionVersion)
	return w
}

// TestGoldenV9Sessions fixes the line of a sign-out. The checkpoint covers the records of sign-outs and requests.
func TestGoldenV9Sessions(t *testing.T) {
	w := withSessions(t)
	w.must(setPerson("1", "Zoë"))
	for range 2 {
		w.must(signOut(PersonID("ldap", "1"), browserSession(1, w.now.Add(time.Hour))))
		w.must(asRequest("r", signOutPerson(PersonID("ldap", "1"))))
	}
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	golden(t, w, "testdata/golden-v9-sessions.ndjson", []string{"signed-out", "checkpoint"})
}

func TestSignOutEndsOneSession(t *testing.T) {
	w := withSessions(t)
	ended, other := browserSession(2, w.now.Add(time.Hour)), browserSession(1, w.now.Add(time.Hour))
	before := w.Access()
	w.must(signOut("ann", ended))
	if before.SignedOut("ann", ended) {
		t.Error("an earlier Access has changed")
	}
	w.drain()
	loaded, err := Load(w.store.each)
	must(t, err)
	w.restore("c2")
	for when, s := range map[string]*State{"restart": loaded, "restore": w.State} {
		if a := s.Access(); !a.SignedOut("ann", ended) || a.SignedOut("ann", other) {
			t.Errorf("after a %s, the session has ended: %v, and her other one: %v", when, a.SignedOut("ann", ended), a.SignedOut("ann", other))
		}
	}
}

func TestTooManySignOuts(t *testing.T) {
	w := withSessions(t)
	ends := w.now.Add(time.Hour)
	older, newer := browserSession(1, ends), browserSession(11, ends)
	for n := range maxSignOuts + 1 {
		if w.Access().SignedOut("ann", older) {
			t.Fatalf("another session has ended after %d sign-outs", n)
		}
		w.must(signOut("ann", browserSession(10+2*n, ends)))
	}
	if a := w.Access(); !a.SignedOut("ann", older) || a.SignedOut("ann", newer) || a.SignedOut("bob", older) {
		t.Errorf("ended: her older session %v, her newer one %v, somebody else's %v", a.SignedOut("ann", older), a.SignedOut("ann", newer), a.SignedOut("bob", older))
	}
}

// The model is a list that forgets nothing. The clock plays no part in the question, so a member's may be wrong by any amount.
func TestSignedOutForGood(t *testing.T) {
	w, rnd := withSessions(t), rand.New(rand.NewPCG(1, 2))
	var model []*queuepb.SignOut
	for i, n := range rnd.Perm(4 * maxSignOuts) {
		s := browserSession(n, w.now.Add(time.Duration(1+rnd.IntN(600))*time.Minute))
		model = append(model, s)
		w.must(signOut("ann", s))
		if i%200 == 199 {
			w.now = w.now.Add(5 * time.Hour)
		}
		if n := len(w.signOuts["ann"].Sessions); n > maxSignOuts {
			t.Fatalf("%d sessions are listed", n)
		}
	}
	check := func() {
		t.Helper()
		w.drain()
		for _, s := range model {
			if !w.Access().SignedOut("ann", s) {
				t.Fatalf("the session {%v} is back", s)
			}
		}
	}
	check()
	w.now = w.now.Add(11 * time.Hour)
	w.expireDue()
	check()
	if n := len(w.store[SignOuts]); n != 0 || w.Access().SignedOut("ann", browserSession(1, w.now.Add(time.Minute))) {
		t.Errorf("%d records are left, or a new session has ended", n)
	}
}

func TestSignOutRefusals(t *testing.T) {
	w := withSessions(t)
	for _, c := range []*queuepb.Command{signOut("", browserSession(1, w.now)), signOut("ann", &queuepb.SignOut{Id: []byte("x")})} {
		if _, err := w.ask(c); !errors.Is(err, ErrInvalid) {
			t.Errorf("%v: %v", c, err)
		}
	}
	old := setUpAt(t, clientVersion, nil)
	if _, err := old.ask(signOut("ann", browserSession(1, w.now))); err == nil {
		t.Errorf("cluster version %d accepts a sign-out", clientVersion)
	}
}
