package ldap

import (
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
	"printq/http/access/ldap/ldaptest"
	"printq/integration/testsize"
)

const (
	domainDN       = "DC=corp,DC=example,DC=org"
	domainPassword = "Pässw0rd 1"
)

// A domain is a Samba domain controller that serves LDAP only.
type domain struct {
	t      *testing.T
	dir    string
	config Config
}

// inNamespaces runs the test again with a network and process ids of its own, and reports whether this is that run. Samba's
// ports are fixed, and its processes have to end with the test.
func inNamespaces(t *testing.T) bool {
	const variable = "LDAP_TEST_IN_NAMESPACES"
	if os.Getenv(variable) != "" {
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.timeout=9m", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), variable+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWPID, Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread() // Pdeathsig is sent when the starting thread ends
	defer runtime.UnlockOSThread()
	out, err := cmd.CombinedOutput()
	if t.Logf("%s", out); err != nil {
		t.Fatal(err)
	}
	return false
}

func startDomain(t *testing.T) *domain {
	dir := t.TempDir()
	d := &domain{t: t, dir: dir}
	d.run("ip", "link", "set", "lo", "up")
	caFile, _ := ldaptest.Certificate(t, dir, net.IPv4(127, 0, 0, 1))
	args := []string{
		"domain", "provision", "--targetdir", dir, "--configfile", save(t, ""), "--realm", "CORP.EXAMPLE.ORG", "--domain", "CLINIC",
		"--host-name", "dc1", "--host-ip", "127.0.0.1", "--dns-backend", "NONE", "--adminpass", domainPassword,
	}
	for _, option := range []string{
		"server services=ldap", "interfaces=127.0.0.1", "bind interfaces only=yes",
		"tls cafile=" + caFile, "tls certfile=" + dir + "/cert.pem", "tls keyfile=" + dir + "/key.pem",
		"pid directory=" + dir, "ncalrpc dir=" + dir + "/rpc", "log file=" + dir + "/log",
		"vfs objects=dfs_samba4 acl_xattr xattr_tdb", "xattr_tdb:file=" + dir + "/xattr.tdb",
	} {
		args = append(args, "--option", option)
	}
	d.run("samba-tool", args...)
	d.tool("user", "create", "printq", domainPassword)

	samba := exec.Command("/usr/sbin/samba", "--foreground", "--debug-stdout", "--model", "single", "--configfile", d.conf())
	samba.Stdout, samba.Stderr = os.Stdout, os.Stderr
	ended, err := ldaptest.Launch(samba)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = samba.Process.Kill()
		<-ended
	})
	d.config = Config{URLs: []string{"ldaps://127.0.0.1"}, User: "printq@corp.example.org", PasswordFile: save(t, domainPassword), CAFile: caFile}
	for giveUp := time.After(2 * time.Minute); ; {
		if err = open(t, d.config).Ping(t.Context()); err == nil {
			return d
		}
		select {
		case <-ended:
			t.Fatal("samba has exited")
		case <-giveUp:
			t.Fatal(err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func (d *domain) conf() string { return filepath.Join(d.dir, "etc", "smb.conf") }

func (d *domain) run(program string, args ...string) string {
	d.t.Helper()
	out, err := exec.CommandContext(d.t.Context(), program, args...).CombinedOutput()
	if err != nil {
		d.t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	return string(out)
}

func (d *domain) tool(args ...string) string {
	d.t.Helper()
	return d.run("samba-tool", append(args, "--configfile", d.conf())...)
}

// shown returns an attribute of a user as Samba's own tool shows it.
func (d *domain) shown(user, attribute string) string {
	d.t.Helper()
	return regexp.MustCompile(attribute + `: (.*)`).FindStringSubmatch(d.tool("user", "show", user))[1]
}

// populate adds the site of the profile, and returns the settings for its service account.
func (d *domain) populate(t *testing.T) Config {
	roots, err := d.config.roots()
	if err != nil {
		t.Fatal(err)
	}
	admin, err := goldap.DialURL(d.config.URLs[0], goldap.DialWithTLSConfig(&tls.Config{RootCAs: roots}))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	if err := admin.Bind(`CLINIC\Administrator`, domainPassword); err != nil {
		t.Fatal(err)
	}
	ldaptest.ActiveDirectory.Populate(t, admin, domainDN)
	c := d.config
	c.PasswordFile = save(t, ldaptest.ServicePassword)
	return c
}

func skipWithoutSamba(t *testing.T) {
	t.Helper()
	if !testsize.Long() {
		t.Skip("provisions a domain: set PRINTQ_LONG=1")
	}
	if _, err := os.Stat("/usr/share/samba/setup"); err != nil || os.Getuid() != 0 {
		t.Skip("needs root, and Debian's samba-ad-dc, samba-ad-provision and iproute2")
	}
}

func TestSiteOnSamba(t *testing.T) {
	if skipWithoutSamba(t); inNamespaces(t) {
		testSite(t, ldaptest.ActiveDirectory, startDomain(t).populate(t), domainDN)
	}
}

func TestActiveDirectory(t *testing.T) {
	if skipWithoutSamba(t); !inNamespaces(t) {
		return
	}
	dc := startDomain(t)
	dc.tool("ou", "create", "OU=Staff")
	dc.tool("user", "create", "zoë", domainPassword, "--given-name", "Zoë", "--surname", "O'Brien (ICU)", "--userou", "OU=Staff")
	dc.tool("user", "rename", "zoë", "--upn", "zoe.obrien@corp.example.org")
	for _, group := range []string{"Ward 4", "Nurses", "Printing", "Doctors"} {
		dc.tool("group", "add", group)
	}
	dc.tool("group", "addmembers", "Ward 4", "zoë")
	dc.tool("group", "addmembers", "Nurses", "Ward 4")
	dc.tool("group", "addmembers", "Printing", "Domain Users")
	guid := dc.shown("zoë", "objectGUID")
	zoe := directory.Account{Source: "ldap", Subject: guid, Login: "zoë", Name: "Zoë O'Brien (ICU)", Groups: []string{"Users", "CN=Users,CN=Builtin," + domainDN}}
	for _, group := range []string{"Ward 4", "Nurses", "Domain Users", "Printing"} {
		zoe.Groups = append(zoe.Groups, group, fmt.Sprintf("CN=%s,CN=Users,%s", group, domainDN))
	}
	slices.Sort(zoe.Groups)
	ctx, d := t.Context(), open(t, dc.config)

	t.Run("names", func(t *testing.T) {
		for _, login := range []string{"zoë", "ZOË", `CLINIC\zoë`, `clinic\Zoë`, "zoë@corp.example.org", "Zoe.OBrien@corp.example.org"} {
			is(t, login, zoe)(d.Authenticate(ctx, login, domainPassword))
		}
		for _, login := range []string{`OTHER\zoë`, `CLINIC\`, `\zoë`, "zoë@example.org", "@corp.example.org", "zo*", "nobody", "dc1$", "Nurses"} {
			fails(t, login, directory.ErrPassword)(d.Authenticate(ctx, login, domainPassword))
			fails(t, login, directory.ErrNoAccount)(d.Find(ctx, login))
		}
	})
	t.Run("ids", func(t *testing.T) {
		is(t, "subject", zoe)(d.Lookup(ctx, guid))
		is(t, "SID", zoe)(d.FindBy(ctx, "objectSid", dc.shown("zoë", "objectSid")))
		is(t, "GUID in braces", zoe)(d.FindBy(ctx, "objectGUID", "{"+strings.ToUpper(guid)+"}"))
		is(t, "GUID in base64", zoe)(d.FindBy(ctx, "objectGUID", base64.StdEncoding.EncodeToString([]byte(parseGUID(guid)))))
		fails(t, "no SID", directory.ErrNoAccount)(d.FindBy(ctx, "objectSid", "S-1-*"))
	})
	t.Run("settings", func(t *testing.T) {
		c := dc.config
		c.URLs, c.User, c.Base = []string{"ldap://127.0.0.1"}, `CLINIC\printq`, "OU=Staff,"+domainDN
		c.Filter = "(memberOf:1.2.840.113556.1.4.1941:=CN=Nurses,CN=Users," + domainDN + ")"
		is(t, "StartTLS, and groups outside the base", zoe)(open(t, c).Authenticate(ctx, "zoë", domainPassword))
		for _, step := range open(t, c).Check(ctx) {
			if t.Log(step); step.Err != nil {
				t.Fail()
			}
		}
		for _, base := range []string{"OU=Typo," + domainDN, "DC=example,DC=org", "DC=other"} {
			c.Base = base
			fails(t, base, directory.ErrMisconfigured)(open(t, c).Lookup(ctx, guid))
		}
		c = dc.config
		c.PasswordFile = save(t, "wrong")
		fails(t, "service password", directory.ErrMisconfigured)(open(t, c).Lookup(ctx, guid))
	})
	t.Run("states", func(t *testing.T) {
		dc.tool("domain", "passwordsettings", "set", "--account-lockout-threshold", "3")
		for _, c := range []struct {
			login          string
			change         func(login string)
			signIn, lookup error
		}{
			{"disabled", func(u string) { dc.tool("user", "disable", u) }, directory.ErrDisabled, directory.ErrDisabled},
			{"expired", func(u string) { dc.tool("user", "setexpiry", u, "--days=-1") }, directory.ErrDisabled, directory.ErrDisabled},
			{"leaving", func(u string) { dc.tool("user", "setexpiry", u, "--days=1") }, nil, nil},
			{"reset", func(u string) {
				dc.tool("user", "setpassword", u, "--newpassword", domainPassword, "--must-change-at-next-login")
			}, directory.ErrPasswordExpired, nil},
			{"locked", func(u string) {
				for range 3 {
					fails(t, u, directory.ErrPassword)(d.Authenticate(ctx, u, "wrong"))
				}
			}, directory.ErrPassword, nil},
			{"recreated", func(u string) {
				dc.tool("user", "delete", u)
				dc.tool("user", "create", u, domainPassword)
			}, nil, directory.ErrNoAccount},
		} {
			dc.tool("user", "create", c.login, domainPassword)
			subject := dc.shown(c.login, "objectGUID")
			c.change(c.login)
			fails(t, c.login+", wrong password", directory.ErrPassword)(d.Authenticate(ctx, c.login, "wrong"))
			fails(t, c.login+", right password", c.signIn)(d.Authenticate(ctx, c.login, domainPassword))
			fails(t, c.login+", lookup", c.lookup)(d.Lookup(ctx, subject))
		}
	})
}
