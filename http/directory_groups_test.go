package http

import (
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/access/ldap"
	"printq/http/access/ldap/ldaptest"
)

func TestProviderGroupsAreNotMissing(t *testing.T) {
	v, slapd := newVisit(t), ldaptest.Start(t)
	d, err := ldap.New(ldap.Config{URLs: []string{slapd.URL}, User: ldaptest.ServiceDN, PasswordFile: slapd.PasswordFile, CAFile: slapd.CAFile})
	if err != nil {
		t.Fatal(err)
	}
	gate, err := access.New(access.Options{Node: v.node, Insecure: true, Directory: d})
	if err != nil {
		t.Fatal(err)
	}
	for _, provider := range []*OpenID{nil, v.member("").options.OpenID} {
		s := newServer(t, v.node, func(o *Options) { o.Access, o.OpenID = gate, provider })
		w := ask(s, "GET", "/v1/directory/groups?search=nurses", "")
		if warns := strings.Contains(w.Body.String(), "no such group"); w.Code != 200 || warns != (provider == nil) {
			t.Errorf("with a provider %t: %d %s", provider != nil, w.Code, w.Body)
		}
	}
}
