package stream

import (
	"testing"

	"printq/node"
	"printq/node/consensus"
)

type ledNode struct {
	Node
	leader uint64
}

func (n ledNode) Cluster() node.ClusterStatus {
	return node.ClusterStatus{ID: 1, Leader: n.leader, Members: []node.MemberStatus{{ID: 1}, {ID: 2}}}
}

// The console leaves a member that is cut off. Without a leader anywhere, it says that instead.
func TestBoardOfAMemberThatIsLeftBehind(t *testing.T) {
	for _, row := range []struct {
		leader uint64
		err    error
		cutOff bool
	}{{2, nil, false}, {2, node.ErrNoQuorum, true}, {0, consensus.ErrDiverged, true}, {0, node.ErrNoQuorum, false}} {
		b := board{node: ledNode{leader: row.leader}, leftBehind: func() error { return row.err }}
		if m := b.cluster().Members; m[0].CutOff != row.cutOff || m[1].CutOff {
			t.Errorf("%+v: %+v", row, m)
		}
	}
}
