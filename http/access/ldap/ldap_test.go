package ldap

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"printq/http/access/directory"
	"printq/http/access/ldap/ldaptest"
)

const password = "correct hörse"

func configFor(s *ldaptest.Server) Config {
	return Config{URLs: []string{s.URL}, User: ldaptest.ServiceDN, PasswordFile: s.PasswordFile, CAFile: s.CAFile}
}

func open(t *testing.T, c Config) *Directory {
	t.Helper()
	d, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// start returns a server with one person, and her account.
func start(t *testing.T) (*ldaptest.Server, *Directory, directory.Account) {
	t.Helper()
	t.Parallel()
	s := ldaptest.Start(t)
	subject := s.AddPerson("zoë", "Zoë Martin", password, "nurses")
	return s, open(t, configFor(s)), directory.Account{Source: "ldap", Subject: subject, Login: "zoë", Name: "Zoë Martin", Groups: groupNames("nurses")}
}

func groupNames(groups ...string) (names []string) {
	for _, g := range groups {
		names = append(names, g, ldaptest.GroupDN(g))
	}
	slices.Sort(names)
	return names
}

// save returns the path of a new file.
func save(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "saved")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// is returns a check that a call finds an account.
func is(t *testing.T, what string, want directory.Account) func(directory.Account, error) {
	return func(got directory.Account, err error) {
		t.Helper()
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %q, %v; want %q", what, got, err, want)
		}
	}
}

// fails returns a check that a call ends with one kind of error and no other, or succeeds if that is nil.
func fails(t *testing.T, what string, want error) func(directory.Account, error) {
	return func(got directory.Account, err error) {
		t.Helper()
		ok := (err == nil) == (want == nil) && (got.Subject == "") == (err != nil)
		for _, kind := range []error{
			directory.ErrPassword, directory.ErrNoAccount, directory.ErrDisabled, directory.ErrPasswordExpired,
			directory.ErrUnreachable, directory.ErrUntrusted, directory.ErrMisconfigured,
		} {
			ok = ok && errors.Is(err, kind) == (kind == want)
		}
		if text := fmt.Sprint(err); !ok || strings.Contains(text, password) || strings.Contains(text, ldaptest.ServicePassword) {
			t.Errorf("%q: got %q, %v; want %v", what, got, err, want)
		}
	}
}

func TestNames(t *testing.T) {
	s, d, zoe := start(t)
	ctx := t.Context()
	for _, login := range []string{"zoë", "ZOË", " zoë ", "zoe\u0308"} {
		is(t, login, zoe)(d.Authenticate(ctx, login, password))
		is(t, login, zoe)(d.Find(ctx, login))
	}
	for _, login := range []string{"Mary O'Brien", `a*(b)\c`, "#a,b+c=d", "李娜", "mary@example.org"} {
		want := directory.Account{Source: "ldap", Subject: s.AddPerson(login, "Mary", password, "staff"), Login: login, Name: "Mary", Groups: groupNames("staff")}
		is(t, login, want)(d.Authenticate(ctx, login, password))
	}

	s.AddPerson("twin", "One", password)
	s.Add("uid=twin,"+ldaptest.Base, "objectClass", "inetOrgPerson", "cn", "Other", "sn", "Other", "userPassword", password)
	binds := s.Binds("zoë")
	_, wrong := d.Authenticate(ctx, "zoë", "wrong")
	for _, login := range []string{"nobody", "twin", "", " ", "*", "zo*", `zo\c3\ab`, "zoë)(uid=*", "ｚoë", "zoë\x00", "zo\xeb", strings.Repeat("z", 1<<20)} {
		if _, err := d.Authenticate(ctx, login, password); err == nil || err.Error() != wrong.Error() {
			t.Errorf("%.20q: got %v, want the error of a wrong password: %v", login, err, wrong)
		}
		fails(t, login, directory.ErrNoAccount)(d.Find(ctx, login))
	}
	if n := s.Binds("zoë") - binds + s.Binds("twin"); n != 1 {
		t.Errorf("%d binds, want that of the wrong password only", n)
	}
}

func TestEmptyPasswordNeverBinds(t *testing.T) {
	s, d, _ := start(t)
	for _, empty := range []string{"", " ", "\t\n", "\u00a0", "\x00", "\x00x", strings.Repeat("x", maxPassword+1)} {
		fails(t, empty, directory.ErrPassword)(d.Authenticate(t.Context(), "zoë", empty))
	}
	if n := s.Binds("zoë"); n != 0 {
		t.Errorf("%d binds", n)
	}
}

func TestSubject(t *testing.T) {
	s, d, zoe := start(t)
	ctx := t.Context()
	s.Rename("zoë", "zmartin")
	s.Set(ldaptest.PersonDN("zmartin"), "displayName", "Dr. Martin")
	zoe.Login, zoe.Name = "zmartin", "Dr. Martin"
	is(t, "renamed", zoe)(d.Lookup(ctx, zoe.Subject))

	s.Delete("zmartin")
	s.AddPerson("zmartin", "Zack Martin", password)
	for _, subject := range []string{zoe.Subject, "", "*"} {
		fails(t, subject, directory.ErrNoAccount)(d.Lookup(ctx, subject))
	}
}

func TestOtherAttributes(t *testing.T) {
	s, d, zoe := start(t)
	ctx := t.Context()
	s.Set(ldaptest.PersonDN("zoë"), "mail", "zoe@example.org")
	is(t, "mail", zoe)(d.FindBy(ctx, "MAIL", "Zoe@example.org"))
	is(t, "entryUUID", zoe)(d.FindBy(ctx, "entryUUID", strings.ToUpper(zoe.Subject)))
	fails(t, "wildcard", directory.ErrNoAccount)(d.FindBy(ctx, "mail", "*"))
	fails(t, "unknown attribute", directory.ErrMisconfigured)(d.FindBy(ctx, "email-address", "zoe@example.org"))
	fails(t, "no attribute", directory.ErrMisconfigured)(d.FindBy(ctx, "uid=*)(mail", "zoe@example.org"))

	c := configFor(s)
	c.LoginAttribute, zoe.Login = "mail", "zoe@example.org"
	is(t, "sign-in by mail", zoe)(open(t, c).Authenticate(ctx, "zoe@example.org", password))
	fails(t, "sign-in by uid", directory.ErrPassword)(open(t, c).Authenticate(ctx, "zoë", password))
}

func TestGroups(t *testing.T) {
	s, d, _ := start(t)
	mary := directory.Account{Source: "ldap", Subject: s.AddPerson("mary", "Mary", password, "ward4"), Login: "mary", Name: "Mary"}
	dn := ldaptest.PersonDN("mary")
	s.Add(ldaptest.GroupDN("unique"), "objectClass", "groupOfUniqueNames", "uniqueMember", dn)
	s.Add(ldaptest.GroupDN("posix"), "objectClass", "posixGroup", "gidNumber", "100", "memberUid", "mary")
	s.Add(ldaptest.GroupDN("wards"), "objectClass", "groupOfNames", "member", ldaptest.GroupDN("ward4"), "member", ldaptest.GroupDN("cycle"))
	s.Add(ldaptest.GroupDN("cycle"), "objectClass", "groupOfNames", "member", ldaptest.GroupDN("wards"))
	s.Set(ldaptest.GroupDN("ward4"), "cn", "ward4", ldaptest.GroupDN("nurses")) // must not make her a nurse
	mary.Groups = groupNames("ward4", "unique", "posix", "wards", "cycle")
	is(t, "groups", mary)(d.Authenticate(t.Context(), "mary", password))

	s.Stop()
	s.Rules = "sizelimit 2"
	s.Start()
	fails(t, "only some of the groups", directory.ErrMisconfigured)(d.Lookup(t.Context(), mary.Subject))
}

func TestStates(t *testing.T) {
	s, d, _ := start(t)
	ctx := t.Context()
	for i, c := range []struct {
		attribute, value string
		signIn, lookup   error
	}{
		{"pwdAccountLockedTime", "000001010000Z", directory.ErrPassword, directory.ErrDisabled}, // slapd does not say why it refuses
		{"pwdEndTime", "20200101000000Z", directory.ErrPassword, directory.ErrDisabled},
		{"pwdEndTime", "22000101000000Z", nil, nil},
		{"pwdStartTime", "22000101000000Z", directory.ErrPassword, directory.ErrDisabled},
		{"pwdStartTime", "20200101000000Z", nil, nil},
		{"pwdReset", "TRUE", directory.ErrPasswordExpired, nil},
		{"nsAccountLock", "TRUE", directory.ErrDisabled, directory.ErrDisabled},
		{"nsAccountLock", "false", nil, nil},
		{"shadowExpire", "1", directory.ErrDisabled, directory.ErrDisabled},
		{"shadowExpire", "-1", nil, nil},
		{"shadowExpire", "99999", nil, nil},
	} {
		login, what := fmt.Sprint("user", i), c.attribute+": "+c.value
		subject := s.AddPerson(login, login, password)
		s.Set(ldaptest.PersonDN(login), c.attribute, c.value)
		fails(t, what+", wrong password", directory.ErrPassword)(d.Authenticate(ctx, login, "wrong"))
		fails(t, what+", right password", c.signIn)(d.Authenticate(ctx, login, password))
		fails(t, what+", lookup", c.lookup)(d.Lookup(ctx, subject))
	}
}

func TestLockoutEndsNoSession(t *testing.T) {
	s, d, zoe := start(t)
	for range ldaptest.MaxFailures {
		fails(t, "wrong password", directory.ErrPassword)(d.Authenticate(t.Context(), "zoë", "wrong"))
	}
	fails(t, "locked", directory.ErrPassword)(d.Authenticate(t.Context(), "zoë", password))
	is(t, "locked", zoe)(d.Lookup(t.Context(), zoe.Subject))
	s.Enable("zoë")
	is(t, "unlocked", zoe)(d.Authenticate(t.Context(), "zoë", password))
}

func TestFilter(t *testing.T) {
	s, _, zoe := start(t)
	s.Set(ldaptest.PersonDN("zoë"), "employeeType", "staff")
	guest := s.AddPerson("guest", "Guest", password)
	c := configFor(s)
	c.Filter = "employeeType=staff"
	d := open(t, c)
	is(t, "staff", zoe)(d.Authenticate(t.Context(), "zoë", password))
	fails(t, "guest", directory.ErrPassword)(d.Authenticate(t.Context(), "guest", password))
	fails(t, "guest", directory.ErrNoAccount)(d.Lookup(t.Context(), guest))
}

// TestMistakes checks that no mistake in the set-up passes for an answer about a person, and that Check names each.
func TestMistakes(t *testing.T) {
	s, _, zoe := start(t)
	other := ldaptest.Start(t)
	const rights = "check its rights"
	s.AddPerson("service", "Service", ldaptest.ServicePassword)
	for _, c := range []struct {
		what, rules string
		change      func(*Config)
		want        error
		step, words string
	}{
		{"another authority", "", func(c *Config) { c.CAFile = other.CAFile }, directory.ErrUntrusted, "connection", "--ldap-ca"},
		{"the system's authorities, StartTLS", "", func(c *Config) { c.CAFile, c.URLs[0] = "", s.StartTLSURL }, directory.ErrUntrusted, "connection", "--ldap-ca"},
		{"ldaps to a plain port", "", func(c *Config) { c.URLs[0] = "ldaps" + s.StartTLSURL[len("ldap"):] }, directory.ErrUnreachable, "connection", "needs ldap://"},
		{"ldap to a TLS port", "", func(c *Config) { c.URLs[0] = "ldap" + s.URL[len("ldaps"):] }, directory.ErrUnreachable, "connection", "needs ldaps://"},
		{"service password", "", func(c *Config) { c.PasswordFile = save(t, password) }, directory.ErrMisconfigured, "service account", "--ldap-password-file"},
		{"service name", "", func(c *Config) { c.User = "printq" }, directory.ErrMisconfigured, "service account", "--ldap-user"},
		{"missing base", "", func(c *Config) { c.Base = "ou=typo," + ldaptest.Base }, directory.ErrMisconfigured, "accounts", "--ldap-base"},
		{"foreign base", "", func(c *Config) { c.Base = "dc=other" }, directory.ErrMisconfigured, "accounts", "--ldap-base"},
		{"base without people", "", func(c *Config) { c.Base = ldaptest.Groups }, directory.ErrMisconfigured, "accounts", "--ldap-base"},
		{"filter for nobody", "", func(c *Config) { c.Filter = "(typo=x)" }, directory.ErrMisconfigured, "accounts", "--ldap-filter"},
		{"hidden people", `access to dn.subtree="` + ldaptest.People + `" by * auth`, nil, directory.ErrMisconfigured, "accounts", rights},
		{"hidden ids", "access to attrs=entryUUID by * none", nil, directory.ErrMisconfigured, "accounts", rights},
		{"unreadable ids", "access to attrs=entryUUID by * search", nil, directory.ErrMisconfigured, "accounts", rights},
		{"sees only itself", `access to dn.children="` + ldaptest.People + "\" by self read by * auth\naccess to * by * read", func(c *Config) {
			c.User = ldaptest.PersonDN("service")
		}, directory.ErrMisconfigured, "accounts", rights},
	} {
		if s.Rules != c.rules {
			s.Stop()
			s.Rules = c.rules
			s.Start()
		}
		config := configFor(s)
		if c.change != nil {
			c.change(&config)
		}
		ctx, d := t.Context(), open(t, config)
		fails(t, c.what, c.want)(d.Lookup(ctx, zoe.Subject))
		fails(t, c.what, c.want)(d.Authenticate(ctx, "zoë", password))
		fails(t, c.what, c.want)(directory.Account{}, d.Ping(ctx))
		steps := d.Check(ctx)
		last := steps[len(steps)-1]
		if !strings.HasSuffix(last.What, c.step) || !strings.Contains(fmt.Sprint(last.Err), c.words) {
			t.Errorf("%s: the check ends with %v, want %q in step %q", c.what, last, c.words, c.step)
		}
	}
}

func TestCheckFindsWhatSignInNeeds(t *testing.T) {
	s, d, _ := start(t)
	s.Delete("bystander")
	c := configFor(s)
	c.Base = ldaptest.People
	if steps := open(t, c).Check(t.Context()); !steps[3].Warning || steps[3].Err != nil || !strings.Contains(steps[3].Found, "none below") {
		t.Errorf("a base without groups: got %v, want a warning", steps)
	}
	s.Add("uid=zoë,"+ldaptest.Base, "objectClass", "account")
	if steps := d.Check(t.Context()); !strings.Contains(fmt.Sprint(steps[2].Err), `more than one account below "dc=example,dc=org" has the user name "zoë"`) {
		t.Errorf("each account twice: got %v, want a fault", steps)
	}
}

func TestCheck(t *testing.T) {
	s, _, _ := start(t)
	c := configFor(s)
	c.URLs = append(c.URLs, s.StartTLSURL)
	got := fmt.Sprintln(open(t, c).Check(t.Context()))
	for _, url := range c.URLs {
		for _, want := range []string{
			`connection TLS 1.3, certificate from "CN=Example Directory CA", valid until `,
			"service account " + ldaptest.ServiceDN + " <nil>",
			`accounts LDAP, below "dc=example,dc=org", user names in uid, ids in entryUUID <nil>`,
			`groups below "dc=example,dc=org", such as "cn=nurses,ou=groups,dc=example,dc=org" <nil>`,
		} {
			if !strings.Contains(got, url+": "+want) {
				t.Errorf("no %q for %s in %s", want, url, got)
			}
		}
	}
}
