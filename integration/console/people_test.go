package console

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/internal/harness"
)

// An administrator gives roles to groups and blocks somebody, on a phone and without a pointer.
func TestConsolePeople(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	d := ldaptest.Start(t)
	h := openHospital(ctx, t, d.Flags()...)
	h.Printer(ctx, "ward4-labels", "")
	h.Printer(ctx, "ward4-office", "")
	b.run(chromedp.EmulateViewport(390, 844), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/people?sign-in="+h.password))
	b.reads("No account may print yet")
	b.usable("without groups")
	b.groups(ctx, h)
	h.employ(ctx, d, "mobrien", "Mary O'Brien", "nurses", "choir")
	h.employ(ctx, d, "long", strings.Repeat("interdisciplinary", 7), "nurses")
	for i := range 9 {
		h.employ(ctx, d, fmt.Sprint("temp", i), fmt.Sprint("Temp ", i), "nurses")
	}
	b.accounts(ctx, h)

	b.fill("User name (optional)", "mobrien")
	b.reads("All checks passed")
	b.reads("choir")
	b.usableAtAnyWidth("people-accounts")
	b.mistypedGroup()
	d.Stop()
	b.choose("Check")
	b.reads("The check found an error")
	b.usable("a check that fails")
}

// mistypedGroup gives a role to a group that the directory lacks. The dialog offers the right one, and the check warns.
func (b *browser) mistypedGroup() {
	b.t.Helper()
	b.choose("Add a group")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("nurse"))
	b.sees(`datalist option[value="nurses"]`)
	b.run(chromedp.KeyEvent("z"))
	b.reads("The directory has no such group")
	b.usableAtAnyWidth("group-mistyped")
	b.tabTo("Read the audit log")
	b.run(chromedp.KeyEvent(" "))
	b.choose("Add")
	b.reads("Added, but it does not apply to anyone yet")
	b.choose("Check")
	b.reads("the check has one warning")
	b.reads("group nursez")
	b.usableAtAnyWidth("check-warning")
}

// employ adds somebody to the directory, and signs them in.
func (h *hospital) employ(ctx context.Context, d *ldaptest.Server, login, name string, groups ...string) {
	h.T.Helper()
	d.AddPerson(login, name, "password", groups...)
	h.must(ctx, http.MethodPost, "/v1/sign-in", api.SignIn{Name: login, Password: "password"}, nil)
}

// groups adds a group for a pattern of printers, changes it, removes it, and undoes that.
func (b *browser) groups(ctx context.Context, h *hospital) {
	b.t.Helper()
	are := func(want string) {
		b.t.Helper()
		harness.Until(ctx, b.t, "the groups are "+want, func() bool {
			list := new(api.Groups)
			h.must(ctx, http.MethodGet, "/v1/groups", nil, list)
			return fmt.Sprint(list.Groups) == want
		})
	}
	b.choose("Add a group")
	b.sees("dialog[open]")
	b.fill("Name", "Nurses")
	b.reads("Choose their permissions")
	b.tabTo("At some printers")
	b.run(chromedp.KeyEvent("Print"), chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent("Several"))
	b.tabTo("Names begin with")
	b.run(chromedp.KeyEvent("ward4-*"))
	b.reads("Now ward4-labels, ward4-office.")
	b.usable("a new group")
	b.choose("Add")
	b.reads("Print on ward4-* (two printers)")
	are("[{nurses [submit:ward4-*]}]")
	b.choose("Change: nurses")
	b.sees("dialog[open]")
	b.tabTo("Read the audit log")
	b.run(chromedp.KeyEvent(" "))
	b.choose("Save")
	b.reads("The permissions of nurses are saved")
	are("[{nurses [audit submit:ward4-*]}]")
	b.choose("Remove: nurses")
	b.sees("dialog[open]")
	unseen := api.ChangeGroupRole{Group: "nurses", Role: "operate"} // the page does not show it yet
	h.must(ctx, http.MethodPost, "/v1/groups/roles", unseen, nil)
	b.choose("Remove")
	b.reads("The group nurses is removed")
	list := new(api.Groups)
	if h.must(ctx, http.MethodGet, "/v1/groups", nil, list); len(list.Groups) > 0 {
		b.t.Fatalf("after the removal, the groups are %v", list.Groups)
	}
	b.choose("Undo")
	are("[{nurses [audit operate submit:ward4-*]}]")
	unseen.Take = true
	h.must(ctx, http.MethodPost, "/v1/groups/roles", unseen, nil)
}

// accounts finds somebody, signs her out, blocks her and unblocks her.
func (b *browser) accounts(ctx context.Context, h *hospital) {
	b.t.Helper()
	blocked := func(want bool) {
		b.t.Helper()
		list := new(api.People)
		h.must(ctx, http.MethodGet, "/v1/people", nil, list)
		if slices.ContainsFunc(list.People, func(p api.Person) bool { return p.Login == "mobrien" && p.Blocked }) != want {
			b.t.Errorf("blocked: %v, want %v", !want, want)
		}
	}
	b.open("#/")
	b.choose("People")
	b.reads("There are more")
	b.usable("many people")
	b.fill("Find a person", "brien")
	harness.Until(ctx, b.t, "only she is listed", func() bool { return !strings.Contains(b.text(), "Temp") })
	const mary = "Mary O'Brien (mobrien)"
	b.choose("Sign out: " + mary)
	b.choose("Sign them out")
	b.reads(mary + " is signed out")
	b.choose("Block: " + mary)
	b.sees("dialog[open]")
	b.fill("Reason", "she has left")
	b.reads(mary + " is blocked")
	blocked(true)
	b.choose("Unblock: " + mary)
	b.reads("is no longer blocked")
	blocked(false)
}
