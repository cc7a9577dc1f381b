// Package ldaptest runs OpenLDAP's slapd for a test, on loopback, with a certificate and a directory of its own. With a [Product]
// it stands in for other servers.
//
// A test is skipped where slapd is not installed, or fails if PRINTQ_SLAPD=required. Methods fail the test instead of
// returning errors, so only the test's goroutine may call them.
package ldaptest

import (
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	goldap "github.com/go-ldap/ldap/v3"

	"printq/internal/connect"
)

// The directory's layout, and the account with which printq searches it.
const (
	Base            = "dc=example,dc=org"
	People          = "ou=people," + Base
	Groups          = "ou=groups," + Base
	ServiceDN       = "cn=printq," + Base
	ServicePassword = "service-Kq7w-secret"
)

// MaxFailures is the number of wrong passwords after which slapd locks an account for an hour.
const MaxFailures = 50

const (
	program      = "/usr/sbin/slapd"
	rootDN       = "cn=root," + Base
	rootPassword = "root-secret"
)

// configuration is slapd.conf, given the folder and further access rules. Like Active Directory, this server takes a
// name with an empty password for an anonymous bind, which succeeds.
const configuration = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
include /etc/ldap/schema/nis.schema
attributetype ( 2.16.840.1.113730.3.1.610 NAME 'nsAccountLock' EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 )
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
TLSCertificateFile "%[1]s/cert.pem"
TLSCertificateKeyFile "%[1]s/key.pem"
allow bind_anon_dn
threads 4

database mdb
directory "%[1]s"
dbnosync
suffix "` + Base + `"
rootdn "` + rootDN + `"
rootpw ` + rootPassword + `
%[2]s
access to attrs=userPassword by anonymous auth
access to * by dn.exact="` + ServiceDN + `" read
overlay ppolicy
ppolicy_default "cn=policy,` + Base + `"
`

// A Server is a slapd and its data. It ends with its test.
type Server struct {
	// URL begins with ldaps://, and StartTLSURL with ldap://.
	URL, StartTLSURL string
	// CAFile has the authority that signed the server's certificate, and PasswordFile has ServicePassword.
	CAFile, PasswordFile string
	// Rules are lines of slapd.conf that precede the usual access rules from the next Start on.
	Rules string

	t    testing.TB
	dir  string
	tls  *tls.Config
	root *goldap.Conn
	stop func() // nil while slapd is not running
}

// Start starts a server that has no groups yet, and nobody who can sign in.
func Start(t testing.TB) *Server {
	t.Helper()
	skipWithoutSlapd(t)
	s := newServer(t)
	s.Start()
	s.populate()
	return s
}

func skipWithoutSlapd(t testing.TB) {
	t.Helper()
	if _, err := os.Stat("/usr/lib/ldap/ppolicy.so"); err != nil {
		const why = "slapd is not installed (Debian: slapd)"
		if os.Getenv("PRINTQ_SLAPD") == "required" {
			t.Fatal(why)
		}
		t.Skip(why)
	}
}

// newServer returns a server with addresses, a certificate and a password file, that does not run yet.
func newServer(t testing.TB) *Server {
	t.Helper()
	s := &Server{t: t, dir: t.TempDir()}
	addrs := connect.PortsForTest(t, 2)
	s.URL, s.StartTLSURL = "ldaps://"+addrs[0], "ldap://"+addrs[1]
	s.CAFile, s.tls = Certificate(t, s.dir, net.IPv4(127, 0, 0, 1))
	s.PasswordFile = filepath.Join(s.dir, "password")
	s.must(os.WriteFile(s.PasswordFile, []byte(ServicePassword+"\n"), 0o600))
	t.Cleanup(s.Stop)
	return s
}

// Flags returns the flags with which printq serve uses the server.
func (s *Server) Flags() []string {
	return []string{"--ldap", s.URL, "--ldap-base", Base, "--ldap-user", ServiceDN, "--ldap-password-file", s.PasswordFile, "--ldap-ca", s.CAFile}
}

// Start starts a stopped server again, with the same addresses and data, and waits until it answers.
func (s *Server) Start() {
	s.t.Helper()
	file := filepath.Join(s.dir, "slapd.conf")
	s.must(os.WriteFile(file, fmt.Appendf(nil, configuration, s.dir, s.Rules), 0o600))
	s.launch(exec.Command(program, "-f", file, "-d", "stats", "-h", s.URL+" "+s.StartTLSURL), rootDN)
}

// launch starts the server's process, and waits until it accepts its administrator.
func (s *Server) launch(cmd *exec.Cmd, admin string) {
	s.t.Helper()
	output, err := os.OpenFile(filepath.Join(s.dir, "log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	s.must(err)
	defer output.Close()
	cmd.Stderr = output
	ended, err := Launch(cmd)
	s.must(err)
	s.stop = func() {
		_ = cmd.Process.Kill()
		<-ended
	}
	for giveUp := time.After(2 * time.Minute); ; {
		if s.root, err = goldap.DialURL(s.URL, goldap.DialWithTLSConfig(s.tls)); err == nil {
			s.must(s.root.Bind(admin, rootPassword))
			return
		}
		select {
		case <-ended:
			s.t.Fatalf("slapd has exited:\n%s", s.Log())
		case <-giveUp:
			s.t.Fatalf("slapd does not answer: %v\n%s", err, s.Log())
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// Stop kills the server, if it runs.
func (s *Server) Stop() {
	if s.root != nil {
		s.root.Close()
	}
	if s.stop != nil {
		s.stop()
	}
	s.root, s.stop = nil, nil
}

// Log returns what slapd has logged: a line or two for each connection and request.
func (s *Server) Log() string {
	s.t.Helper()
	text, err := os.ReadFile(filepath.Join(s.dir, "log"))
	s.must(err)
	return string(text)
}

func (s *Server) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("slapd: %v", err)
	}
}
