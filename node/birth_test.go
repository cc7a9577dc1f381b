package node

import (
	"strings"
	"testing"

	"printq/queue"
)

func TestClusterBeginsWithTheVersionThatAllKnow(t *testing.T) {
	members := map[uint64]string{1: "a:1", 2: "b:1", 3: "c:1"}
	const old, now = queue.OldestVersion, queue.Version
	for _, c := range [][4]uint32{{now, now, now, now}, {now, now, old, old}, {old, now, now, old}} {
		of := func(id uint64) *probe { return &probe{Member: id, Members: members, Version: c[id-1]} }
		m, _, err := of(1).decide(map[uint64]*probe{2: of(2), 3: of(3)})
		if err != nil || m.Birth.Version != c[3] {
			t.Errorf("founders that know %v: %+v, %v; want version %d", c[:3], m, err, c[3])
		}
	}
}

func TestNoClusterIsFormedWithAnOldRelease(t *testing.T) {
	members := map[uint64]string{1: "a:1", 2: "b:1"}
	self := &probe{Member: 1, Members: members, Version: queue.Version}
	m, waiting, err := self.decide(map[uint64]*probe{2: {Member: 2, Members: members, Version: queue.OldestVersion - 1}})
	if m != nil || err != nil || !strings.Contains(waiting, "member 2 runs a release older than "+queue.OldestRelease) {
		t.Errorf("got %+v, %q, %v", m, waiting, err)
	}
}
