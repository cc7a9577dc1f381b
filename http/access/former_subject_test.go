package access_test

import (
	"strings"
	"testing"
	"time"

	"printq/http/access"
	"printq/http/access/directory"
	"printq/http/nodetest"
	"printq/queue"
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

func TestNewPersonGetsTheNewSubject(t *testing.T) {
	account := directory.Account{Source: directory.LDAP, Subject: "new", FormerSubject: "former"}
	if got := nodetest.Open(nodetest.New()).Describe(account).Account.Subject; got != "new" {
		t.Errorf("the subject is %q", got)
	}
}
