package queue

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A Person is a user from a directory service who has signed in.
//
// A session is sealed text with the person's id and the record's epoch. A block, a sign-out of the person or a disabled account changes the
// epoch, which ends all sessions on all members. The record lists only the groups that have roles, so the first role of a group counts only
// from the person's next check in the directory.
type Person = queuepb.Person

// Limits of people.
const (
	MaxPeople = 100_000
	// MaxPersonName is the maximum length of a user name or a full name, in bytes.
	MaxPersonName = 255
	// maxPersonGroups is the number of groups with roles that a person may be in.
	maxPersonGroups = 256
	// personRetain is how long a record is kept after its last update. The record of a blocked person never expires. If a person keeps
	// signing in, the members renew the record long before it expires.
	personRetain = 400 * 24 * time.Hour
)

// ErrNoPerson is the kind of [Refusal] for a person of whom there is no record.
var ErrNoPerson = errors.New("no such person")

// PersonPrefix begins the id of every person. No access token has a colon in its name.
const PersonPrefix = "person:"

// PersonID returns the id of the person with the given account. The id depends only on source and subject, so it stays the same after
// a restore, and after the record has expired.
func PersonID(source, subject string) string {
	sum := sha256.Sum256(append(number(uint64(len(source))), source+subject...))
	return PersonPrefix + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:12])
}

// NameOf returns a person's full name, or else the login. It returns "" if p is nil.
func NameOf(p *Person) string { return cmp.Or(p.GetAccount().GetName(), p.GetAccount().GetLogin()) }

type person struct {
	record
	Person
}

func (p *person) bucket() Bucket { return People }

func (p *person) key() []byte { return []byte(p.Id) }

// A roster holds the people of a State.
type roster struct {
	byID map[string]*person
	// shared has copies of the records for Access. Readers may still hold the map, so it is replaced and never modified. Its entries
	// are out of date for the ids in changed.
	shared  map[string]*Person
	changed map[string]bool
	// No record expires before quietUntil. Until then, Due does not have to scan the records.
	quietUntil int64
}

func newRoster() roster {
	return roster{byID: map[string]*person{}, shared: map[string]*Person{}, changed: map[string]bool{}}
}

// share returns all people, in a map that never changes.
func (r *roster) share() map[string]*Person {
	if len(r.changed) == 0 {
		return r.shared
	}
	r.shared = maps.Clone(r.shared)
	for id := range r.changed {
		if p := r.byID[id]; p != nil {
			r.shared[id] = proto.CloneOf(&p.Person)
		} else {
			delete(r.shared, id)
		}
	}
	r.changed = map[string]bool{}
	return r.shared
}

// nameOf returns the name of the person with the given id, or "" if there is no such person.
func (r *roster) nameOf(id string) string {
	if p := r.byID[id]; p != nil {
		return NameOf(&p.Person)
	}
	return ""
}

func (r *roster) loginOf(id string) string {
	if p := r.byID[id]; p != nil {
		return p.Account.GetLogin()
	}
	return ""
}

// Person returns the person with the given id, or nil. The caller must not modify the result.
func (a *Access) Person(id string) *Person { return a.people[id] }

// People returns all people, in no particular order. The caller must not modify them.
func (a *Access) People() iter.Seq[*Person] { return maps.Values(a.people) }

// setPerson creates or updates a person from the account data that a directory has returned. Disabling an account ends its sessions
// permanently, even if the account is enabled again.
func (t *transition) setPerson(m *queuepb.SetPerson) error {
	a := m.GetAccount()
	if err := checkAccount(a); err != nil {
		return err
	}
	id := PersonID(a.Source, a.Subject)
	p := t.people.byID[id]
	switch {
	case p == nil && len(t.people.byID) >= MaxPeople:
		return refuse("too-many-people", len(t.people.byID))
	case p == nil:
		p = &person{Person: Person{Id: id}}
		t.people.byID[id] = p
		t.writeAccount("person-added", id, a)
		p.Epoch = t.seq
	case p.Account.Source != a.Source || p.Account.Subject != a.Subject:
		return refuse("person-id-taken", id)
	case a.Disabled && !p.Account.Disabled:
		t.writeAccount("person-disabled", id, a)
		p.Epoch = t.seq
	case !proto.Equal(p.Account, a):
		t.writeAccount("person-changed", id, a)
	}
	p.Account, p.Updated = proto.CloneOf(a), t.time
	t.personChanged(p)
	return nil
}

func checkAccount(a *queuepb.Account) error {
	longest := max(len(a.GetSource()), len(a.GetSubject()))
	for _, group := range a.GetGroups() {
		longest = max(longest, len(group))
	}
	switch {
	case a.GetSource() == "" || a.GetSubject() == "":
		return refuse("account-without-id")
	case longest > MaxText:
		return refuse("too-long", "an id or a group of the account", MaxText, longest)
	case max(len(a.Login), len(a.Name)) > MaxPersonName:
		return refuse("too-long", "name", MaxPersonName, max(len(a.Login), len(a.Name)))
	case len(a.Groups) > maxPersonGroups:
		return refuse("too-many", "groups with roles", maxPersonGroups, len(a.Groups))
	}
	return nil
}

func (t *transition) writeAccount(kind, id string, a *queuepb.Account) {
	t.begin(kind, "", 0)
	t.str("person", id)
	t.str("source", a.Source)
	t.str("subject", a.Subject)
	t.str("login", a.Login)
	t.str("name", a.Name)
	t.strs("groups", a.Groups)
	t.end()
}

func (t *transition) blockPerson(m *queuepb.BlockPerson) error {
	p := t.people.byID[m.Person]
	switch {
	case p == nil:
		return refuse("no-person", m.Person)
	case p.Blocked != m.End:
		return nil
	case m.End:
		t.endSessions("person-unblocked", p, m.Cause)
	default:
		t.endSessions("person-blocked", p, m.Cause)
	}
	p.Blocked = !m.End
	return nil
}

func (t *transition) signOutPerson(m *queuepb.SignOutPerson) error {
	p := t.people.byID[m.Person]
	if p == nil {
		return refuse("no-person", m.Person)
	}
	t.endSessions("person-signed-out", p, m.Cause)
	return nil
}

func (t *transition) endSessions(kind string, p *person, c *queuepb.Cause) {
	t.begin(kind, "", 0)
	t.str("person", p.Id)
	t.str("name", NameOf(&p.Person))
	t.cause(c)
	t.end()
	p.Epoch = t.seq
	t.personChanged(p)
}

func (t *transition) personChanged(p *person) {
	t.people.changed[p.Id], t.access = true, nil
	t.people.quietUntil = min(t.people.quietUntil, p.expires())
	t.touch(p)
}

func (p *person) expires() int64 { return p.Updated + int64(personRetain) }

// duePeople returns the sorted ids of up to limit records that have expired.
func (s *State) duePeople(at int64, limit int) (due []string) {
	r := &s.people
	if at < r.quietUntil {
		return nil
	}
	r.quietUntil = at + int64(personRetain)
	for id, p := range r.byID {
		if p.Blocked {
			continue
		}
		r.quietUntil = min(r.quietUntil, p.expires())
		if p.expires() <= at {
			due = append(due, id)
		}
	}
	slices.Sort(due)
	return due[:min(limit, len(due))]
}

func (t *transition) expirePeople(ids []string) (done []string) {
	for _, id := range ids {
		if p := t.people.byID[id]; p != nil && !p.Blocked && p.expires() <= t.time {
			delete(t.people.byID, id)
			t.people.changed[id], t.access = true, nil
			t.erase(p)
			done = append(done, id)
		}
	}
	return done
}

func (l *loader) person(key, value []byte) error {
	p := &person{}
	l.people.byID[string(key)], l.people.changed[string(key)] = p, true
	return l.read(p, key, value)
}
