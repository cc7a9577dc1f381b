package people

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/access"
	"printq/http/access/ldap"
	"printq/http/api"
)

// printChecks prints what the members have found: once for all that say the same.
func printChecks(a *cli.App, checks []memberCheck) error {
	var out strings.Builder
	for i, alike := range groupChecks(checks, reportOf) {
		if i > 0 {
			out.WriteString("\n")
		}
		fmt.Fprintf(&out, "%s:\n", membersIn(alike))
		for line := range strings.Lines(reportOf(alike[0])) {
			out.WriteString(strings.TrimRight("  "+line, " \n") + "\n")
		}
	}
	if kinds := groupChecks(answered(checks), reportOf); len(kinds) > 1 {
		fmt.Fprintf(&out, "\nthe results differ between %s\n", between(kinds))
	}
	_, err := io.WriteString(a.Stdout, out.String())
	return err
}

// reportOf returns the lines about one member.
func reportOf(c memberCheck) string {
	if c.SignInCheck == nil {
		return "not checked: " + cli.Printable(c.Unchecked) + "\n"
	}
	var text strings.Builder
	for _, step := range c.Steps {
		verdict, line := "ok   ", step.What
		switch {
		case !step.OK:
			verdict = "FAULT"
		case step.Warning:
			verdict = "WARN "
		}
		if step.Detail != "" {
			line += ": " + step.Detail
		}
		fmt.Fprintf(&text, "%s  %s\n", verdict, cli.Printable(line))
	}
	if c.Person != nil {
		text.WriteString("\n")
		w := cli.NewTabWriter(&text)
		writeProspect(w, *c.Person, c.AllGroups)
		_ = w.Flush() // cannot fail: memory
	}
	return text.String()
}

// writeProspect writes what a sign-in would make of a person.
func writeProspect(w io.Writer, p api.Person, all []string) {
	cli.Fact(w, "id", p.ID)
	cli.Fact(w, "name", p.Name)
	cli.Fact(w, "user", p.Login)
	if p.Blocked || p.Disabled {
		cli.Fact(w, "state", personState(&p))
	}
	with, other := splitGroups(p.Groups, all)
	facts(w, "groups with roles", with)
	facts(w, "other groups", other)
	cli.Fact(w, "roles", cli.OrDash(strings.Join(p.Roles, " ")))
}

// splitGroups sorts a person's groups by whether they have a role. all has both the cn and the DN of each, and granted the names to
// which the roles were given.
func splitGroups(granted, all []string) (with, other []string) {
	with = slices.Clone(granted)
	for _, group := range all {
		name := access.GroupName(group)
		switch {
		case slices.ContainsFunc(granted, func(g string) bool { return g == name || access.GroupName(ldap.ShortName(g)) == name }):
		case slices.Contains(granted, access.GroupName(ldap.ShortName(group))) && slices.Contains(all, ldap.ShortName(group)):
			with = append(with, group)
		default:
			other = append(other, group)
		}
	}
	return with, other
}

// verdictOn returns an error if a member has found a fault, or if a person would not be the same at all members.
func verdictOn(checks []memberCheck) error {
	checks = answered(checks)
	if faulty := slices.DeleteFunc(slices.Clone(checks), func(c memberCheck) bool { return c.OK }); len(faulty) > 0 {
		return errors.New("the check has found a fault at " + membersIn(faulty))
	}
	kinds := groupChecks(checks, func(c memberCheck) string {
		if c.Person == nil {
			return ""
		}
		return fmt.Sprint(c.Person.ID, c.Person.Roles)
	})
	if len(kinds) > 1 {
		return fmt.Errorf("the person's id or roles differ between %s: give all members the same settings", between(kinds))
	}
	return nil
}

func answered(checks []memberCheck) []memberCheck {
	return slices.DeleteFunc(slices.Clone(checks), func(c memberCheck) bool { return c.SignInCheck == nil })
}

// groupChecks puts together the checks that have the same key.
func groupChecks(checks []memberCheck, key func(memberCheck) string) (groups [][]memberCheck) {
	for _, c := range checks {
		if i := slices.IndexFunc(groups, func(g []memberCheck) bool { return key(g[0]) == key(c) }); i >= 0 {
			groups[i] = append(groups[i], c)
		} else {
			groups = append(groups, []memberCheck{c})
		}
	}
	return groups
}

// membersIn returns "member 1" or "members 1, 2".
func membersIn(checks []memberCheck) string {
	var ids []string
	for _, c := range checks {
		ids = append(ids, strconv.FormatUint(c.Member, 10))
	}
	if len(ids) == 1 {
		return "member " + ids[0]
	}
	return "members " + strings.Join(ids, ", ")
}

func between(groups [][]memberCheck) string {
	var names []string
	for _, g := range groups {
		names = append(names, membersIn(g))
	}
	return strings.Join(names, " and ")
}
