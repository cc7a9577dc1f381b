package queue

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"time"

	"printq/queue/queuepb"
)

// Due returns the Expire command that the leader should propose at the time now, or nil if nothing has expired. limit caps the number
// of jobs, documents, keys, tokens and similar items of each kind. Uploads, sessions, subscriptions and devices are not capped.
//
// If the members' clocks have jumped (R31), settled is what the time would be without the jump, and calm is the time that has passed
// since the jump. Times to live and timed holds end according to the parameter now, but nothing is deleted only because the jump has
// made it look old.
func (s *State) Due(now, settled time.Time, calm time.Duration, limit int) *queuepb.Expire {
	at, sure := now.UnixNano(), settled.UnixNano()
	over := func(start, lasts int64) bool { return sure-start >= lasts || min(at-start, int64(calm)) >= lasts }
	m := &queuepb.Expire{}
	due := func(j *job) bool { // also check the log's time, which may be later: a job that has expired by that time blocks devices (R28)
		left, _, _ := lifetime(&j.Job)
		return len(m.Ttl) < limit && (at-j.Submitted.GetTime() >= left || s.elapsed(j.Submitted.GetTime(), left))
	}
	s.deadlines.walk(len(s.deadlines.list), due, func(j *job) {
		left, _, reason := lifetime(&j.Job)
		if reason == reasonTTL || over(j.Submitted.GetTime(), left) {
			m.Ttl = append(m.Ttl, j.Id)
		}
	})
	slices.Sort(m.Ttl)
	for _, u := range s.idleUploads(over) {
		m.Uploads = append(m.Uploads, u.Id)
	}
	for _, p := range s.ended.byPrinter {
		keep, retention := s.keep(p.printer), s.retention(p.printer)
		m.Documents = appendDue(m.Documents, &p.documents, limit, func(f *finished) bool { return over(f.ended, keep) })
		m.Finished = appendDue(m.Finished, &p.jobs, limit, func(f *finished) bool { return over(f.ended, retention) })
	}
	if excess := len(s.ended.byID) - MaxFinished - len(m.Finished); excess > 0 {
		m.Finished = appendDue(m.Finished, &s.ended.byAge, min(limit, len(m.Finished)+excess), func(*finished) bool { return true })
		slices.Sort(m.Finished)
		m.Finished = slices.Compact(m.Finished)
	}
	excess := s.keys - maxKeys
	for k := range s.keyEnds.all() {
		if len(m.Keys) >= limit || !over(k.ended, int64(keyRetain)) && len(m.Keys) >= excess {
			break
		}
		m.Keys = append(m.Keys, k.key)
	}
	for _, id := range slices.Sorted(maps.Keys(s.sessions)) {
		if over(s.sessions[id].Touched, int64(sessionIdle)) {
			m.Sessions = append(m.Sessions, id)
		}
	}
	s.incoming.walk(limit, func(j *job) bool { return over(j.Open, int64(OpenIdle)) }, func(j *job) { m.Open = append(m.Open, j.Id) })
	slices.Sort(m.Open)
	m.Subscriptions = s.dueSubscriptions(sure)
	m.Tokens = s.dueTokens(sure, limit)
	m.People = s.duePeople(sure, limit)
	m.Devices = s.dueDevices(at)
	m.Holds = s.dueHolds(at, limit)
	m.SignOuts = s.dueSignOuts(sure, limit)
	if len(m.SignOuts)+len(m.Holds)+len(m.Devices)+len(m.Open)+len(m.Subscriptions)+len(m.Tokens)+len(m.People)+len(m.Ttl)+len(m.Uploads)+len(m.Documents)+len(m.Finished)+len(m.Keys)+len(m.Sessions) == 0 {
		return nil
	}
	return m
}

func appendDue(list []uint64, from *fifo[*finished], limit int, due func(*finished) bool) []uint64 {
	for f := range from.all() {
		if len(list) >= limit || !due(f) {
			break
		}
		list = append(list, f.id)
	}
	return list
}

func (s *State) idleUploads(over func(start, lasts int64) bool) (idle []*upload) {
	for _, u := range s.uploads {
		if over(u.Touched, int64(UploadIdle)) {
			idle = append(idle, u)
		}
	}
	slices.SortFunc(idle, func(a, b *upload) int { return bytes.Compare(a.Id, b.Id) })
	return idle
}

// expire ends or deletes the items that the leader has found to be due. It checks each item again, against the log's time.
func (t *transition) expire(m *queuepb.Expire) error {
	for _, id := range m.Ttl {
		j := t.jobs[id]
		if j == nil || j.deadlineSlot == 0 || j.incoming() {
			continue
		}
		switch left, state, reason := lifetime(&j.Job); {
		case !t.elapsed(j.Submitted.Time, left):
		case j.device != nil:
			t.expireBound(j)
		default:
			t.expireJob(j, state, reason)
		}
	}
	t.expireOpen(m.Open)
	t.expireHolds(m.Holds)
	t.expireDevices(m.Devices)
	t.expireSignOuts(m.SignOuts)
	uploads := t.expireUploads(m.Uploads, m.ForSpace)
	documents := t.expireDocuments(m.Documents, m.ForSpace)
	jobs := t.expireFinished(m.Finished)
	keys := t.expireKeys(m.Keys)
	sessions := t.expireSessions(m.Sessions)
	subscriptions := t.expireSubscriptions(m.Subscriptions)
	tokens := t.expireTokens(m.Tokens)
	people := t.expirePeople(m.People)
	if uploads+keys+sessions == 0 && len(documents)+len(jobs)+len(subscriptions)+len(tokens)+len(people) == 0 {
		return nil
	}
	t.begin("expire", "", 0)
	t.opt("uploads", uploads)
	t.ids("documents", documents)
	t.ids("finished", jobs)
	t.opt("keys", keys)
	t.opt("sessions", sessions)
	t.ids("subscriptions", subscriptions)
	t.ids("tokens", tokens)
	t.strs("people", people)
	t.end()
	return nil
}

func (t *transition) expireJob(j *job, state JobState, reason string) {
	t.to(j, state, reason)
	t.begin("expire", j.printer.Name, j.Id)
	t.str("state", j.state().String())
	t.str("reason", j.Reason)
	t.end()
}

// expireOpen aborts created jobs whose documents have not arrived in time.
func (t *transition) expireOpen(ids []uint64) {
	for _, id := range ids {
		if j := t.jobs[id]; j != nil && j.incoming() && t.elapsed(j.Open, int64(OpenIdle)) {
			t.expireJob(j, Aborted, reasonOpen)
		}
	}
}

func (t *transition) expireUploads(ids [][]byte, forSpace bool) (n uint64) {
	idle := UploadIdle
	if forSpace {
		idle = abandonedAfter
	}
	for _, id := range ids {
		if u := t.uploads[string(id)]; u != nil && t.elapsed(u.Touched, int64(idle)) {
			t.discardUpload(id)
			n++
		}
	}
	return n
}

// expireDocuments releases documents that were kept for reprints.
func (t *transition) expireDocuments(ids []uint64, forSpace bool) (done []uint64) {
	for _, id := range ids {
		f := t.ended.byID[id]
		if f == nil || f.document == nil || !t.elapsed(f.ended, t.keep(f.printer)) && (!forSpace || !f.canceled()) {
			continue
		}
		j := t.endedJob(id)
		if j == nil {
			return done
		}
		t.result.Release = append(t.result.Release, t.ended.releaseDocument(f)...)
		j.Document, j.DocumentGone = nil, true
		t.jobs[j.Id] = j
		t.jobChanged(j)
		done = append(done, id)
	}
	return done
}

// expireFinished deletes ended jobs.
func (t *transition) expireFinished(ids []uint64) (done []uint64) {
	for _, id := range ids {
		f := t.ended.byID[id]
		if f == nil || !t.elapsed(f.ended, t.retention(f.printer)) && len(t.ended.byID) <= MaxFinished {
			continue
		}
		t.result.Release = append(t.result.Release, t.ended.releaseDocument(f)...)
		t.ended.remove(f)
		t.deleteJob(f)
		done = append(done, id)
	}
	return done
}

// deleteJob deletes the record of an ended job. It avoids reading the record, because thousands of jobs may expire at once.
func (t *transition) deleteJob(f *finished) {
	j := t.jobs[f.id]
	if j == nil {
		j = &job{record: record{sum: f.sum, stored: Finished}, Job: Job{Id: f.id, State: uint32(Completed)}}
		t.jobs[j.Id] = j
	}
	t.jobChanged(j)
	t.erase(j)
}

// endedJob returns a job that is known to have ended. If the view does not have it, the transition fails.
func (t *transition) endedJob(id uint64) *job {
	j := t.find(id)
	if j == nil && t.broken == nil {
		t.broken = fmt.Errorf("job %d has ended, and the view does not have it", id)
	}
	return j
}

func (t *transition) expireKeys(keys []string) (n uint64) {
	for _, key := range keys {
		if t.liveKeys[key] != nil {
			continue
		}
		k := t.usedKey(key)
		if k == nil || !t.elapsed(k.Ended, int64(keyRetain)) && t.keys <= maxKeys {
			continue
		}
		t.dropKey(k)
		n++
	}
	return n
}

func (t *transition) expireSessions(ids []uint64) (n uint64) {
	for _, id := range ids {
		if s := t.sessions[id]; s != nil && t.elapsed(s.Touched, int64(sessionIdle)) {
			t.dropSession(s)
			n++
		}
	}
	return n
}
