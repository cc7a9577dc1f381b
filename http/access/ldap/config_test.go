package ldap

import (
	"encoding/pem"
	"net"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"printq/http/access/ldap/ldaptest"
)

func TestConfig(t *testing.T) {
	at := func(url string) func(*Config) { return func(c *Config) { c.URLs = []string{url} } }
	for _, row := range []struct {
		change func(*Config)
		want   string // a part of the error
	}{
		{at("LDAPS://dc1.example.org/"), ""},
		{at("ldap://[2001:db8::1]:3268"), ""},
		{at("dc1.example.org"), "must be ldaps://HOST"},
		{at("ldapi:///run/slapd"), "must be ldaps://HOST"},
		{at("ldaps://"), "must be ldaps://HOST"},
		{at("ldaps://dc1.example.org:99999"), "must be ldaps://HOST"},
		{at("ldaps://dc1.example.org/dc=example"), "belongs in --ldap-base"},
		{at("ldaps://printq:" + password + "@dc1.example.org"), "no user or password"},
		{func(c *Config) { c.URLs = nil }, "--ldap is missing"},
		{func(c *Config) { c.URLs = slices.Repeat(c.URLs, 9) }, "8 servers at most"},
		{func(c *Config) { c.User = " " }, "needs --ldap-user"},
		{func(c *Config) { c.Base = "example.org" }, "--ldap-base must be a DN"},
		{func(c *Config) { c.Filter = "(a=b" }, "--ldap-filter must be"},
		{func(c *Config) { c.Filter = "a=b)(c=d" }, "--ldap-filter must be"},
		{func(c *Config) { c.Filter = "(uid=%s)" }, "no placeholder"},
		{func(c *Config) { c.LoginAttribute = "uid=*" }, "--ldap-login-attribute"},
		{func(c *Config) { c.PasswordFile += "x" }, "--ldap-password-file: open"},
		{func(c *Config) { c.PasswordFile = save(t, "\r\n") }, "must hold one line"},
		{func(c *Config) { c.PasswordFile = save(t, "printq\n"+password) }, "must hold one line"},
		{func(c *Config) { c.CAFile = c.PasswordFile }, "holds no certificate"},
	} {
		c := Config{URLs: []string{"ldaps://dc1.example.org"}, User: "printq@example.org", PasswordFile: save(t, password)}
		row.change(&c)
		_, err := New(c)
		if (err == nil) != (row.want == "") || err != nil && (!strings.Contains(err.Error(), row.want) || strings.Contains(err.Error(), password)) {
			t.Errorf("%+v: got %v, want %q", c, err, row.want)
		}
	}
}

func TestSavedFiles(t *testing.T) {
	for _, saved := range append(savedAs(password), password+"\r\n") {
		if got, err := (&Config{PasswordFile: save(t, saved)}).secret(); got.password != password {
			t.Errorf("%q: got %q, %v", saved, got.password, err)
		}
	}
	caFile, want := ldaptest.Certificate(t, t.TempDir(), net.IPv4(127, 0, 0, 1))
	text, err := os.ReadFile(caFile)
	if err != nil {
		t.Fatal(err)
	}
	block, _ := pem.Decode(text)
	for _, saved := range append(savedAs(string(text)), string(block.Bytes)) {
		if got, err := (&Config{CAFile: save(t, saved)}).roots(); !got.Equal(want.RootCAs) {
			t.Errorf("%.20q: %v", saved, err)
		}
	}
}

// TestBinaryIDs uses ids that Windows defines: that of the attribute member, and that of the built-in administrators.
func TestBinaryIDs(t *testing.T) {
	const guid, stored = "bf9679c0-0de6-11d0-a285-00aa003049e2", "\xc0\x79\x96\xbf\xe6\x0d\xd0\x11\xa2\x85\x00\xaa\x00\x30\x49\xe2"
	if got := formatGUID(stored); got != guid {
		t.Errorf("got %s, want %s", got, guid)
	}
	for _, c := range []struct{ attribute, text, want string }{
		{"objectGUID", guid, stored},
		{"mS-DS-ConsistencyGuid", "wHmWv+YN0BGihQCqADBJ4g==", stored},
		{"objectGUID", guid[2:], ""},
		{"objectSid", "S-1-5-32-544", "\x01\x02\x00\x00\x00\x00\x00\x05\x20\x00\x00\x00\x20\x02\x00\x00"},
		{"objectSid", "S-1-5-4294967296", ""},
		{"objectSid", "S-1-5", ""},
	} {
		if got := binaryForm(c.attribute)(c.text); got != c.want {
			t.Errorf("%s %s: got %q, want %q", c.attribute, c.text, got, c.want)
		}
	}
}

// savedAs returns a text as Notepad saves it in each of its Unicode encodings.
func savedAs(text string) []string {
	little, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	big, _ := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(text)
	return []string{text, "\ufeff" + text, little, big}
}
