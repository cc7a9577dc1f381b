package node

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"printq/queue/queuepb"
)

// All members have the same authority, also after one of them has lost the file. It is nowhere else.
func TestMembersShareTheAuthority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		check := func() {
			t.Helper()
			first, err := c.h.nodes[1].Authority(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			for _, id := range []uint64{2, 3} {
				if a, err := c.h.nodes[id].Authority(t.Context()); err != nil || a.Hash() != first.Hash() {
					t.Fatalf("member %d has another authority, or none: %v", id, err)
				}
				path := filepath.Join(c.data(id), authorityFile)
				if info, err := os.Stat(path); err != nil || runtime.GOOS != "windows" && info.Mode() != 0o600 {
					t.Errorf("%v, %v", info, err)
				}
			}
		}
		check()
		for id, damage := range map[uint64]func(path string) error{
			1: os.Remove, // it formed the cluster
			2: func(path string) error { return os.WriteFile(path, []byte("damaged"), 0o600) },
		} {
			if err := c.stop[id](); err != nil {
				t.Fatal(err)
			}
			if err := damage(filepath.Join(c.data(id), authorityFile)); err != nil {
				t.Fatal(err)
			}
			c.start(id)
			c.ready()
			check()
		}
	})
}

// A load balancer would count the failed handshakes of a member that already takes jobs.
func TestRestartedMemberHasTheAuthorityWhenReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		if _, err := c.h.nodes[2].Authority(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := c.stop[2](); err != nil {
			t.Fatal(err)
		}
		c.start(2)
		<-c.h.nodes[2].started
		synctest.Wait()
		if c.h.nodes[2].authority.Load() == nil {
			t.Error("the member has started without the authority on its disk")
		}
	})
}

// A new authority reaches all members, also one that is down while it is made.
func TestAuthorityIsRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		if err := c.stop[3](); err != nil {
			t.Fatal(err)
		}
		hash, err := c.h.nodes[2].PrepareAuthority()
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute) // virtual
		if a, err := c.h.nodes[2].Authority(t.Context()); err != nil || a.Hash() == hash {
			t.Errorf("it counts before the log names it: %v", err)
		}
		renew := &queuepb.Command{Body: &queuepb.Command_RenewAuthority{RenewAuthority: &queuepb.RenewAuthority{Sha256: hash[:]}}}
		if _, err := c.h.nodes[1].Propose(t.Context(), renew, nil); err != nil {
			t.Fatal(err)
		}
		c.start(3)
		c.ready()
		time.Sleep(time.Minute) // virtual
		for id, n := range c.h.nodes {
			if a, err := n.Authority(t.Context()); err != nil || a.Hash() != hash {
				t.Errorf("member %d has another one: %v", id, err)
			}
		}
	})
}
