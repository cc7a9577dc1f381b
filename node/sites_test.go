package node

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"printq/queue/queuepb"
)

func TestEveryMemberLearnsOfSites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		propose := func(command *queuepb.Command) {
			t.Helper()
			if _, errs := c.leader().ProposeAll(t.Context(), []*queuepb.Command{command}, make([][]byte, 1)); errors.Join(errs...) != nil {
				t.Fatal(errs)
			}
			time.Sleep(time.Second) // virtual time, in which the followers apply it
		}
		propose(setLog(&queuepb.SetLog{JobNames: new(false)}))
		changed := map[uint64]<-chan struct{}{}
		for id, n := range c.h.nodes {
			_, changed[id] = n.Sites()
		}
		want := func(change bool) {
			t.Helper()
			for id, n := range c.h.nodes {
				told := false
				select {
				case <-changed[id]:
					told = true
				default:
				}
				if sites, _ := n.Sites(); told != change || (sites.ByName("shop") != nil) != change {
					t.Errorf("member %d was told: %v, and has %v", id, told, sites.All())
				}
			}
		}
		propose(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{Name: "p"}}})
		want(false)
		propose(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{
			Name: "shop", Sha256: make([]byte, 32), Expires: time.Now().Add(time.Hour).UnixNano(),
		}}})
		want(true)
	})
}
