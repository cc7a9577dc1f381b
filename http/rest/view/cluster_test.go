package view

import (
	"fmt"
	"testing"

	"printq/node"
)

func TestVersionWaitsFor(t *testing.T) {
	for want, others := range map[string][]node.MemberStatus{
		"0 []":       {{ID: 2, KnowsVersion: 9}, {ID: 3}},
		"10 [1]":     {{ID: 2, Connected: true, KnowsVersion: 10}},
		"10 [1 2 3]": {{ID: 2, KnowsVersion: 10}, {ID: 3}},
	} {
		members := append([]node.MemberStatus{{ID: 1, Connected: true, KnowsVersion: 9}}, others...)
		c := ClusterOf(node.ClusterStatus{Version: 9, Members: members}, "")
		if got := fmt.Sprint(c.NextVersion, c.VersionWaitsFor); got != want {
			t.Errorf("%+v: got %s, want %s", others, got, want)
		}
	}
}
