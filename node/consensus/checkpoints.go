package consensus

import (
	"slices"

	"printq/queue"
)

// A checkpoint summarizes the state at one index, so that members can compare their states. The zero value means none.
type checkpoint struct {
	index  uint64
	chain  [32]byte
	digest uint64
}

// keptCheckpoints is how many checkpoints a member keeps, to compare them with those of members that lag behind.
const keptCheckpoints = 8

func (c *Core) keepCheckpoint(p queue.Checkpoint) {
	c.checkpoints = append(c.checkpoints, checkpoint{p.Index, p.Chain, p.Digest})
	if n := len(c.checkpoints); n > keptCheckpoints {
		c.checkpoints = slices.Delete(c.checkpoints, 0, n-keptCheckpoints)
	}
	c.sendStatus()
}

// contradicts reports whether another member's checkpoint differs from this member's at the same entry.
func (c *Core) contradicts(theirs checkpoint) bool {
	return slices.ContainsFunc(c.checkpoints, func(own checkpoint) bool { return own.index == theirs.index && own != theirs })
}
