package ldap

import (
	"cmp"
	"context"
	"slices"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
	"printq/internal/texts"
)

const (
	// maxSuggestions is the number of missing groups for which a similar name is sought. Each takes a search.
	maxSuggestions = 20
	// maxCandidates is the number of groups among which it is sought, and OpenLDAP's default size limit.
	maxCandidates = 500
)

// Groups returns up to limit groups that have text in their name, or as their DN, and whether there are more. They are sorted
// by name, after those that are called exactly that. If there are more, the server chooses which to leave out.
func (d *Directory) Groups(ctx context.Context, text string, limit int) (groups []directory.Group, more bool, err error) {
	var exact, partial []entry
	err = d.ask(ctx, func(s *session) (err error) {
		filter := ""
		if text != "" {
			filter = "(cn=*" + goldap.EscapeFilter(text) + "*)"
			if exact, err = s.groupsCalled([]string{text}); err != nil {
				return err
			}
		}
		partial, more, err = s.searchGroups(filter, limit)
		return err
	})
	if err != nil {
		return nil, false, err
	}
	slices.SortFunc(partial, func(a, b entry) int {
		return cmp.Or(cmp.Compare(directory.Fold(namesOf(a)[0]), directory.Fold(namesOf(b)[0])), cmp.Compare(a.DN, b.DN))
	})
	for _, e := range slices.Concat(exact, partial) {
		if g := (directory.Group{Name: namesOf(e)[0], DN: e.DN}); !slices.Contains(groups, g) {
			groups = append(groups, g)
		}
	}
	return groups[:min(len(groups), limit)], more || len(groups) > limit, nil
}

// MissingGroups returns those of the names that no group has, in the same order. It compares them as a sign-in does.
func (d *Directory) MissingGroups(ctx context.Context, names []string) (missing []directory.MissingGroup, err error) {
	err = d.ask(ctx, func(s *session) error {
		groups, err := s.groupsCalled(names)
		if err != nil {
			return err
		}
		exists := map[string]bool{}
		for _, g := range groups {
			for _, name := range namesOf(g) {
				exists[directory.Fold(name)] = true
			}
		}
		for _, name := range names {
			if !exists[directory.Fold(name)] {
				missing = append(missing, directory.MissingGroup{Name: name})
			}
		}
		for i, m := range missing[:min(len(missing), maxSuggestions)] {
			missing[i].Near = s.similarGroup(m.Name)
		}
		return nil
	})
	return missing, err
}

// groupsCalled returns the groups that have one of the names. A server's idea of equal names is wider than printq's.
func (s *session) groupsCalled(names []string) (groups []entry, err error) {
	for some := range slices.Chunk(names, groupsPerSearch) {
		filter, wanted := "", map[string]bool{}
		for _, name := range some {
			m := firstRDN(name)
			filter += equal(m.attribute, m.value)
			wanted[directory.Fold(name)] = true
		}
		found, err := s.allGroups("(|" + filter + ")")
		if err != nil {
			return nil, err
		}
		for _, g := range found {
			if slices.ContainsFunc(namesOf(g), func(name string) bool { return wanted[directory.Fold(name)] }) {
				groups = append(groups, g)
			}
		}
	}
	return groups, nil
}

// ShortName returns a group's cn, given that or its DN.
func ShortName(group string) string { return firstRDN(group).value }

// firstRDN returns what to search a group by, given its cn or its DN.
func firstRDN(name string) match {
	if dn, err := goldap.ParseDN(name); err == nil && len(dn.RDNs) > 0 {
		if first := dn.RDNs[0].Attributes[0]; CheckAttribute(first.Type) == nil && first.Value != "" {
			return match{first.Type, first.Value}
		}
	}
	return match{"cn", name}
}

// similarGroup returns the name or the DN that was most likely meant, or "". It searches by prefix and by suffix, because
// one typing error cannot change both, and servers index both.
func (s *session) similarGroup(name string) (near string) {
	cn := directory.Fold(firstRDN(name).value)
	letters := []rune(cn)
	n := (len(letters) + 2) / 3
	begins, ends := goldap.EscapeFilter(string(letters[:n])), goldap.EscapeFilter(string(letters[len(letters)-n:]))
	candidates, _, _ := s.searchGroups("(|(cn="+begins+"*)(cn=*"+ends+"))", maxCandidates) // a suggestion is not worth an error
	slices.SortFunc(candidates, func(a, b entry) int { return cmp.Compare(a.DN, b.DN) })   // so that members agree
	least := max(2, len(cn)/4) + 1
	for _, g := range candidates {
		if d := texts.Distance(cn, directory.Fold(namesOf(g)[0])); d < least {
			near, least = namesOf(g)[0], d
			if strings.Contains(name, "=") {
				near = g.DN
			}
		}
	}
	return near
}
