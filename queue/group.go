package queue

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A Group is a directory group that has been given roles. Apply compares group names byte by byte, because Unicode's case tables differ
// between builds. Members must therefore fold the case of a name before they propose it.
type Group = queuepb.Group

// Everyone is the group that every person is in.
const Everyone = "everyone"

// maxGroups is the number of groups that may have roles.
const maxGroups = 10_000

type group struct {
	record
	Group
	shared *Group // an immutable copy for Access; reset to nil when the group changes
}

func (g *group) bucket() Bucket { return Groups }

func (g *group) key() []byte { return []byte(g.Name) }

// shareGroups returns all groups, in a map that never changes.
func (s *State) shareGroups() map[string]*Group {
	shared := make(map[string]*Group, len(s.groups))
	for name, g := range s.groups {
		if g.shared == nil {
			g.shared = proto.CloneOf(&g.Group)
		}
		shared[name] = g.shared
	}
	return shared
}

// Groups returns the groups that have roles, sorted by name. The caller must not modify them.
func (a *Access) Groups() []*Group {
	return slices.SortedFunc(maps.Values(a.groups), func(x, y *Group) int { return strings.Compare(x.Name, y.Name) })
}

// WithRoles filters a list of group names down to the groups that have roles. The result is sorted, and excludes Everyone.
func (a *Access) WithRoles(groups []string) []string {
	return slices.DeleteFunc(sortedSet(groups), func(name string) bool { return a.groups[name] == nil || name == Everyone })
}

// RolesOf returns the roles of somebody who is in the groups, sorted.
func (a *Access) RolesOf(groups []string) []string {
	roles := slices.Clone(a.groups[Everyone].GetRoles())
	for _, name := range groups {
		roles = append(roles, a.groups[name].GetRoles()...)
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}

// changeGroupRole gives a group a role or takes it away. A group's record exists only while the group has at least one role.
func (t *transition) changeGroupRole(m *queuepb.ChangeGroupRole) error {
	g := t.groups[m.Group]
	has := g != nil && slices.Contains(g.Roles, m.Role)
	switch {
	case m.Take && !has:
		return refuse("group-role-not-given", m.Group, m.Role)
	case m.Take:
		t.takeGroupRole(g, m.Role, m.Cause)
		return nil
	case has:
		return nil
	case m.Group == "" || len(m.Group) > MaxText:
		return refuse("group-name", MaxText, len(m.Group))
	case g == nil && len(t.groups) >= maxGroups:
		return refuse("too-many-groups", len(t.groups))
	case g != nil && len(g.Roles) >= maxRoles:
		return refuse("too-many", "roles", maxRoles, len(g.Roles)+1)
	}
	if err := t.checkRole(m.Role); err != nil {
		return err
	}
	if g == nil {
		g = &group{Group: Group{Name: m.Group}}
		t.groups[g.Name] = g
	}
	g.Roles = sortedSet(append(g.Roles, m.Role))
	t.groupChanged("group-role-given", g, m.Role, m.Cause)
	return nil
}

func (t *transition) takeGroupRole(g *group, role string, c *queuepb.Cause) {
	g.Roles = slices.DeleteFunc(g.Roles, func(r string) bool { return r == role })
	if len(g.Roles) == 0 {
		delete(t.groups, g.Name)
		t.erase(g)
	}
	t.groupChanged("group-role-taken", g, role, c)
}

func (t *transition) groupChanged(kind string, g *group, role string, c *queuepb.Cause) {
	g.shared, t.access = nil, nil
	t.touch(g)
	t.begin(kind, "", 0)
	t.str("group", g.Name)
	t.strs("roles", []string{role})
	t.cause(c)
	t.end()
}

// endGroupRoles is endRoles for groups. Roles with a pattern stay, because they are also meant for printers that are added later.
func (t *transition) endGroupRoles(p *printer, c *queuepb.Cause) {
	for _, name := range slices.Sorted(maps.Keys(t.groups)) {
		g := t.groups[name]
		for _, role := range slices.Clone(g.Roles) {
			if strings.HasSuffix(role, ":"+p.Name) {
				t.takeGroupRole(g, role, c)
			}
		}
	}
}

func (l *loader) group(key, value []byte) error {
	g := &group{}
	l.groups[string(key)] = g
	return l.read(g, key, value)
}
