package queue

import (
	"crypto/sha256"
	"math"

	"printq/queue/queuepb"
)

// An unseen is the record of a response that may not have reached its client. A client that gets no response to its document may submit
// the document again without an idempotency key, as CUPS does. So an identical job that arrives while the response is unseen is held as
// a possible duplicate. Members report the responses that were delivered in a Seen command.
//
// From paperVersion on, that report releases the held job, which is called the response's waiter. A retry is always created after its
// original, and a lost response causes at most one retry. So among identical jobs, the response to each job but the newest has one
// waiter: the next job to get its document, or the job itself if its document arrived after that of a newer job. In the end, as many
// jobs stay held as responses were lost.
//
// Jobs are identical if their printer, user, name, copies, options and document are. A response also stays unseen if its member dies before
// it has recorded the delivery.
type unseen struct {
	record
	queuepb.Unseen
}

func (u *unseen) bucket() Bucket { return Unseen }

func (u *unseen) key() []byte { return number(u.Job) }

func (u *unseen) number() uint64 { return u.Job }

// unseens indexes the unseen responses by job fingerprint, by job ID and by age. Of several responses with the same fingerprint,
// byPrint holds only the newest.
type unseens struct {
	byPrint map[string]*unseen
	byJob   map[uint64]*unseen
	byAge   fifo[*unseen]
	// submits holds the responses to Submit commands, which are not in byPrint. It lists all responses for each fingerprint, oldest
	// first.
	submits map[string][]*unseen
}

func (x *unseens) add(u *unseen) {
	x.byJob[u.Job] = u
	if u.Streak != 0 {
		x.submits[string(u.Print)] = append(x.submits[string(u.Print)], u)
	} else if u.Waiter == 0 {
		x.byPrint[string(u.Print)] = u
	}
	x.byAge.push(u)
}

// likeness returns the job's fingerprint. A job and a client's retry of that job have the same fingerprint.
func (j *job) likeness() []byte {
	sum := sha256.Sum256(marshal(&Job{
		Printer: j.Printer, User: j.User, Name: j.Name, Sha256: j.Sha256, Bytes: j.Bytes, Copies: j.Copies, Options: j.Options, Owner: j.Owner,
	}))
	return sum[:]
}

func checkUnseenFor(lasts int64) error {
	if lasts < 0 || lasts > int64(MaxUnseenFor) {
		return refuse("unseen-for", MaxUnseenFor)
	}
	return nil
}

// awaitSeen records that the response to a job's document is unseen, meaning that it may not have reached the client. The parameter
// lasts is the record's lifetime in nanoseconds. It returns the ID of the job that j may duplicate, or 0.
func (t *transition) awaitSeen(j *job, lasts int64) (duplicateOf uint64) {
	if lasts == 0 {
		return 0
	}
	t.pruneUnseen()
	u := &unseen{Unseen: queuepb.Unseen{Job: j.Id, Print: j.likeness(), Until: t.time + lasts, Index: t.entry.Index}}
	switch old := t.unseen.byPrint[string(u.Print)]; {
	case old == nil:
	case old.Until <= t.time, !t.mayHavePrinted(old.Job), old.Arrived && old.Job < j.Id:
		t.dropUnseen(old)
	case t.version < paperVersion:
		duplicateOf = old.Job
		t.dropUnseen(old)
	case old.Job < j.Id:
		duplicateOf = old.Job
		old.setWaiter(j)
		t.touch(old)
	default:
		duplicateOf = old.Job
		u.setWaiter(j)
	}
	t.unseen.add(u)
	t.touch(u)
	return duplicateOf
}

func (u *unseen) setWaiter(j *job) {
	u.Waiter = j.Id
	u.Hold = j.Hold
	u.HoldUntil = j.HoldUntil
	u.Gathers = j.gathers()
}

// mayHavePrinted reports whether a job has printed or may still print. That is false for a canceled or aborted job, so submitting such
// a job again is not a duplicate. The exception is a job that was itself a possible duplicate of a job that prints.
func (t *transition) mayHavePrinted(id uint64) bool {
	prints := func(j *job) bool { return j == nil || j.state() != Canceled && j.state() != Aborted }
	j := t.find(id)
	return prints(j) || t.version >= paperVersion && j.DuplicateOf != 0 && prints(t.find(j.DuplicateOf))
}

// keepDuplicateHeld prevents the automatic release of a possible duplicate, so that only a person can release it. It reports whether
// that changed anything.
func (t *transition) keepDuplicateHeld(j *job) bool {
	u := t.unseen.byJob[min(j.Id, j.DuplicateOf)]
	if u == nil || u.Waiter != j.Id || j.Reason != reasonDuplicate {
		return false
	}
	t.dropUnseen(u)
	return true
}

// pruneUnseen drops unseen responses, oldest first, until the oldest has not expired and fewer than maxUnseen are left.
func (t *transition) pruneUnseen() {
	for {
		var oldest *unseen
		for oldest = range t.unseen.byAge.all() {
			break
		}
		if oldest == nil || oldest.Until > t.time && len(t.unseen.byJob) < maxUnseen {
			return
		}
		t.dropUnseen(oldest)
	}
}

func (t *transition) dropUnseen(u *unseen) {
	if t.unseen.byPrint[string(u.Print)] == u {
		delete(t.unseen.byPrint, string(u.Print))
	}
	t.unseen.removeSubmit(u)
	delete(t.unseen.byJob, u.Job)
	t.unseen.byAge.remove(u.Job)
	t.erase(u)
}

// seen records which responses have reached their clients, and releases the jobs that were waiting for those responses.
func (t *transition) seen(m *queuepb.Seen) error {
	if n := len(m.Jobs) + len(m.Documents) + len(m.ToldToResend); n > MaxSeen {
		return refuse("too-many", "jobs", MaxSeen, n)
	}
	var jobs []uint64
	var awaited []*unseen
	oldestIncoming := t.oldestIncoming()
	for _, id := range m.Jobs {
		u := t.unseen.byJob[id]
		switch {
		case u == nil || u.Arrived:
			continue
		case u.Waiter != 0:
			awaited = append(awaited, u)
			t.dropUnseen(u)
		case t.version >= paperVersion && u.Streak == 0 && oldestIncoming < id:
			u.Arrived = true
			t.touch(u)
		default:
			t.dropUnseen(u)
		}
		if u.Streak == 0 { // only the response to a Submit has a streak, and logging each of those would fill the audit log
			jobs = append(jobs, id)
		}
	}
	for _, id := range m.Documents {
		t.acknowledge(id)
	}
	for _, id := range m.ToldToResend {
		if j := t.find(id); j != nil {
			j.ToldToResend = true
			t.rewriteEnded(j)
		}
	}
	if m.Submitted != 0 && t.acknowledge(m.Submitted) {
		jobs = append(jobs, m.Submitted)
	}
	if jobs != nil {
		t.begin("seen", "", 0)
		t.ids("jobs", jobs)
		t.end()
	}
	for _, u := range awaited {
		t.releaseWaiter(u)
	}
	return nil
}

// oldestIncoming returns the lowest id of the jobs that wait for their documents.
func (t *transition) oldestIncoming() uint64 {
	id := uint64(math.MaxUint64)
	for _, x := range t.incoming.list {
		id = min(id, x.job.Id)
	}
	return id
}

// acknowledge records that the client has received the response to a job's document. It reports whether that changed the job.
func (t *transition) acknowledge(id uint64) bool {
	j := t.find(id)
	if j == nil || j.Acknowledged {
		return false
	}
	j.Acknowledged = true
	t.rewriteEnded(j)
	return true
}

// releaseWaiter releases the job that was held as a possible retry of u's job (u.Waiter), because it is not such a retry. The held job
// gets the state that its client asked for, unless it may be the retry of yet another job.
func (t *transition) releaseWaiter(u *unseen) {
	j := t.jobs[u.Waiter]
	if j == nil || j.Reason != reasonDuplicate || t.awaitAnother(j, u) {
		return
	}
	of, origin := j.DuplicateOf, t.origin
	t.origin = nil // the Seen command may have come with another user's request, so do not name that user
	j.DuplicateOf, j.HoldUntil = 0, u.HoldUntil
	t.pendOrHold(j, t.holds(u.Hold, u.HoldUntil) && (!u.Gathers || j.More))
	t.begin("release", j.Printer, j.Id)
	t.str("state", j.state().String())
	t.num("duplicate_of", of)
	t.end()
	t.origin = origin
}
