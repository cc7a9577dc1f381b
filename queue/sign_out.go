package queue

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"slices"

	"printq/queue/queuepb"
)

// A browser session is a sealed token, so the queue has no record of active sessions. The queue lists only the sessions that were
// signed out, until they would have expired. When it drops a session from the list, it keeps a cutoff time that still rejects that
// session. So neither the list's size limit nor a wrong clock can make a session valid again.

const (
	// SessionIDSize is the length of the id of a browser's session, in bytes.
	SessionIDSize = 16
	// maxSignOuts is how many ended sessions are listed for a user. When the list overflows, its oldest session is dropped, and all of
	// the user's sessions that began no later than that session end too.
	maxSignOuts = 128
)

// A signOutList holds the ended sessions of a user, sorted by when they began. Access shares the slice, so the slice must be replaced
// and never modified in place.
type signOutList struct {
	record
	queuepb.SignOuts
}

func (l *signOutList) bucket() Bucket { return SignOuts }

func (l *signOutList) key() []byte { return []byte(l.User) }

// SignedOut reports whether a session of a user has been ended.
func (a *Access) SignedOut(user string, s *queuepb.SignOut) bool {
	return s.Ends <= a.signOutsForgotten || rulesOut(a.signOuts[signOutKey(user, s)], s)
}

// signOutKey returns the name of the list for a session. Sessions from sign-in codes last for months, so they have their own list.
// Otherwise the daily sign-outs at a shared computer would make the list overflow, and end those sessions early.
func signOutKey(user string, s *queuepb.SignOut) string {
	if s.FromCode {
		return user + " code" // no token's name has a space
	}
	return user
}

func rulesOut(l *queuepb.SignOuts, s *queuepb.SignOut) bool {
	return s.Began < l.GetBeganBefore() || slices.ContainsFunc(l.GetSessions(), func(x *queuepb.SignOut) bool { return bytes.Equal(x.Id, s.Id) })
}

func (s *State) shareSignOuts() map[string]*queuepb.SignOuts {
	shared := make(map[string]*queuepb.SignOuts, len(s.signOuts))
	for user, l := range s.signOuts {
		shared[user] = &queuepb.SignOuts{Sessions: l.Sessions, BeganBefore: l.BeganBefore}
	}
	return shared
}

func (t *transition) signOut(m *queuepb.SignOut) error {
	user := t.origin.By
	if user == "" || len(m.Id) != SessionIDSize {
		return refuse("sign-out", SessionIDSize)
	}
	user = signOutKey(user, m)
	l := t.signOuts[user]
	if l == nil {
		l = &signOutList{SignOuts: queuepb.SignOuts{User: user}}
		t.signOuts[user] = l
	} else if rulesOut(&l.SignOuts, m) {
		return nil
	}
	l.Sessions = append(slices.Clone(l.Sessions), &queuepb.SignOut{Id: bytes.Clone(m.Id), Began: m.Began, Ends: m.Ends})
	slices.SortStableFunc(l.Sessions, func(a, b *queuepb.SignOut) int { return cmp.Compare(a.Began, b.Began) })
	l.Until = max(l.Until, m.Ends)
	t.begin("signed-out", "", 0)
	t.str("session", hex.EncodeToString(m.Id))
	if oldest := l.Sessions[0]; len(l.Sessions) > maxSignOuts {
		l.BeganBefore, l.Sessions = oldest.Began+1, l.Sessions[1:]
		if oldest.Ends > t.time { // otherwise the earlier sessions have expired anyway
			t.str("all_before", stamp(l.BeganBefore))
		}
	}
	t.end()
	t.access = nil
	t.touch(l)
	return nil
}

// dueSignOuts returns up to limit users whose signed-out sessions have all expired, so that their lists can be deleted.
func (s *State) dueSignOuts(at int64, limit int) (due []string) {
	for user, l := range s.signOuts {
		if l.Until <= at {
			due = append(due, user)
		}
	}
	slices.Sort(due)
	return due[:min(limit, len(due))]
}

func (t *transition) expireSignOuts(users []string) {
	for _, user := range users {
		if l := t.signOuts[user]; l != nil && l.Until <= t.time {
			t.signOutsForgotten, t.access = max(t.signOutsForgotten, l.Until), nil
			delete(t.signOuts, user)
			t.erase(l)
		}
	}
}

func (l *loader) signOutList(key, value []byte) error {
	list := &signOutList{}
	l.signOuts[string(key)] = list
	return l.read(list, key, value)
}
