package ldaptest

import (
	"crypto/sha256"
	"encoding/base64"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	goldap "github.com/go-ldap/ldap/v3"
)

// logErrors is a debug level at which ns-slapd stays in the foreground, and writes its errors to standard error.
const logErrors = "266354688"

// On389 starts a real 389 Directory Server with the product's site. Of the Server's methods, only those that change entries by
// their DN may be used. The test is skipped unless PRINTQ_LONG=1 and the programs are installed.
func (p Product) On389(t testing.TB) *Server {
	t.Helper()
	if os.Getenv("PRINTQ_LONG") != "1" {
		t.Skip("sets up 389 Directory Server: set PRINTQ_LONG=1")
	}
	if found, _ := filepath.Glob("/usr/lib/*/dirsrv/plugins/schemacompat-plugin.so"); len(found) == 0 {
		t.Skip("needs Debian's 389-ds-base and slapi-nis")
	}
	s := newServer(t)
	s.tls.Certificates = nil // the server asks for a client certificate, and would reject this one
	s.configure389(p)
	for _, command := range []string{
		"certutil -N -d . --empty-password",
		"openssl pkcs12 -export -in cert.pem -inkey key.pem -certfile ca.pem -name Server-Cert -passout pass:unused -out server.p12",
		"pk12util -d . -i server.p12 -W unused",
	} {
		args := strings.Fields(command)
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir = s.dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	s.launch(exec.Command("/usr/sbin/ns-slapd", "-D", s.dir, "-d", logErrors), "cn=Directory Manager")
	records, _ := p.read("real", Base)
	for _, r := range records {
		if r.only != "slapd" && r.dn == "" {
			change := goldap.NewModifyRequest("", nil)
			for pair := range slices.Chunk(r.pairs, 2) {
				change.Add(pair[0], pair[1:])
			}
			s.must(s.root.Modify(change))
		}
	}
	p.Populate(t, s.root, Base)
	return s
}

// configure389 fills in the package's templates for an instance in s.dir, and adds the profile's schema and plugins.
func (s *Server) configure389(p Product) {
	var config string
	for _, name := range []string{"template-dse.ldif", "template-suffix-db.ldif"} {
		text, err := os.ReadFile("/usr/share/dirsrv/data/" + name)
		s.must(err)
		config += strings.TrimSpace(string(text)) + "\n\n" // one blank line, and no more, ends an entry
	}
	me, err := user.Current()
	s.must(err)
	hash := sha256.Sum256([]byte(rootPassword))
	port := func(url string) string { return url[strings.LastIndex(url, ":")+1:] }
	config = strings.NewReplacer(
		"%ds_port%", port(s.StartTLSURL)+"\nnsslapd-securePort: "+port(s.URL)+"\nnsslapd-security: on"+
			"\nnsslapd-listenhost: 127.0.0.1\nnsslapd-securelistenhost: 127.0.0.1\nnsslapd-threadnumber: 4",
		"%fqdn%", "localhost", "%ds_user%", me.Username, "%rootdn%", "cn=Directory Manager", "%ds_passwd%", "{SHA256}"+base64.StdEncoding.EncodeToString(hash[:]),
		"%ds_suffix%", Base, "%ds_bename%", "userRoot", "%db_lib%", "bdb", "%schema_dir%", filepath.Join(s.dir, "schema"),
		"%ldapi%", filepath.Join(s.dir, "socket"), "%ldapi_enabled%", "off", "%ldapi_autobind%", "off",
	).Replace(config)
	config = regexp.MustCompile(`%[a-z_]+_dir%`).ReplaceAllLiteralString(config, s.dir)
	schema := record{dn: "cn=schema"} // the server does not start without a schema file of its own
	records, _ := p.read("real", Base)
	for _, r := range records {
		switch {
		case r.dn == "cn=schema":
			schema = r
		case strings.HasSuffix(r.dn, ",cn=config"):
			config += r.ldif()
		}
	}
	s.must(os.Mkdir(filepath.Join(s.dir, "schema"), 0o700))
	s.must(os.WriteFile(filepath.Join(s.dir, "schema", "99user.ldif"), []byte(schema.ldif()), 0o600))
	s.must(os.WriteFile(filepath.Join(s.dir, "dse.ldif"), []byte(config), 0o600))
}
