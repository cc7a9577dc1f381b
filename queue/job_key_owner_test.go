package queue

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

// submitAs submits a document with the key k.
func (w *world) submitAs(user, name string) Outcome {
	c := by(user, submit("p", 1, 1))
	c.GetSubmit().Key, c.GetSubmit().Name = "k", name
	c.Session, c.Seq = 5, w.at
	return w.packed([]byte("x"), c).Outcomes[0]
}

// wantKey checks that a user's key stands for a job, which has the user's name.
func (w *world) wantKey(user string, job uint64) {
	w.Helper()
	if o := w.submitAs(user, user); o.Job != job || !o.Repeated || o.Err != nil {
		w.Errorf("%q repeats job %d: %+v", user, job, o)
	}
	if o := w.submitAs(user, "another document"); !errors.Is(o.Err, ErrKeyReused) {
		w.Errorf("%q reuses the key: %+v", user, o)
	}
	if id, err := w.JobOfKey(user, "k", w.store); id != job || err != nil {
		w.Errorf("%q finds job %d, want %d: %v", user, id, job, err)
	}
}

// The first user's key is from before the version was raised, and the others' are from after.
func TestKeysOfOwners(t *testing.T) {
	for _, users := range [][]string{{"ann", "bob", ""}, {"bob", "", "ann"}} {
		w := setUpAt(t, backupVersion, nil)
		w.submitAs(users[0], users[0])
		if o := w.submitAs(users[1], users[1]); !errors.Is(o.Err, ErrKeyReused) {
			t.Errorf("version 4 has keys for each user: %+v", o)
		}
		w.raise(fleetVersion)
		for _, user := range users[1:] {
			if id, _ := w.JobOfKey(user, "k", w.store); id != 0 {
				t.Errorf("%q finds job %d of another user", user, id)
			}
			if o := w.submitAs(user, user); o.Err != nil || o.Repeated {
				t.Fatalf("%q: %+v", user, o)
			}
		}
		end := func() {
			for range users {
				w.done(1, 1, false, "")
			}
		}
		for _, step := range []func(){func() {}, w.drain, end, w.drain} {
			step()
			for i, user := range users {
				w.wantKey(user, uint64(i+1))
			}
		}
		w.now = w.now.Add(keyRetain)
		w.expire(t)
		if o := w.submitAs(users[1], "later"); w.Stats().Keys != 0 || o.Err != nil || o.Repeated {
			t.Errorf("after their time, %d keys are left: %+v", w.Stats().Keys, o)
		}
	}
}

// A reprint belongs to the first job's owner, but its key to whoever asked for it.
func TestKeyOfReprint(t *testing.T) {
	for _, version := range []uint32{backupVersion, fleetVersion} {
		w := setUpAt(t, version, nil)
		first := w.submitAs("ann", "ann").Job
		w.done(1, 1, false, "")
		reprint := func() *queuepb.Command {
			c := by("root", reprintJob(first, 1))
			c.GetReprint().Key = "r"
			return c
		}
		made := w.must(reprint())
		w.raise(fleetVersion)
		w.drain()
		if again := w.must(reprint()); again != made {
			t.Errorf("version %d: the retry made job %d beside %d", version, again, made)
		}
		if id, _ := w.JobOfKey("root", "r", w.store); version == fleetVersion && id != made {
			t.Errorf("root finds job %d", id)
		}
	}
}

// Nobody knows whose a shared key is once its job is gone, so it must not print again.
func TestSharedKeyOutlivesItsJob(t *testing.T) {
	w := setUpAt(t, firstVersion, &queuepb.PrinterSettings{Keep: 1, Retention: 1})
	w.raise(backupVersion)
	id := w.submitAs("ann", "ann").Job
	w.done(1, 1, false, "")
	w.now = w.now.Add(keyRetain / 2)
	w.expire(t)
	w.raise(fleetVersion)
	w.drain()
	if w.HasJob(id) {
		t.Fatal("the job is still kept")
	}
	w.wantKey("ann", id)
}

// TestGoldenV5Keys fixes the records of owned keys, which the checkpoint covers.
func TestGoldenV5Keys(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	w.raise(backupVersion)
	w.submitAs("ann", "ann")
	w.raise(fleetVersion)
	w.submitAs("bob", "bob")
	w.submitAs("", "nobody")
	w.done(1, 1, false, "")
	w.done(1, 1, false, "")
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	golden(t, w, "testdata/golden-v5-keys.ndjson", []string{"submit", "checkpoint"})
}

// Jobs of the first release have no owner, though their senders have tokens by now.
func TestSharedKeyWithoutOwner(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	id := w.submitAs("", "").Job
	w.raise(fleetVersion)
	if o := w.submitAs("ann", ""); !errors.Is(o.Err, ErrKeyReused) {
		t.Errorf("a retry with a token: %+v", o)
	}
	w.wantKey("", id)
}

func TestReprintHasKeyOfOriginal(t *testing.T) {
	for version, want := range map[uint32]bool{adoptionVersion: false, defaultsVersion: true} {
		w := setUpAt(t, version, nil)
		first := w.submitAs("ann", "ann").Job
		key := w.job(first).Key
		w.done(1, 1, false, "")
		if got := w.job(w.must(reprintJob(first, 1))).OfKey; (got == key) != want || (got == "") == want {
			t.Errorf("version %d: the reprint has %q, and its original %q", version, got, key)
		}
	}
}
