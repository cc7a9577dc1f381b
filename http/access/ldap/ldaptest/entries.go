package ldaptest

import (
	"regexp"
	"strconv"

	goldap "github.com/go-ldap/ldap/v3"
)

// PersonDN returns the DN of the person with a user name.
func PersonDN(login string) string { return "uid=" + goldap.EscapeDN(login) + "," + People }

// GroupDN returns the DN of a group.
func GroupDN(name string) string { return "cn=" + goldap.EscapeDN(name) + "," + Groups }

func (s *Server) populate() {
	s.Add(Base, "objectClass", "domain")
	s.Add(People, "objectClass", "organizationalUnit")
	s.Add(Groups, "objectClass", "organizationalUnit")
	s.Add("cn=policy,"+Base, "objectClass", "device", "objectClass", "pwdPolicy", "pwdAttribute", "userPassword", "pwdMustChange", "TRUE",
		"pwdLockout", "TRUE", "pwdMaxFailure", strconv.Itoa(MaxFailures), "pwdLockoutDuration", "3600")
	s.Add(ServiceDN, "objectClass", "applicationProcess", "objectClass", "simpleSecurityObject", "userPassword", ServicePassword)
	s.Add(PersonDN("bystander"), "objectClass", "account") // printq takes a directory without any account for misconfigured
}

// Add adds an entry. Attribute names and values alternate in pairs; a name may be repeated.
func (s *Server) Add(dn string, pairs ...string) {
	s.t.Helper()
	if err := s.root.Add(addRequest(dn, pairs)); err != nil {
		s.t.Fatalf("add %s: %v", dn, err)
	}
}

func addRequest(dn string, pairs []string) *goldap.AddRequest {
	values := map[string][]string{}
	for i := 0; i < len(pairs); i += 2 {
		values[pairs[i]] = append(values[pairs[i]], pairs[i+1])
	}
	r := goldap.NewAddRequest(dn, nil)
	for name, v := range values {
		r.Attribute(name, v)
	}
	return r
}

// Set replaces the values of an attribute. Without values it removes the attribute.
func (s *Server) Set(dn, attribute string, values ...string) {
	s.t.Helper()
	r := goldap.NewModifyRequest(dn, nil)
	r.Replace(attribute, values)
	s.must(s.root.Modify(r))
}

// AddPerson adds a person as a member of the groups, and returns the entry's UUID, which is the account's subject.
func (s *Server) AddPerson(login, name, password string, groups ...string) (subject string) {
	s.t.Helper()
	s.Add(PersonDN(login), "objectClass", "inetOrgPerson", "objectClass", "extensibleObject", "cn", name, "sn", name, "userPassword", password)
	for _, group := range groups {
		s.Join(login, group)
	}
	found, err := s.root.Search(&goldap.SearchRequest{BaseDN: PersonDN(login), Filter: "(objectClass=*)", Attributes: []string{"entryUUID"}})
	s.must(err)
	return found.Entries[0].GetAttributeValue("entryUUID")
}

// Join adds a person to a groupOfNames, which is created if it does not exist.
func (s *Server) Join(login, group string) {
	s.t.Helper()
	r := goldap.NewModifyRequest(GroupDN(group), nil)
	r.Add("member", []string{PersonDN(login)})
	if err := s.root.Modify(r); !goldap.IsErrorWithCode(err, goldap.LDAPResultNoSuchObject) {
		s.must(err)
		return
	}
	s.Add(GroupDN(group), "objectClass", "groupOfNames", "member", rootDN, "member", PersonDN(login)) // a group cannot be empty
}

// Leave removes a person from a group.
func (s *Server) Leave(login, group string) {
	s.t.Helper()
	r := goldap.NewModifyRequest(GroupDN(group), nil)
	r.Delete("member", []string{PersonDN(login)})
	s.must(s.root.Modify(r))
}

// Disable locks an account permanently, as the ppolicy overlay defines it.
func (s *Server) Disable(login string) {
	s.t.Helper()
	s.Set(PersonDN(login), "pwdAccountLockedTime", "000001010000Z")
}

// Enable unlocks an account.
func (s *Server) Enable(login string) {
	s.t.Helper()
	s.Set(PersonDN(login), "pwdAccountLockedTime")
}

// Rename changes a user name. The subject and the groups stay.
func (s *Server) Rename(login, to string) {
	s.t.Helper()
	for _, group := range s.leaveAll(login) {
		s.Join(to, group)
	}
	s.must(s.root.ModifyDN(goldap.NewModifyDNRequest(PersonDN(login), "uid="+goldap.EscapeDN(to), true, "")))
}

// Delete deletes a person. AddPerson with the same user name then makes another account.
func (s *Server) Delete(login string) {
	s.t.Helper()
	s.leaveAll(login)
	s.must(s.root.Del(goldap.NewDelRequest(PersonDN(login), nil)))
}

func (s *Server) leaveAll(login string) (groups []string) {
	s.t.Helper()
	found, err := s.root.Search(&goldap.SearchRequest{
		BaseDN: Groups, Scope: goldap.ScopeSingleLevel, Filter: "(member=" + goldap.EscapeFilter(PersonDN(login)) + ")",
	})
	s.must(err)
	for _, e := range found.Entries {
		groups = append(groups, e.GetAttributeValue("cn"))
		s.Leave(login, e.GetAttributeValue("cn"))
	}
	return groups
}

var bindLine = regexp.MustCompile(`BIND dn="(.*)" method=`)

// Binds returns how often slapd was asked to check the password of a user name, rightly or wrongly.
func (s *Server) Binds(login string) int {
	s.t.Helper()
	return s.BindsAs(PersonDN(login))
}

// BindsAs is Binds for a DN.
func (s *Server) BindsAs(name string) (n int) {
	s.t.Helper()
	want, err := goldap.ParseDN(name)
	s.must(err)
	for _, line := range bindLine.FindAllStringSubmatch(s.Log(), -1) {
		if dn, err := goldap.ParseDN(line[1]); err == nil && dn.EqualFold(want) {
			n++
		}
	}
	return n
}
