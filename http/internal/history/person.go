package history

import (
	"cmp"
	"slices"
	"strings"

	"printq/internal/audit/logline"
	"printq/internal/audit/search"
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
	folded := search.Fold(typed)
	return &Person{typed, func(name string) bool { return name != "" && search.Fold(name) == folded }}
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

// A Trail selects the lines that a person caused, and those about the person or their jobs.
type Trail struct {
	person *Person
	people *queue.Access
	log    *Reader
	// Most lines do not say whose job they are about. So the first lines of jobs are looked up, for a block of ids at a time.
	// Each block has a bit for each job, which is set if it is the person's.
	blocks map[uint64]*[blockJobs / 64]uint64
	// originals has, for the reprints and parts in these blocks, the job whose owner they share.
	originals map[uint64]uint64
}

const blockJobs = 1024

// Trail returns the Trail of a person.
func (r *Reader) Trail(p *Person, people *queue.Access) *Trail {
	return &Trail{p, people, r, map[uint64]*[blockJobs / 64]uint64{}, map[uint64]uint64{}}
}

// Follow must be called for each line from the Reader's End on, in order, before Has.
func (t *Trail) Follow(l queue.Line) {
	if l.Seq >= t.log.End && Creates(l) {
		t.note(l)
	}
}

// Has reports whether a line belongs to the trail.
func (t *Trail) Has(l queue.Line) bool {
	text := func(name string) string { return logline.Text(l.JSON, name) }
	switch kind := logline.Type(l.JSON); {
	case kind == "usage":
		return t.person.Is(t.people, text("owner"), text("user"), text("owner_name"), text("login"))
	case strings.HasPrefix(kind, "person-") && t.person.Is(t.people, text("person"), "", text("name"), text("login")):
		return true
	}
	return l.Job != 0 && t.owns(l.Job) || ByPerson(l) && t.caused(l.JSON)
}

// caused reports whether the person made the request of a line, or it was made in their name.
func (t *Trail) caused(line []byte) bool {
	return t.person.Is(t.people, logline.Text(line, "by"), logline.Text(line, "for"), logline.Text(line, "by_name"))
}

func (t *Trail) owns(job uint64) bool {
	for t.block(job); t.originals[job] != 0; t.block(job) {
		job = t.originals[job]
	}
	return t.block(job)[job%blockJobs/64]>>(job%64)&1 == 1
}

// block returns the block of a job, which it loads if necessary.
func (t *Trail) block(job uint64) *[blockJobs / 64]uint64 {
	n := job / blockJobs
	if t.blocks[n] == nil {
		t.blocks[n] = new([blockJobs / 64]uint64)
		for l := range t.log.Forward(t.log.StartOfJob(n*blockJobs), t.log.End) {
			if !Creates(l) {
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
	if original := cmp.Or(logline.Number(l.JSON, "of"), logline.Number(l.JSON, "part_of")); original != 0 {
		t.originals[l.Job] = original // looking it up now could lead from block to block through the whole log
	} else if t.caused(l.JSON) {
		t.block(l.Job)[l.Job%blockJobs/64] |= 1 << (l.Job % 64)
	}
}

// ByPerson reports whether somebody caused a line, with or without a name. A restore and a first sign-in are no requests to
// the cluster, so their lines do not say how they came.
func ByPerson(l queue.Line) bool {
	if logline.Text(l.JSON, "via") != "" || logline.Text(l.JSON, "by") != "" {
		return true
	}
	kind := logline.Type(l.JSON)
	return kind == "restored" || kind == "person-added"
}
