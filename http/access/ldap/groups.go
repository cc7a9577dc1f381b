package ldap

import (
	"fmt"
	"slices"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
)

const (
	// maxGroups limits the groups of one person. Windows allows about half as many.
	maxGroups = 2000
	// groupsPerSearch keeps filters short.
	groupsPerSearch = 200
)

// groups returns the cn and the DN of each group that the person is in, directly or through other groups.
func (s *session) groups(person entry) (names []string, err error) {
	find := s.nestedGroups
	if s.schema.windows {
		find = s.windowsGroups
	}
	groups, err := find(person)
	for _, g := range groups {
		names = append(names, namesOf(g)...)
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

// namesOf returns the names by which a role can be given to a group: each cn, and last the DN.
func namesOf(group entry) (names []string) {
	for _, cn := range group.values("cn") {
		if !strings.Contains(cn, "=") { // or whoever can name a group could give it the DN of another for a name
			names = append(names, cn)
		}
	}
	return append(names, group.DN)
}

// nestedGroups searches for the groups that list the person, then for those that list these groups, and so on.
func (s *session) nestedGroups(person entry) (groups []entry, err error) {
	seen := map[string]bool{}
	members, byName := []string{person.DN}, anyOf("memberUid", person.values("uid"))
	if gid := person.value("gidNumber"); gid != "" { // the primary group need not list the person (RFC 2307)
		byName += "(&(objectClass=posixGroup)" + equal("gidNumber", gid) + ")"
	}
	for len(members) > 0 {
		next := members[:min(len(members), groupsPerSearch)]
		members = members[len(next):]
		found, err := s.allGroups("(|" + anyOf("member", next) + anyOf("uniqueMember", next) + byName + ")")
		if err != nil {
			return nil, err
		}
		byName = ""
		for _, g := range found {
			if !seen[g.DN] {
				seen[g.DN] = true
				groups, members = append(groups, g), append(members, g.DN)
			}
		}
		if len(groups) > maxGroups {
			return nil, errTooManyGroups
		}
	}
	return groups, nil
}

// windowsGroups returns the security groups of the person's domain. The server lists their SIDs in tokenGroups, including nested
// groups and the primary group, which is in no list of members.
func (s *session) windowsGroups(person entry) (groups []entry, err error) {
	token, err := s.read(person.DN, "tokenGroups")
	sids := token.values("tokenGroups")
	switch {
	case err != nil:
		return nil, err
	case len(sids) == 0: // everybody has a primary group
		return nil, fmt.Errorf("%w: add it to the Windows Authorization Access Group", unreadable("tokenGroups", person))
	case len(sids) > maxGroups:
		return nil, errTooManyGroups
	}
	for some := range slices.Chunk(sids, groupsPerSearch) {
		found, err := s.allGroups("(|" + anyOf("objectSid", some) + ")")
		if err != nil {
			return nil, err
		}
		groups = append(groups, found...)
	}
	return groups, nil
}

var errTooManyGroups = fmt.Errorf("%w: the account is in more than %d groups, or in more than the server's size limit", directory.ErrMisconfigured, maxGroups)

// allGroups returns all groups that match, or an error: with only some of them, a person would lose roles at random.
func (s *session) allGroups(filter string) ([]entry, error) {
	found, more, err := s.searchGroups(filter, maxGroups)
	if more {
		return nil, errTooManyGroups
	}
	return found, err
}

// searchGroups returns up to limit groups that match, and whether there are more.
func (s *session) searchGroups(filter string, limit int) (found []entry, more bool, err error) {
	return s.search(s.groupBase, goldap.ScopeWholeSubtree, "(&"+s.schema.groups+filter+")", limit, "cn")
}
