package signin

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/internal/harness"
)

// A desk is a computer at which people use the command line.
type desk struct {
	t    *testing.T
	ctx  context.Context
	home string
	env  []string
}

// newDesk returns a computer that knows where the members are. Only the administrator's knows the cluster's secret.
func newDesk(ctx context.Context, c *harness.Cluster, administrator bool) *desk {
	d := &desk{t: c.T, ctx: ctx, home: c.T.TempDir()}
	d.env = slices.DeleteFunc(os.Environ(), func(v string) bool { return !administrator && strings.HasPrefix(v, "PRINTQ_") })
	d.env = append(d.env, "HOME="+d.home, "XDG_CONFIG_HOME="+d.home, "AppData="+d.home, "PRINTQ_SERVER="+strings.Join(c.Addrs, ","))
	return d
}

// run runs printq, checks its exit code and that it says all the given things, and returns what it has said.
func (d *desk) run(stdin, line string, code int, says ...string) string {
	d.t.Helper()
	cmd := exec.CommandContext(d.ctx, harness.Program(), strings.Fields(line)...)
	cmd.Dir, cmd.Env, cmd.Stdin = d.home, d.env, strings.NewReader(stdin)
	out, err := cmd.CombinedOutput()
	d.t.Logf("$ printq %s\n%s", line, out)
	if cmd.ProcessState.ExitCode() != code {
		d.t.Fatalf("got %v, want exit code %d", err, code)
	}
	for _, text := range says {
		if !strings.Contains(string(out), text) {
			d.t.Errorf("it does not say %q", text)
		}
	}
	return string(out)
}

// An administrator sets up sign-in, and two people share a computer. Member 3 was given no directory.
func TestCommandLine(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	const password = " pässword with spaces "
	dir := ldaptest.Start(t)
	dir.AddPerson("mobrien", "Mary O'Brien", password, "nurses", "choir")
	dir.AddPerson("zoë", "Zoë Martin", "another", "nurses")
	c := harness.NewCluster(t)
	c.Members[0].Args, c.Members[1].Args = dir.Flags(), dir.Flags()
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Printer(ctx, "ward4-labels", "")
	admin, ward := newDesk(ctx, c, true), newDesk(ctx, c, false)
	harness.Until(ctx, t, "the members have announced their addresses and the newest version", func() bool {
		v := c.Members[0].Status(ctx)
		return v != nil && !slices.ContainsFunc(v.Members, func(m api.Member) bool { return m.HTTP == "" })
	})

	admin.run("", "sign-in check mobrien", 1, "none of the groups has a role")
	admin.run("", "grant --group Nurses submit:ward4-*", 0, "nurses")
	admin.run("", "sign-in check mobrien --server "+c.Members[0].Addr, 1, "members 1, 2:", "Mary O'Brien", "choir", "submit:ward4-*", "a fault at member 3")

	admin.run("", "grant --group nurse operate --server "+c.Members[0].Addr, 0, `reaches nobody now, because the directory has no such group: did you mean "nurses"?`)
	admin.run("", "sign-in check", 1, `WARN   group nurse: the directory has no such group: did you mean "nurses"?`)
	admin.run("", "sign-in check --group choire", 1, `WARN   group choire: the directory has no such group: did you mean "choir"?`)
	admin.run("", "grant --group everybody audit --server "+c.Members[0].Addr, 0, `did you mean "everyone"?`)
	admin.run("", "grant nurses submit", 3, "for a group, add --group")

	login := "login " + strings.Join([]string{c.Members[2].Addr, c.Members[0].Addr, c.Members[1].Addr}, ",") + " --user "
	ward.run(password, login+"mobrien", 4, "gets no password", "--ca FILE")
	if err := os.WriteFile(filepath.Join(ward.home, "ca.pem"), []byte(admin.run("", "ca", 0)), 0o600); err != nil {
		t.Fatal(err)
	}
	ward.run(strings.TrimSpace(password), login+"mobrien --ca ca.pem", 4, "password is wrong")
	if n := dir.Binds("mobrien"); n != 1 {
		t.Errorf("the directory has checked %d passwords, want only the wrong one", n)
	}
	ward.run(password+"\r\n", login+"mobrien --ca ca.pem", 0, "you are Mary O'Brien", "until")
	ward.run("", "whoami --server "+c.Members[1].Addr, 0, "Mary O'Brien", "submit:ward4-*")
	ward.run("", "whoami -o json", 0, c.Addrs...)
	ward.run("label", "submit - -p ward4-labels --wait", 0)
	ward.run("", "sign-in check", 4, "the role admin")
	ward.keepsNo(password)

	admin.run("", "person sign-out mobrien", 0)
	ward.run("", "jobs", 4, "sign in again", "--user NAME")
	ward.run("", "logout", 0, "signed out at")
	ward.run("", "whoami", 0, "nobody")

	c.Kill(c.Members[0])
	c.LeaderAmong(ctx, c.Members[1:]...)
	ward.run("another\n", login+"zoë", 0, "you are Zoë Martin at https://"+c.Members[1].Addr)
	admin.run("", "sign-in check", 1, "member 1:\n  not checked: it does not answer")
	admin.run("", "person block zoë", 0, "blocked")
	admin.run("", "person list", 0, "Mary O'Brien", "Zoë Martin")
	ward.run("another\n", login+"zoë", 4, "blocked")
}

// One member has an outdated password for the service account.
func TestDirectoryAlarm(t *testing.T) {
	s := newSite(t)
	stale, file := s.Members[2], filepath.Join(t.TempDir(), "password")
	save := func(password string) {
		if err := os.WriteFile(file, []byte(password), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	save("outdated")
	stale.Args = append(slices.Clone(stale.Args), "--ldap-password-file", file)
	s.start().awaitProblem(stale, api.SignInMisconfigured)
	admin := newDesk(s.ctx, s.Cluster, true)
	admin.run("", "status", 0, "member 3: nobody can sign in", "--ldap-password-file")
	if r := s.request(stale, "", "GET", "/readyz", ""); r.status != 200 {
		t.Errorf("/readyz says %d %s", r.status, r.body)
	}
	admin.run("", "grant --group nosuch submit --timeout 2s --server "+stale.Addr, 0, "the group's name was not checked")

	save(ldaptest.ServicePassword)
	s.signIn(stale, "Zoë", zoesPassword)
	if said := admin.run("", "status", 0); strings.Contains(said, "nobody can sign in") {
		t.Error("the alarm outlasts its cause")
	}
}

// keepsNo checks that printq has stored a session, but not the password.
func (d *desk) keepsNo(password string) {
	d.t.Helper()
	var all []byte
	err := filepath.WalkDir(d.home, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		all = append(all, content...)
		return err
	})
	if err != nil || !strings.Contains(string(all), "pqp1_") || strings.Contains(string(all), strings.TrimSpace(password)) {
		d.t.Errorf("the computer keeps %s (%v)", all, err)
	}
}
