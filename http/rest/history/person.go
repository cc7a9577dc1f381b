package history

import (
	"cmp"
	"slices"
	"strings"

	"printq/node/audit"
	"printq/queue"
)

// A Person is whom somebody searches for, by a person's id or by a whole name: that of a token, a claimed user name, or the login or
// full name of a person from the directory.
type Person struct {
	typed  string
	called func(name string) bool
}

// NewPerson returns the Person that a text names, without regard to case and accents. Several people may have that name.
func NewPerson(typed string) *Person {
	folded := audit.Fold(typed)
	return &Person{typed, func(name string) bool { return name != "" && audit.Fold(name) == folded }}
}

// ExactPerson returns the Person whose name is spelled exactly like a text, which must not be empty.
func ExactPerson(typed string) *Person {
	return &Person{typed, func(name string) bool { return name == typed }}
}

// Is reports whether a verified id or a claimed user name means the person. names are what id was called at the time.
func (p *Person) Is(people *queue.Access, id, claimed string, names ...string) bool {
	if id == p.typed || p.called(claimed) {
		return true
	}
	if !strings.HasPrefix(id, queue.PersonPrefix) {
		return p.called(id)
	}
	now := people.Person(id).GetAccount()
	return p.called(now.GetLogin()) || p.called(now.GetName()) || slices.ContainsFunc(names, p.called)
}

// Names returns the typed text, and the ids of the people who are called so now. Whenever Is is true, one of its arguments
// equals one of these, apart from case and accents if the Person ignores those.
func (p *Person) Names(people *queue.Access) []string {
	names := []string{p.typed}
	for person := range people.People() {
		if now := person.GetAccount(); p.called(now.GetLogin()) || p.called(now.GetName()) {
			names = append(names, person.GetId())
		}
	}
	return names
}

// A Trail selects the lines that a person caused, and those about the person or their jobs.
type Trail struct {
	person *Person
	people *queue.Access
	log    *Reader
	end    uint64 // the seq after the newest line that is known
	// Most lines do not say whose job they are about. So the first lines of jobs are looked up, for a block of ids at a time.
	blocks map[uint64]*[blockJobs]origin
}

// A Trail keeps the origins of at most maxJobBlocks blocks of blockJobs jobs, which is 3 MiB.
const blockJobs, maxJobBlocks = 1024, 128

// An origin is what the first line of a job says about its owner. It is zero if the log no longer has that line.
type origin struct {
	original uint64    // for a reprint or a part, the job whose owner it shares
	names    [3]uint32 // see causeTerms
	isPerson bool      // the job is that of the Trail's person
}

// Trail returns the Trail of a person.
func (r *Reader) Trail(p *Person, people *queue.Access) *Trail {
	return &Trail{p, people, r, r.End, map[uint64]*[blockJobs]origin{}}
}

// Follow must be called for each line from the Reader's End on, in order, before Has.
func (t *Trail) Follow(l queue.Line) {
	if l.Seq >= t.end && creates(l) {
		t.end = l.Seq + 1
		t.note(l)
	}
}

// Sieve returns a Sieve that keeps the lines of the trail.
func (t *Trail) Sieve() *Sieve {
	s := &Sieve{log: t.log, index: &t.log.log.names, appendTerms: t.appendTerms}
	for _, name := range t.person.Names(t.people) {
		s.wanted = append(s.wanted, nameTerm(name))
	}
	return s
}

// appendTerms appends the terms of all names that Has looks at. They do not depend on the Trail's person.
func (t *Trail) appendTerms(terms []uint32, l queue.Line) []uint32 {
	term := func(field string) uint32 { return nameTerm(audit.Text(l.JSON, field)) }
	switch kind := audit.Type(l.JSON); {
	case kind == "usage":
		return append(terms, term("owner"), term("user"), term("owner_name"), term("login"))
	case strings.HasPrefix(kind, "person-"):
		terms = append(terms, term("person"), term("name"), term("login"))
	}
	if l.Job != 0 {
		terms = append(terms, t.originOf(l.Job).names[:]...)
	}
	cause := causeTerms(l.JSON)
	return append(terms, cause[:]...)
}

// causeTerms returns the terms of the names that caused looks at.
func causeTerms(line []byte) [3]uint32 {
	return [...]uint32{nameTerm(audit.Text(line, "by")), nameTerm(audit.Text(line, "for")), nameTerm(audit.Text(line, "by_name"))}
}

// Has reports whether a line belongs to the trail.
func (t *Trail) Has(l queue.Line) bool {
	text := func(name string) string { return audit.Text(l.JSON, name) }
	switch kind := audit.Type(l.JSON); {
	case kind == "usage":
		return t.person.Is(t.people, text("owner"), text("user"), text("owner_name"), text("login"))
	case strings.HasPrefix(kind, "person-") && t.person.Is(t.people, text("person"), "", text("name"), text("login")):
		return true
	}
	return l.Job != 0 && t.originOf(l.Job).isPerson || ByPerson(l) && t.caused(l.JSON)
}

// caused reports whether the person made the request of a line, or it was made in their name.
func (t *Trail) caused(line []byte) bool {
	return t.person.Is(t.people, audit.Text(line, "by"), audit.Text(line, "for"), audit.Text(line, "by_name"))
}

// originOf returns the origin of a job, or of the job whose owner it shares.
func (t *Trail) originOf(job uint64) *origin {
	o := &t.block(job)[job%blockJobs]
	for o.original != 0 {
		o = &t.block(o.original)[o.original%blockJobs]
	}
	return o
}

// block returns the block of a job, which it loads if necessary.
func (t *Trail) block(job uint64) *[blockJobs]origin {
	n := job / blockJobs
	if t.blocks[n] == nil {
		if len(t.blocks) == maxJobBlocks {
			clear(t.blocks)
		}
		t.blocks[n] = new([blockJobs]origin)
		for l := range t.log.Forward(t.log.StartOfJob(n*blockJobs), t.end, nil) {
			if !creates(l) {
				continue
			}
			if l.Job/blockJobs != n {
				break
			}
			t.note(l)
		}
	}
	return t.blocks[n]
}

// note records whose job a line creates. A reprint belongs to the owner of the original, whoever has asked for it.
func (t *Trail) note(l queue.Line) {
	t.block(l.Job)[l.Job%blockJobs] = origin{
		// Looking the original up now could lead from block to block through the whole log.
		original: cmp.Or(audit.Number(l.JSON, "of"), audit.Number(l.JSON, "part_of")),
		names:    causeTerms(l.JSON),
		isPerson: t.caused(l.JSON),
	}
}

// ByPerson reports whether somebody caused a line, with or without a name. A restore and a first sign-in are no requests to
// the cluster, so their lines do not say how they came.
func ByPerson(l queue.Line) bool {
	if audit.Text(l.JSON, "via") != "" || audit.Text(l.JSON, "by") != "" {
		return true
	}
	kind := audit.Type(l.JSON)
	return kind == "restored" || kind == "person-added"
}
