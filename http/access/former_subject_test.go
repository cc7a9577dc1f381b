package access_test

import (
	"strings"
	"testing"
	"time"

	"printq/http/access"
	"printq/http/nodetest"
	"printq/internal/directory"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestRecordedPersonKeepsFormerSubject(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		whoIs := func(c caller) string { return w.ask(c, "GET", "/v1/whoami", "", "").Body.String() }
		zoe := w.directory.accounts["Zoë"]
		session, id := w.signIn(t, "Zoë"), queue.PersonID(directory.LDAP, zoe.Subject)
		w.directory.change(func() { zoe.Subject, zoe.FormerSubject = "new", zoe.Subject })
		time.Sleep(access.RecheckTime)
		for _, c := range []caller{session, w.signIn(t, "Zoë"), dialog("Zoë")} {
			if got := whoIs(c); !strings.Contains(got, id) {
				t.Errorf("got %s, want %s", got, id)
			}
		}
		w.administer(t, "/v1/people/Zoë/block", "")
		if w.expect(t, "blocked", "401 blocked", session); w.Access().Person(queue.PersonID(directory.LDAP, "new")) != nil {
			t.Error("she has a second record")
		}
	})
}

func TestNewSubjectsWaitForAllMembers(t *testing.T) {
	n := nodetest.NewAt(queue.SessionVersion - 1)
	gate, err := access.New(access.Options{Node: n})
	if err != nil {
		t.Fatal(err)
	}
	expect := func(when string, a directory.Account, want string) {
		t.Helper()
		a.Source = directory.LDAP
		if got := gate.Describe(a).Account.Subject; got != want {
			t.Errorf("%s: subject %q, want %q", when, got, want)
		}
	}
	if err := gate.Record(t.Context(), &queuepb.Account{Source: directory.LDAP, Subject: "recorded"}); err != nil {
		t.Fatal(err)
	}
	expect("before the upgrade", directory.Account{Subject: "new", FormerSubject: "former"}, "former")
	expect("without a former subject", directory.Account{Subject: "new"}, "new")
	expect("with a record", directory.Account{Subject: "recorded", FormerSubject: "former"}, "recorded")
	n.Commit(&queuepb.Command{Body: &queuepb.Command_RaiseVersion{RaiseVersion: &queuepb.RaiseVersion{Version: queue.SessionVersion}}})
	expect("after the upgrade", directory.Account{Subject: "new", FormerSubject: "former"}, "new")
}

func TestCheckWarnsOfUnreadableSubjects(t *testing.T) {
	withZoe(t, func(t *testing.T, w *world) {
		w.signIn(t, "Zoë")
		if got := w.warnings(t); len(got) > 0 {
			t.Errorf("got %q, want no warning", got)
		}
		w.directory.change(func() { w.directory.accounts["ann"].Subject = unreadableSubject })
		w.signIn(t, "ann")
		if got := w.warnings(t); len(got) != 1 || !strings.HasPrefix(got[0], "recorded people: ") {
			t.Errorf("got %q, want a warning about recorded people", got)
		}
	})
}
