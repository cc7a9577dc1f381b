package consensus

import (
	"slices"
	"time"
)

// Every page waits for the leader's disk, but only for the faster half of the others. All members sync the same entries, so a
// disk counts as slow only beside theirs (R32): a load that they share makes nobody unfit.

const (
	// A disk is slow if paceSamples samples in a row take at least slowSync, and slowFactor times as long as at a majority.
	paceSamples = 5
	slowSync    = 200 * time.Millisecond
	slowFactor  = 5
	// paceTicks is after how long without a sync the samples are forgotten.
	paceTicks = 300 * statusTicks
)

type pace struct {
	samples []time.Duration // the newest last
	at      uint64          // the tick of the newest
}

// NoteSyncs tells how long the log's syncs have taken on average in the last second, if there were any.
func (c *Core) NoteSyncs(mean time.Duration) {
	p := &c.pace
	p.samples, p.at = append(p.samples[max(0, len(p.samples)+1-paceSamples):], mean), c.ticks
	c.judgePace()
	if mean >= slowSync && c.ticks > 0 { // a loop that waits for its disk misses ticks
		c.sendStatus()
	}
}

// typical returns the median of the samples, or 0.
func (p *pace) typical() time.Duration {
	if len(p.samples) == 0 {
		return 0
	}
	return max(1, slices.Sorted(slices.Values(p.samples))[len(p.samples)/2])
}

func (c *Core) judgePace() {
	p := &c.pace
	if c.ticks-p.at > paceTicks {
		p.samples = nil
	}
	own := p.typical()
	if !c.alarms.slow && own > 0 {
		own = slices.Min(p.samples)
	}
	c.setShortage(&c.alarms.slow, len(p.samples) == paceSamples && own >= slowSync && c.majority(func(id uint64) bool {
		if id == c.id {
			return false
		}
		theirs := time.Duration(c.healthOf(id).GetSyncNanos())
		return theirs > 0 && theirs <= own/slowFactor
	}))
}
