package node

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"time"

	"printq/log"
	"printq/node/consensus"
	"printq/queue"
)

// Documents that nobody needs are erased in rounds. Each round
//
//  1. moves the log's base to where the log ended in the round before,
//  2. erases what is not retained below the base, and
//  3. seals the last segment, so that the next round can reach it.
//
// So a document is gone after the second round that follows its release. Slow members and snapshots have at least the time
// between two rounds to get the entries that they need. No round writes an entry, and one without news changes no file
// of the log.

// rounds is how many rounds there are in Options.EraseWithin. Two must fit, and the rest is time for their work.
const rounds = 3

// lastRound is the content of the file ERASED, which lets the rounds go on across restarts.
type lastRound struct {
	Time time.Time `json:"time"`
	// The last index of the log at that time.
	Index uint64 `json:"index"`
}

// lastRound returns the zero value if the file cannot be read: that only makes the next round come early.
func (d *dir) lastRound() (r lastRound) {
	if b, err := os.ReadFile(d.file("ERASED")); err != nil || json.Unmarshal(b, &r) != nil {
		return lastRound{}
	}
	return r
}

// due reports whether it is time for the next round, or the clock was set back.
func (r lastRound) due(interval time.Duration) bool {
	passed := time.Since(r.Time)
	return passed >= interval || passed < 0
}

// erase carries out a round. What it cannot erase is left to the next one.
func (n *Node) erase(ctx context.Context, last lastRound) lastRound {
	if n.compact(ctx, last.Index) != nil {
		return last
	}
	lg := n.reclaimable.Load()
	err := lg.Erase(ctx, queue.PayloadOffset)
	if errors.Is(err, log.ErrClosed) || ctx.Err() != nil { // a snapshot has replaced the log, or the member stops
		return last
	}
	if _, ok := errors.AsType[*log.DamageError](err); ok {
		n.alarmDamage("a document")
	}
	var next lastRound
	var sealErr error
	if n.ask(ctx, func(*consensus.Core) { // only the loop may write to the log; if the log fails, the next tick ends the member
		lg := n.currentLog()
		sealErr = lg.Seal()
		next.Time = time.Now()
		next.Index, _ = lg.LastIndex()
	}) != nil {
		return last
	}
	if err = errors.Join(err, sealErr, n.dir.writeJSON("ERASED", next)); err != nil {
		n.logger.Error("cannot erase all deleted documents; trying again later", "in", n.cfg.EraseWithin/rounds, "error", err)
	}
	return next
}

// compact returns when the log's base has reached an index, or all that is applied.
func (n *Node) compact(ctx context.Context, index uint64) error {
	return n.askUntil(ctx, n.cfg.Tick, func(c *consensus.Core) bool { return c.Compact(index) })
}
