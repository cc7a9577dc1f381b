package people

import (
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
)

// Members can each be in order, and yet take a user name for different people.
func TestMembersDisagreeAboutPerson(t *testing.T) {
	found := func(member uint64, id string) memberCheck {
		return memberCheck{Member: member, SignInCheck: &api.SignInCheck{
			OK: true, Steps: []api.SignInStep{{What: "sign-in", OK: true, Detail: "would succeed"}}, AllGroups: []string{"Nurses", "choir\x1b[2J"},
			Person: &api.Person{ID: id, Name: "Zoë", Groups: []string{"nurses"}, Roles: []string{"submit"}},
		}}
	}
	checks := []memberCheck{found(1, "person:a"), {Member: 2, Unchecked: "it does not answer"}, found(3, "person:a"), found(4, "person:b")}
	var out strings.Builder
	if err := printChecks(&cli.App{Stdout: &out}, checks); err != nil {
		t.Fatal(err)
	}
	const first = `members 1, 3:
  ok     sign-in: would succeed

  id                 person:a
  name               Zoë
  groups with roles  nurses
  other groups       choir` + "\ufffd" + `[2J
  roles              submit

member 2:
  not checked: it does not answer

member 4:
`
	if !strings.HasPrefix(out.String(), first) || !strings.HasSuffix(out.String(), "the results differ between members 1, 3 and member 4\n") {
		t.Errorf("got:\n%s", &out)
	}
	if err := verdictOn(checks); cli.ExitCode(err) != cli.ExitError {
		t.Errorf("with member 4: %v", err)
	}
	if err := verdictOn(checks[:3]); err != nil {
		t.Errorf("without member 4: %v", err)
	}
}

func TestWarningIsNoFault(t *testing.T) {
	check := memberCheck{Member: 1, SignInCheck: &api.SignInCheck{
		OK: true, Steps: []api.SignInStep{{What: "group nurse", OK: true, Warning: true, Detail: "the directory has no such group"}},
	}}
	if got, want := reportOf(check), "WARN   group nurse: the directory has no such group\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if err := verdictOn([]memberCheck{check}); err != nil {
		t.Error(err)
	}
}

// A group has two names, and a role may have been given to either.
func TestBothNamesOfGroupWithRole(t *testing.T) {
	var out strings.Builder
	person := api.Person{Groups: []string{"cn=it,dc=h", "nurses"}}
	writeProspect(&out, person, []string{"IT", "Nurses", "choir", "cn=IT,dc=h", "cn=Nurses,dc=h", "cn=choir,dc=h"})
	with, other, _ := strings.Cut(strings.Join(strings.Fields(out.String()), " "), " other groups ")
	if !strings.HasSuffix(with, "cn=it,dc=h nurses cn=Nurses,dc=h") || other != "choir cn=choir,dc=h roles -" {
		t.Errorf("got:\n%s", &out)
	}
}
