package call

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/nodetest"
	"printq/queue/queuepb"
)

// A server that listens on all addresses is reached where the other members reach it. The one that answers, 2, comes first.
func TestJoinAddresses(t *testing.T) {
	n := nodetest.New()
	for id, http := range map[uint64]string{1: "[::]:8631", 2: "print-2:8631"} {
		n.Commit(&queuepb.Command{Body: &queuepb.Command_SetMember{SetMember: &queuepb.SetMember{Id: id, Http: http, Peer: fmt.Sprintf("10.0.0.%d:8632", id)}}})
	}
	if got := (&Member{ID: 2, Node: n}).JoinAddresses(t.Context(), 0); fmt.Sprint(got) != "[print-2:8631 10.0.0.1:8631]" {
		t.Error(got)
	}
}

func TestJoinAddressesOfANewCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New()
		announce := func(http string) {
			n.Commit(&queuepb.Command{Body: &queuepb.Command_SetMember{SetMember: &queuepb.SetMember{Id: 1, Http: http}}})
		}
		announce("")
		time.AfterFunc(time.Second, func() { announce("print-1:8631") })
		if got := (&Member{ID: 1, Node: n}).JoinAddresses(t.Context(), 2); fmt.Sprint(got) != "[print-1:8631]" {
			t.Error(got)
		}
	})
}
