package ldaptest

import (
	"embed"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	goldap "github.com/go-ldap/ldap/v3"
)

// A Product is the profile of a directory server: a file in products that describes the same small site in that server's terms.
//
// The site has the user zoe, and the disabled user gone. Zoe is in the group ward4, which is in nurses, and not in
// ward4-doctors. The entry decoy looks like a group, but no role can reach anybody through it.
//
// A profile is LDIF without continuation lines. A line that begins with [slapd] is only for the stand-in, one with [real] only
// for the real server, and either mark on a dn covers the whole entry. Lines with [conf] go into slapd.conf.
type Product string

// The products that have a profile.
const (
	OpenLDAP        Product = "openldap"
	DS389           Product = "389"
	FreeIPA         Product = "freeipa"
	ActiveDirectory Product = "active-directory"
)

// Password is that of the people in a profile.
const Password = "Pässw0rd of a person"

//go:embed products
var profiles embed.FS

// A record is an entry of a profile.
type record struct {
	dn, only string
	// pairs has attribute names and values in turn.
	pairs []string
}

// read returns the entries of a profile, with the attributes for one kind of server, and its lines for slapd.conf.
func (p Product) read(kind, base string) (records []record, conf string) {
	text, err := profiles.ReadFile("products/" + string(p) + ".txt")
	if err != nil {
		panic(err)
	}
	values := strings.NewReplacer("$BASE", base, "$PASSWORD", Password, "$SERVICE_PASSWORD", ServicePassword)
	for line := range strings.SplitSeq(values.Replace(string(text)), "\n") {
		only := ""
		if strings.HasPrefix(line, "[") {
			only, line, _ = strings.Cut(line[1:], "] ")
		}
		name, value, _ := strings.Cut(line, ":")
		switch {
		case only == "conf":
			conf += line + "\n"
		case name == "dn":
			records = append(records, record{dn: strings.TrimSpace(value), only: only})
		case line != "" && line[0] != '#' && (only == "" || only == kind):
			last := &records[len(records)-1]
			last.pairs = append(last.pairs, name, decode(name, value))
		}
	}
	return records, conf
}

// decode returns the value of an attribute, given the text after its first colon.
func decode(attribute, text string) string {
	if encoded, ok := strings.CutPrefix(text, ": "); ok {
		value, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			panic(err)
		}
		return string(value)
	}
	text = strings.TrimSpace(text)
	if attribute == "unicodePwd" { // quoted, in UTF-16
		value, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(`"`+text+`"`)))
		return string(value)
	}
	return text
}

func (r record) ldif() string {
	text := "dn: " + r.dn + "\n"
	for i := 0; i < len(r.pairs); i += 2 {
		text += r.pairs[i] + ": " + r.pairs[i+1] + "\n"
	}
	return text + "\n"
}

// StandIn starts a slapd that acts as the product, and has its site.
func (p Product) StandIn(t testing.TB) *Server {
	t.Helper()
	skipWithoutSlapd(t)
	s := newServer(t)
	records, conf := p.read("slapd", Base)
	s.Rules = conf
	for _, r := range records {
		if r.dn == "" {
			file := filepath.Join(s.dir, "root.ldif")
			s.must(os.WriteFile(file, []byte(r.ldif()), 0o600))
			s.Rules += fmt.Sprintf("rootDSE %q\n", file)
		}
	}
	s.Start()
	for _, r := range records {
		if r.dn != "" && r.only != "real" {
			s.Add(r.dn, r.pairs...)
		}
	}
	return s
}

// Populate adds the product's site to a real server, through an administrator's connection. It then waits for the entries
// that only the stand-in is given, because the server has to make those itself.
func (p Product) Populate(t testing.TB, admin *goldap.Conn, base string) {
	t.Helper()
	records, _ := p.read("real", base)
	for _, r := range records {
		if r.dn != "" && r.only == "" {
			if err := admin.Add(addRequest(r.dn, r.pairs)); err != nil {
				t.Fatalf("add %s: %v", r.dn, err)
			}
		}
	}
	for _, r := range records {
		if r.only == "slapd" {
			await(t, r.dn+" exists", func() error {
				_, err := admin.Search(&goldap.SearchRequest{BaseDN: r.dn, Filter: "(objectClass=*)"})
				return err
			})
		}
	}
}

// await calls try until it succeeds.
func await(t testing.TB, what string, try func() error) {
	t.Helper()
	giveUp, tick := time.Now().Add(time.Minute), time.Tick(50*time.Millisecond)
	for err := try(); err != nil; err = try() {
		if now := <-tick; now.After(giveUp) {
			t.Fatalf("wait until %s: %v", what, err)
		}
	}
}
