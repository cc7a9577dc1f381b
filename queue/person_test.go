package queue

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

func setPerson(subject, name string, groups ...string) *queuepb.Command {
	a := &queuepb.Account{Source: "ldap", Subject: subject, Login: "zoe", Name: name, Groups: groups}
	return &queuepb.Command{Body: &queuepb.Command_SetPerson{SetPerson: &queuepb.SetPerson{Account: a}}}
}

func disablePerson(subject, name string) *queuepb.Command {
	c := setPerson(subject, name)
	c.GetSetPerson().Account.Disabled = true
	return c
}

func blockPerson(id string, end bool) *queuepb.Command {
	return by("root", &queuepb.Command{Body: &queuepb.Command_BlockPerson{BlockPerson: &queuepb.BlockPerson{Person: id, End: end}}})
}

func signOutPerson(id string) *queuepb.Command {
	return by("root", &queuepb.Command{Body: &queuepb.Command_SignOutPerson{SignOutPerson: &queuepb.SignOutPerson{Person: id}}})
}

func changeGroupRole(group, role string, take bool) *queuepb.Command {
	return by("root", &queuepb.Command{Body: &queuepb.Command_ChangeGroupRole{ChangeGroupRole: &queuepb.ChangeGroupRole{Group: group, Role: role, Take: take}}})
}

func withPeople(t *testing.T) *world {
	w := setUpAt(t, firstVersion, nil)
	w.raise(peopleVersion)
	return w
}

func (w *world) expireDue() {
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: w.dueAt(w.now, 10)}}))
}

// TestGoldenV6People fixes the lines of people and groups, and with them the ids. The checkpoint covers their records.
func TestGoldenV6People(t *testing.T) {
	w := withPeople(t)
	zoe := PersonID("ldap", "1")
	w.must(changeGroupRole("nurses", "submit:ward4-*", false))
	w.must(changeGroupRole("nurses", "operate:p", false))
	w.must(changeGroupRole("nurses", "operate:p", true))
	w.must(setPerson("1", "Zoë Martin", "nurses"))
	w.must(setPerson("1", "Zoë Martin", "nurses"))
	w.must(setPerson("1", "Zoë O'Brien", "nurses"))
	w.must(by(zoe, changeGroupRole(Everyone, "submit", false)))
	w.must(signOutPerson(zoe))
	w.must(blockPerson(zoe, false))
	w.must(blockPerson(zoe, true))
	w.must(disablePerson("1", "Zoë O'Brien"))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.now = w.now.Add(personRetain + time.Hour)
	w.expireDue()
	golden(t, w, "testdata/golden-v6-people.ndjson", []string{
		"group-role-given", "group-role-taken", "person-added", "person-changed", "person-signed-out", "person-blocked", "person-unblocked",
		"person-disabled", "checkpoint", "expire",
	})
}

func TestPersonID(t *testing.T) {
	ids := sortedSet([]string{PersonID("ldap", "1"), PersonID("ldap", "2"), PersonID("ldap1", ""), PersonID("https://id.example", "1")})
	if len(ids) != 4 || slices.ContainsFunc(ids, isTokenName) {
		t.Errorf("ids are equal, or can be the name of a token: %q", ids)
	}
}

func TestSessionsEndWithTheEpoch(t *testing.T) {
	w := withPeople(t)
	zoe := PersonID("ldap", "1")
	w.must(setPerson("1", "Zoë"))
	for _, c := range []struct {
		what    string
		command *queuepb.Command
		ends    bool
	}{
		{"a new name and group", setPerson("1", "Zoë M.", "nurses"), false},
		{"signing out", signOutPerson(zoe), true},
		{"disabling", disablePerson("1", "Zoë"), true},
		{"enabling", setPerson("1", "Zoë"), false},
		{"a block", blockPerson(zoe, false), true},
		{"a second block", blockPerson(zoe, false), false},
		{"a sign-in while blocked", setPerson("1", "Zoë"), false},
	} {
		before := w.Access()
		epoch := before.Person(zoe).Epoch
		w.must(c.command)
		if ended := w.Access().Person(zoe).Epoch > epoch; ended != c.ends || before.Person(zoe).Epoch != epoch {
			t.Errorf("%s ends the sessions: %v, or has changed an earlier Access", c.what, ended)
		}
	}
	w.must(changeGroupRole("nurses", "audit", false))
	want := w.Access().Person(zoe)
	w.drain()
	loaded, err := Load(w.store.each)
	must(t, err)
	w.restore("c2")
	for when, s := range map[string]*State{"restart": loaded, "restore": w.State} {
		if got := s.Access().Person(zoe); !proto.Equal(got, want) || !got.Blocked || len(s.Access().RolesOf([]string{"nurses"})) != 1 {
			t.Errorf("after a %s: {%v}, want {%v}, and the groups %v", when, got, want, s.Access().Groups())
		}
	}
}

func TestPeopleExpire(t *testing.T) {
	w := withPeople(t)
	for _, subject := range []string{"gone", "renewed", "blocked"} {
		w.must(setPerson(subject, subject))
	}
	w.must(blockPerson(PersonID("ldap", "blocked"), false))
	check := func(want ...string) {
		t.Helper()
		if w.dueAt(w.now, 10) != nil {
			w.expireDue()
		}
		w.drain()
		var names []string
		for p := range w.Access().People() {
			names = append(names, NameOf(p))
		}
		if !slices.Equal(sortedSet(names), want) {
			t.Errorf("the people are %q, want %q", names, want)
		}
	}
	w.now = w.now.Add(personRetain - time.Hour)
	w.must(setPerson("renewed", "renewed"))
	check("blocked", "gone", "renewed")
	w.now = w.now.Add(2 * time.Hour)
	check("blocked", "renewed")
	w.must(blockPerson(PersonID("ldap", "blocked"), true))
	check("renewed")
}

func TestJobsOfPeople(t *testing.T) {
	w := withPeople(t)
	zoe := PersonID("ldap", "1")
	w.must(setPerson("1", "Zoë"))
	if j := w.job(w.send(by(zoe, submit("p", 1, 1)))); j.Owner != zoe || j.OwnerName != "Zoë" {
		t.Errorf("the job belongs to %q, called %q", j.Owner, j.OwnerName)
	}
	if j := w.job(w.must(by("ann", createJob("p")))); j.OwnerName != "" {
		t.Errorf("a token is called %q", j.OwnerName)
	}
}

func TestGroupRoles(t *testing.T) {
	w := withPeople(t)
	for _, given := range []string{"everyone submit:p*", "nurses submit:p*", "nurses operate:p", "it admin", "once operate:p"} {
		group, role, _ := strings.Cut(given, " ")
		w.must(changeGroupRole(group, role, false))
	}
	before := w.Access()
	w.must(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "p"}}})
	w.drain()
	groups := []string{"once", "nurses", "cooks", Everyone, "nurses"}
	for a, want := range map[*Access]string{before: "nurses once: operate:p submit:p*", w.Access(): "nurses: submit:p*"} {
		if got := strings.Join(a.WithRoles(groups), " ") + ": " + strings.Join(a.RolesOf(groups), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPeopleRefusals(t *testing.T) {
	old := setUpAt(t, fleetVersion, nil)
	for _, c := range []*queuepb.Command{setPerson("1", "Zoë"), changeGroupRole("g", "submit", false), addToken("a", "ann", "submit:p*")} {
		if _, err := old.ask(c); err == nil {
			t.Errorf("cluster version %d accepts %v", fleetVersion, c)
		}
	}
	w := withPeople(t)
	w.must(addToken("a", "ann", "submit:p*"))
	for _, c := range []struct {
		command *queuepb.Command
		kind    error
		text    string
	}{
		{setPerson("", "Zoë"), ErrInvalid, "stable id"},
		{setPerson("1", strings.Repeat("x", MaxPersonName+1)), ErrInvalid, "256"},
		{setPerson("1", "Zoë", make([]string, maxPersonGroups+1)...), ErrInvalid, "257"},
		{blockPerson("person:x", false), ErrNoPerson, "person list"},
		{signOutPerson("person:x"), ErrNoPerson, "person list"},
		{changeGroupRole("", "submit", false), ErrInvalid, "name of a group"},
		{changeGroupRole("g", "root", false), ErrInvalid, "submit, operate"},
		{changeGroupRole("g", "submit:q", false), ErrNoPrinter, "q"},
		{changeGroupRole("g", "submit:*", false), ErrInvalid, "ward4-*"},
		{changeGroupRole("g", "submit:*-4", false), ErrInvalid, "ward4-*"},
		{changeGroupRole("g", "submit", true), ErrState, "group list"},
	} {
		if _, err := w.ask(c.command); !errors.Is(err, c.kind) || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%.80v: %v", c.command, err)
		}
	}
	if groups := w.Access().Groups(); len(groups) != 0 {
		t.Errorf("a refusal has left %v", groups)
	}
}
