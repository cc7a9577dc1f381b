package node

import "testing"

func TestClusterBeginsWithTheVersionThatAllKnow(t *testing.T) {
	members := map[uint64]string{1: "a:1", 2: "b:1", 3: "c:1"}
	for _, c := range [][4]uint32{{2, 2, 2, 2}, {2, 0, 2, 0}, {3, 3, 2, 2}, {2, 3, 3, 2}} {
		of := func(id uint64) *probe { return &probe{Member: id, Members: members, Version: c[id-1]} }
		m, _, err := of(1).decide(map[uint64]*probe{2: of(2), 3: of(3)})
		if err != nil || m.Birth.Version != c[3] {
			t.Errorf("founders that know %v: %+v, %v; want version %d", c[:3], m, err, c[3])
		}
	}
}
