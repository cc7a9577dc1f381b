package cluster

import (
	"strings"
	"testing"

	"printq/http/api"
)

func TestFrozenMemberIsNotToldToStart(t *testing.T) {
	s := status{Cluster: &api.Cluster{ID: 1, Leader: 1, Members: []api.Member{{ID: 1}, {ID: 2, Silent: true}, {ID: 3}}}}
	alarms := s.memberAlarms()
	if len(alarms) != 2 || !strings.HasPrefix(alarms[0], "member 2 hangs") || !strings.Contains(alarms[1], ": start it") {
		t.Errorf("alarms: %q", alarms)
	}
}

func TestStatusNamesTheLostLeader(t *testing.T) {
	const detail = "the printer is probably still waiting for the connection of member 2, which hangs or has lost power"
	p := api.Printer{Name: "lab", State: "stopped", Reason: "connecting-to-device"}
	p.Status = []api.Device{{Reason: p.Reason, Detail: detail}}
	if line := stoppedLine(&p); !strings.Contains(line, detail) || strings.Contains(line, "cable") {
		t.Error(line)
	}
}
