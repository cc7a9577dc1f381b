package queue

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// by makes a command that ann sent over HTTP.
func by(name string, c *queuepb.Command) *queuepb.Command {
	c.By, c.Via, c.From = name, uint32(ViaHTTP), []byte{10, 0, 0, 7}
	return c
}

func hashOf(secret string) [32]byte { return sha256.Sum256([]byte(secret)) }

func addToken(secret, name string, roles ...string) *queuepb.Command {
	sum := hashOf(secret)
	return by("root", &queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Sha256: sum[:], Name: name, Roles: roles}}})
}

func changeRole(token uint64, role string, take bool) *queuepb.Command {
	return by("root", &queuepb.Command{Body: &queuepb.Command_ChangeRole{ChangeRole: &queuepb.ChangeRole{Token: token, Role: role, Take: take}}})
}

func revoke(token uint64) *queuepb.Command {
	return by("root", &queuepb.Command{Body: &queuepb.Command_RevokeToken{RevokeToken: &queuepb.RevokeToken{Token: token}}})
}

func allowNetwork(printer, network string, end bool) *queuepb.Command {
	return by("root", &queuepb.Command{Body: &queuepb.Command_AllowNetwork{AllowNetwork: &queuepb.AllowNetwork{Printer: printer, Network: network, End: end}}})
}

func TestAccessTokens(t *testing.T) {
	w := setUp(t, nil)
	w.must(addToken("a", "ann", "submit", "operate:p", "submit"))
	before := w.Access()
	w.must(changeRole(1, "audit", false))
	w.must(changeRole(1, "operate:p", true))
	check := func(when string) {
		t.Helper()
		a := w.Access().Token(hashOf("a"))
		if a == nil || a.Id != 1 || a.Name != "ann" || a.By != "root" || !slices.Equal(a.Roles, []string{"audit", "submit"}) {
			t.Errorf("%s: %v", when, a)
		}
	}
	check("after the changes")
	w.drain()
	check("after a reload")
	if a := before.Token(hashOf("a")); !slices.Equal(a.Roles, []string{"operate:p", "submit"}) {
		t.Errorf("an earlier Access has changed: %v", a)
	}
	if w.Access().Token(hashOf("b")) != nil {
		t.Error("there is a token that nobody made")
	}
	w.must(addToken("b", "ann", "submit"))
	w.must(revoke(1))
	if a := w.Access(); a.Token(hashOf("a")) != nil || len(a.Tokens()) != 1 || a.Tokens()[0].Id != 2 {
		t.Errorf("after the revocation of 1: %v", a.Tokens())
	}
}

// TestRemovedPrinterRoles: whoever could use a removed printer gets no rights at a later one of the same name.
func TestRemovedPrinterRoles(t *testing.T) {
	w := setUp(t, nil)
	w.must(setPrinter("up", &queuepb.PrinterSettings{}))
	w.must(addToken("a", "ann", "submit:p", "operate:p", "submit:up", "audit"))
	w.must(addToken("b", "bob", "submit:p"))
	w.must(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "p"}}})
	w.must(setPrinter("p", &queuepb.PrinterSettings{}))
	w.drain()
	for secret, want := range map[string][]string{"a": {"audit", "submit:up"}, "b": {}} {
		if roles := w.Access().Token(hashOf(secret)).Roles; !slices.Equal(roles, want) {
			t.Errorf("token %s has the roles %v, want %v", secret, roles, want)
		}
	}
	if taken := strings.Count(strings.Join(w.lines, "\n"), `"type":"role-taken"`); taken != 3 {
		t.Errorf("%d lines about roles that were taken, want 3", taken)
	}
}

func TestAccessTokenExpires(t *testing.T) {
	w := setUp(t, nil)
	c := addToken("a", "ann", "submit")
	c.GetAddToken().Expires = w.now.Add(time.Hour).UnixNano()
	w.must(c)
	if due := w.dueAt(w.now.Add(59*time.Minute), 10); len(due.GetTokens()) != 0 {
		t.Errorf("due too early: %v", due)
	}
	// A leader whose clock is ahead must not end it either.
	early := w.dueAt(w.now.Add(time.Hour), 10)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: early}}))
	if w.Access().Token(hashOf("a")) == nil {
		t.Error("the token ended an hour early")
	}
	w.now = w.now.Add(time.Hour)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: early}}))
	if w.Access().Token(hashOf("a")) != nil {
		t.Error("the token has not ended")
	}
	w.drain()
}

func TestNetworks(t *testing.T) {
	w := setUp(t, nil)
	w.must(setPrinter("q", &queuepb.PrinterSettings{}))
	w.must(allowNetwork("p", "10.1.0.0/16", false))
	w.must(allowNetwork("p", "2001:db8::/32", false))
	w.must(allowNetwork("p", "10.1.0.0/16", false)) // again
	w.drain()
	for _, c := range []struct {
		addr, printer string
		want          bool
	}{
		{"10.1.2.3", "p", true},
		{"::ffff:10.1.2.3", "p", true},
		{"2001:db8::1", "p", true},
		{"10.2.0.1", "p", false},
		{"10.1.2.3", "q", false},
	} {
		if got := w.Access().Allows(netip.MustParseAddr(c.addr), c.printer); got != c.want {
			t.Errorf("%s at %q: %v", c.addr, c.printer, got)
		}
	}
	if names := w.Access().Printers(netip.MustParseAddr("10.1.2.3")); !slices.Equal(names, []string{"p"}) {
		t.Errorf("10.1.2.3 may print at %v", names)
	}
	w.must(allowNetwork("p", "10.1.0.0/16", true))
	if w.Access().Allows(netip.MustParseAddr("10.1.2.3"), "p") {
		t.Error("the network is still allowed")
	}
	w.must(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "p"}}})
	w.must(setPrinter("p", &queuepb.PrinterSettings{}))
	if names := w.Access().Printers(netip.MustParseAddr("2001:db8::1")); names != nil {
		t.Error("a new printer has the networks of an old one")
	}
}

func TestAccessRefusals(t *testing.T) {
	w := setUp(t, nil)
	w.must(addToken("a", "ann", "submit"))
	many := make([]string, maxRoles+1)
	for i := range many {
		many[i] = "submit"
	}
	expired := addToken("b", "bob", "submit")
	expired.GetAddToken().Expires = w.now.UnixNano()
	for _, c := range []struct {
		command *queuepb.Command
		kind    error
		text    string
	}{
		{addToken("a", "bob", "submit"), ErrState, "already access token 1"},
		{addToken("b", "7up", "submit"), ErrInvalid, "letter"},
		{addToken("b", "a\u202eb", "submit"), ErrInvalid, "letter"},
		{addToken("b", Administrator, "submit"), ErrInvalid, "host"},
		{addToken("b", "bob"), ErrInvalid, "1 to 256 roles"},
		{addToken("b", "bob", many...), ErrInvalid, "got 257"},
		{addToken("b", "bob", "root"), ErrInvalid, "submit, operate, admin or audit"},
		{addToken("b", "bob", "submit:nowhere"), ErrNoPrinter, "nowhere"},
		{expired, ErrInvalid, "later time"},
		{changeRole(1, "admin", true), ErrState, "does not have the role admin"},
		{changeRole(9, "admin", false), ErrNoToken, "token list"},
		{revoke(9), ErrNoToken, "9"},
		{allowNetwork("p", "10.1.2.3/16", false), ErrInvalid, "10.1.0.0/16"},
		{allowNetwork("p", "10.0.0.0/8", true), ErrState, "10.0.0.0/8"},
		{allowNetwork("nowhere", "10.0.0.0/8", false), ErrNoPrinter, "nowhere"},
	} {
		if _, err := w.ask(c.command); !errors.Is(err, c.kind) || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%v: %v", c.command, err)
		}
	}
	for i := range maxNetworks {
		w.must(allowNetwork("p", fmt.Sprintf("10.%d.0.0/16", i), false))
	}
	if _, err := w.ask(allowNetwork("p", "11.0.0.0/8", false)); !errors.Is(err, ErrInvalid) {
		t.Errorf("one network too many: %v", err)
	}
}

// A job belongs to whoever submitted it, and so does what is printed from its document.
func TestOwner(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	c := by("ann", submit("p", 1, 1))
	c.GetSubmit().Key = "k"
	a := w.send(c)
	if line := w.lines[len(w.lines)-2]; !strings.Contains(line, `,"for":"u","by":"ann","via":"http","from":"10.0.0.7","hash":`) {
		t.Errorf("the line does not say who submitted the job: %s", line)
	}
	if line := w.lines[len(w.lines)-1]; strings.Contains(line, `"by"`) {
		t.Errorf("a decision has an author: %s", line)
	}
	w.done(1, 1, false, "")
	w.drain()
	again := w.must(by("root", reprintJob(a, 1)))
	for _, id := range []uint64{a, again} {
		if j := w.job(id); j.Owner != "ann" {
			t.Errorf("job %d belongs to %q", id, j.Owner)
		}
	}
	// Somebody else's equal request with the same key must not get ann's job.
	c = by("bob", submit("p", 1, 1))
	c.GetSubmit().Key, c.Session, c.Seq = "k", 77, w.at
	if out := w.packed([]byte("x"), c).Outcomes[0]; !errors.Is(out.Err, ErrKeyReused) {
		t.Errorf("bob got job %d, %v", out.Job, out.Err)
	}
	if j := w.job(w.must(createJob("p"))); j.Owner != "" {
		t.Errorf("a job of an unknown client belongs to %q", j.Owner)
	}
}

func TestAuthorityIsRenewed(t *testing.T) {
	w := newWorld(t)
	renew := func(hash []byte) error {
		_, err := w.ask(&queuepb.Command{Body: &queuepb.Command_RenewAuthority{RenewAuthority: &queuepb.RenewAuthority{Sha256: hash}}})
		return err
	}
	if err := renew([]byte("short")); !errors.Is(err, ErrInvalid) {
		t.Error(err)
	}
	before, hash := w.Access(), bytes.Repeat([]byte{7}, 32)
	if err := renew(hash); err != nil || !bytes.Equal(w.Access().Authority(), hash) || len(before.Authority()) != 0 {
		t.Errorf("%v, %x after %x", err, w.Access().Authority(), before.Authority())
	}
	if w.drain(); !bytes.Equal(w.Access().Authority(), hash) { // as it was loaded
		t.Error("it is forgotten at the next start")
	}
}

func TestMetricsRoleNeedsItsVersion(t *testing.T) {
	for _, c := range []*queuepb.Command{addToken("m", "prometheus", RoleMetrics), changeRole(1, RoleMetrics, false), changeGroupRole("g", RoleMetrics, false)} {
		if got := VersionOf(c); got != defaultsVersion {
			t.Errorf("%v needs version %d", c, got)
		}
		w := traysAt(t, defaultsVersion-1)
		w.must(addToken("a", "ann", RoleSubmit))
		w.refusesWith("role", c)
		w.raise(defaultsVersion)
		w.must(c)
		w.refusesWith("role", changeRole(1, RoleMetrics+":p", false))
	}
}
