package member

import (
	"crypto/ed25519"
	"net"
	"strings"
	"testing"

	"printq/http/access"
	"printq/node"
)

// A new member listens where the cluster reaches it, unless it is told otherwise. Later it finds everything in its directory.
func TestRecall(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:8631")
	if err == nil { // else somebody else has it
		defer taken.Close()
	}
	dir := t.TempDir()
	c := Config{Dir: dir, Join: &access.Invitation{Servers: []string{"127.0.0.1:1"}}}
	if err := c.Recall(); err != nil {
		t.Fatal(err)
	}
	for _, addr := range []string{c.HTTP, c.Peer} {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatalf("%+v: %v", c, err)
		}
		defer l.Close()
	}
	if _, err := node.Join(dir, c.HTTP, "10.0.0.7:1", func(key ed25519.PublicKey) (*node.Welcome, error) {
		return &node.Welcome{Member: 4, Cluster: "c"}, nil
	}); err != nil {
		t.Fatal(err)
	}
	later := Config{Dir: dir, Join: c.Join}
	if err := later.Recall(); err != nil || later.ID != 4 || later.HTTP != c.HTTP || later.Peer != "10.0.0.7:1" || later.Join != nil || !later.Joined {
		t.Errorf("%+v, %v", later, err)
	}
	told := Config{Dir: dir, HTTP: "10.0.0.7:2"}
	if err := told.Recall(); err != nil || told.HTTP != "10.0.0.7:2" {
		t.Errorf("%+v, %v", told, err)
	}
}

func TestBootstrapID(t *testing.T) {
	empty, used := t.TempDir(), t.TempDir()
	if _, err := node.Join(used, "127.0.0.1:1", "127.0.0.1:2", func(ed25519.PublicKey) (*node.Welcome, error) {
		return &node.Welcome{Member: 4, Cluster: "c"}, nil
	}); err != nil {
		t.Fatal(err)
	}
	invitation, founders := &access.Invitation{Servers: []string{"127.0.0.1:1"}}, map[uint64]string{2: "127.0.0.1:2"}
	for name, test := range map[string]struct {
		dir           string
		join          *access.Invitation
		id            uint64
		founds, joins bool
	}{
		"empty":               {dir: empty, id: 2, founds: true},
		"invited":             {dir: empty, join: invitation, joins: true},
		"data":                {dir: used, id: 4},
		"data and invitation": {dir: used, join: invitation, id: 4},
	} {
		c := Config{BootstrapID: 2, Members: founders, Dir: test.dir, Join: test.join}
		both := c
		if _, err := c.DryRun(); err != nil || c.ID != test.id || (c.Members != nil) != test.founds || (c.Join != nil) != test.joins {
			t.Errorf("%s: id %d, members %v, invitation %v, error %v", name, c.ID, c.Members, c.Join, err)
		}
		both.ID = 2
		if _, err := both.DryRun(); err == nil || !strings.Contains(err.Error(), "not both") {
			t.Errorf("%s, with --id: %v", name, err)
		}
	}
}
