package cluster

import (
	"slices"
	"strings"
	"testing"

	"printq/http/api"
)

func TestReasonOtherIsExplained(t *testing.T) {
	stopped := func(name, detail string) api.Printer {
		return api.Printer{Name: name, State: "stopped", Reason: "other", Status: []api.Device{{Reason: "other", Detail: detail}}}
	}
	const refused = "Create-Job: wrong password"
	alias := api.Printer{Name: "alias", State: "stopped", Reason: "other", Route: api.Route{AliasOf: "p", PrintsAt: "p"}}
	for want, printers := range map[string][]api.Printer{
		"alias: p cannot print: printq printer show p": {alias},
		"alias and p: " + refused:                      {alias, stopped("p", refused)},
		"p and q: " + refused:                          {stopped("p", refused), stopped("q", refused)},
		"p and q: various causes":                      {stopped("p", refused), stopped("q", "Create-Job: no such queue")},
	} {
		if got := stoppedByCause(printers, 5); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUnheardMembersWithoutAddresses(t *testing.T) {
	s := status{Cluster: &api.Cluster{ID: 1, Tolerates: -1, Members: []api.Member{{ID: 1, Voter: true}, {ID: 2, Voter: true}, {ID: 3, Voter: true}}}}
	if got, want := s.reserve(), "not known: nothing prints, unless the others work together"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReserveNamesMemberThatIsBehind(t *testing.T) {
	for _, tolerates := range []int{0, -1} {
		s := status{Cluster: &api.Cluster{ID: 1, Leader: 1, Tolerates: tolerates, Members: []api.Member{
			{ID: 1, Voter: true}, {ID: 2, Voter: true, Connected: tolerates == 0}, {ID: 3, Voter: true, Connected: true, Behind: true},
		}}}
		if got := s.reserve(); !strings.Contains(got, "for member 3 to catch up") {
			t.Errorf("with a tolerance of %d: %s", tolerates, got)
		}
	}
}
