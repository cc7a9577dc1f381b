package ldap

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"printq/http/access/directory"
	"printq/http/access/ldap/ldaptest"
)

const uuid = `^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`

// sites has what differs between the products. DNs are relative to the base.
var sites = map[ldaptest.Product]struct {
	name, service, groupsIn, subject string
	// logins are zoe's further user names, and primary the groups that she has through her primary group.
	logins, primary []string
}{
	ldaptest.OpenLDAP: {"LDAP", "cn=printq,", "ou=groups,", uuid, nil, []string{"staff"}},
	ldaptest.DS389:    {"389 Directory Server", "cn=printq,", "ou=groups,", nsUniqueID.String(), nil, []string{"staff"}},
	ldaptest.FreeIPA:  {"FreeIPA", "uid=printq,cn=sysaccounts,cn=etc,", "cn=groups,cn=accounts,", uuid, nil, []string{"zoe"}},
	ldaptest.ActiveDirectory: {
		"Active Directory", "cn=reader,cn=Users,", "cn=Users,", uuid, []string{`CLINIC\zoe`, "zoe@corp.example.org"}, []string{"Domain Users", "Users"},
	},
}

func TestSitesOnStandIns(t *testing.T) {
	for p := range sites {
		t.Run(string(p), func(t *testing.T) {
			t.Parallel()
			testSite(t, p, configFor(p.StandIn(t)), ldaptest.Base)
		})
	}
}

func TestSitesOn389(t *testing.T) {
	for _, p := range []ldaptest.Product{ldaptest.DS389, ldaptest.FreeIPA} {
		t.Run(string(p), func(t *testing.T) { testSite(t, p, configFor(p.On389(t)), ldaptest.Base) })
	}
}

// testSite checks a server that has the site of a product's profile.
func testSite(t *testing.T, p ldaptest.Product, c Config, base string) {
	site := sites[p]
	c.User = site.service + base
	ctx, d := t.Context(), open(t, c)
	zoe, err := d.Authenticate(ctx, "zoe", ldaptest.Password)
	if err != nil || zoe.Login != "zoe" || zoe.Name != "Zoë Martin" || !regexp.MustCompile(site.subject).MatchString(zoe.Subject) {
		t.Fatalf("got %q, %v", zoe, err)
	}

	t.Run("accounts", func(t *testing.T) {
		for _, login := range append(site.logins, "ZOE") {
			is(t, login, zoe)(d.Authenticate(ctx, login, ldaptest.Password))
		}
		is(t, "subject", zoe)(d.Lookup(ctx, zoe.Subject))
		fails(t, "deleted", directory.ErrNoAccount)(d.Lookup(ctx, "ffffffff"+zoe.Subject[8:len(zoe.Subject)-4]+"ffff"))
		fails(t, "wrong password", directory.ErrPassword)(d.Authenticate(ctx, "zoe", "wrong"))
		fails(t, "unknown", directory.ErrPassword)(d.Authenticate(ctx, "nobody", ldaptest.Password))
		fails(t, "disabled", directory.ErrDisabled)(d.Find(ctx, "gone"))
		if _, err := d.Authenticate(ctx, "gone", ldaptest.Password); !errors.Is(err, directory.ErrDisabled) && !errors.Is(err, directory.ErrPassword) {
			t.Errorf("a disabled account signs in: %v", err)
		}
	})
	t.Run("groups", func(t *testing.T) {
		want := slices.Sorted(slices.Values(append([]string{"nurses", "ward4"}, site.primary...)))
		names := slices.DeleteFunc(slices.Clone(zoe.Groups), func(name string) bool { return strings.Contains(name, "=") })
		if !slices.Equal(names, want) || len(zoe.Groups) != 2*len(want) {
			t.Errorf("got %q, want %q with one DN each", zoe.Groups, want)
		}
	})
	nurses := directory.Fold("cn=nurses," + site.groupsIn + base)
	t.Run("search", func(t *testing.T) {
		for _, c := range []struct {
			text  string
			limit int
			want  string
		}{
			{"ARD4", 5, "[ward4 ward4-doctors] false"},
			{"ward4", 1, "[ward4] true"},
			{"-doc", 1, "[ward4-doctors] false"},
			{nurses, 5, "[nurses] false"},
			{"decoy", 5, "[] false"},
			{"*", 5, "[] false"},
			{"a=(b\\", 5, "[] false"},
		} {
			groups, more, err := d.Groups(ctx, c.text, c.limit)
			var names []string
			for _, g := range groups {
				names = append(names, g.Name)
			}
			if got := fmt.Sprint(names, more); got != c.want || err != nil {
				t.Errorf("%q: got %s, %v; want %s", c.text, got, err, c.want)
			}
		}
		if groups, more, err := d.Groups(ctx, "", 2); len(groups) != 2 || !more || err != nil {
			t.Errorf("any two: got %q, %t, %v", groups, more, err)
		}
	})
	t.Run("missing groups", func(t *testing.T) {
		want := []directory.MissingGroup{
			{Name: "ward4-doctor", Near: "ward4-doctors"},
			{Name: "wrad4", Near: "ward4"},
			{Name: "murses", Near: "nurses"},
			{Name: strings.ReplaceAll(nurses, ",", ", "), Near: nurses},
			{Name: "cn=nurses,dc=other", Near: nurses},
			{Name: "decoy"},
			{Name: "porters"},
			{Name: "*"},
		}
		names := slices.Clone(zoe.Groups)
		for _, m := range want {
			names = append(names, m.Name)
		}
		got, err := d.MissingGroups(ctx, names)
		if !strings.EqualFold(fmt.Sprintf("%q", got), fmt.Sprintf("%q", want)) || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	})
	t.Run("check", func(t *testing.T) {
		steps := d.Check(ctx)
		if len(steps) != 4 || slices.ContainsFunc(steps, func(s directory.Step) bool { return s.Err != nil || s.Warning }) ||
			!strings.HasPrefix(steps[2].Found, site.name+",") {
			t.Errorf("got %v", steps)
		}
	})
	t.Run("wrong service password", func(t *testing.T) {
		c := c
		c.PasswordFile = save(t, "wrong")
		d := open(t, c)
		for _, want := range []string{"the server rejects the service account", "has rejected the service account"} {
			if err := d.Ping(ctx); !errors.Is(err, directory.ErrMisconfigured) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
	if p == ldaptest.FreeIPA {
		t.Run("former subjects", func(t *testing.T) { testFormerSubjects(t, c, zoe) })
	}
}

// testFormerSubjects uses FreeIPA as earlier releases had to: with an administrator's account, and a base that hides the compat tree.
func testFormerSubjects(t *testing.T, c Config, zoe directory.Account) {
	ctx, ordinary := t.Context(), open(t, c)
	c.User = "uid=admin,cn=users,cn=accounts," + ldaptest.Base
	for _, c.Base = range []string{"", ldaptest.Base, "cn=accounts," + ldaptest.Base, "cn=users,cn=accounts," + ldaptest.Base} {
		d := open(t, c)
		both, err := d.Authenticate(ctx, "zoe", ldaptest.Password)
		if err != nil || both.Subject != zoe.Subject || !nsUniqueID.MatchString(both.FormerSubject) {
			t.Fatalf("below %q: got %q, %v; want both subjects", c.Base, both, err)
		}
		former := zoe
		former.Subject = both.FormerSubject
		is(t, "subject", zoe)(d.Lookup(ctx, zoe.Subject))
		is(t, "former subject", former)(d.Lookup(ctx, former.Subject))
		fails(t, "deleted", directory.ErrNoAccount)(d.Lookup(ctx, "ffffffff"+former.Subject[8:]))
		if _, err := ordinary.Lookup(ctx, former.Subject); !errors.Is(err, directory.ErrUnreadable) {
			t.Errorf("without the right to read it: got %v, which must not pass for a deleted account", err)
		}
	}
}
