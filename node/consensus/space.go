package consensus

import (
	"cmp"
	"math"
	"slices"

	"printq/node/nodepb"
	"printq/queue"
)

// This file estimates the free space on the members' disks (R33). Each member measures its own disk once a second, and reports the
// result to the others. A flood of jobs can write hundreds of megabytes within a second. The estimate therefore deducts what has been
// applied since the measurement, and what the leader has accepted but not yet applied.

const (
	// jobBytes estimates the space that a job needs in the log and the store, without its document. cancelBytes estimates the
	// additional space for canceling the job.
	jobBytes    = 3 << 10
	cancelBytes = 1 << 10
	// storedPerLineByte estimates by how many bytes the store grows for each byte of audit log lines. The factor covers the records
	// that change together with the lines, and half-filled database pages.
	storedPerLineByte = 3
	// ampleBytes caps a member's low-disk limit when its room for jobs that other members accept is computed. A follower with a very
	// high limit thus does not stop small jobs while it still has plenty of space.
	ampleBytes = 1 << 30
	// tightTicks is how long rationing is remembered after a resource was last below its limit, if it stays near that limit: ten minutes.
	tightTicks = 600 * statusTicks
	unlimited  = math.MaxInt64 / 2
)

// space is what a member knows about the use of the disks and of memory.
type space struct {
	disk    *nodepb.Disk // this member's last measurement, or nil
	growth  growth
	budgets budgets
	rations [resources]rations
	granted grants
	reclaiming
}

// growth estimates the bytes that applied entries have added to a disk.
type growth struct {
	total int64
	marks []growthMark // oldest first
}

// A growthMark records growth.total just before the entry at index.
type growthMark struct {
	index uint64
	total int64
}

const (
	markBytes = 16 << 10
	maxMarks  = 16 << 10
)

func (g *growth) add(index uint64, bytes int64) {
	if len(g.marks) == maxMarks {
		g.marks = slices.Delete(g.marks, 0, maxMarks/4)
	}
	if n := len(g.marks); n == 0 || g.total+bytes-g.marks[n-1].total >= markBytes {
		g.marks = append(g.marks, growthMark{index, g.total})
	}
	g.total += bytes
}

// after returns the bytes that the entries after index have added. The result may be too low by up to markBytes.
func (g *growth) after(index uint64) int64 {
	i, _ := slices.BinarySearchFunc(g.marks, index+1, func(m growthMark, index uint64) int { return cmp.Compare(m.index, index) })
	if i == len(g.marks) {
		return 0
	}
	return g.total - g.marks[i].total
}

// noteGrowth accounts for the entry that was just applied.
func (c *Core) noteGrowth(res *queue.Result, size int) {
	for _, l := range res.Lines {
		size += storedPerLineByte * len(l.JSON)
	}
	c.space.growth.add(c.applied.Index, int64(size))
	for _, o := range res.Outcomes {
		c.space.granted.remove(requestID{o.Session, o.Seq})
	}
}

// SetDisk records a measurement of this member's disk: free bytes were available when the entry at applied had been applied, and the
// disk counts as low when fewer than low bytes are free. Use SetDisk instead of SetLowDisk, which leaves no reserve for small jobs.
func (c *Core) SetDisk(free, low, applied uint64) {
	unwritten := c.batch.lineBytes
	if w := c.batch.writing; w != nil {
		for _, l := range w.Lines {
			unwritten += len(l.JSON)
		}
	}
	c.space.disk = &nodepb.Disk{Free: int64(min(free, unlimited)) - storedPerLineByte*int64(unwritten), Low: int64(min(low, unlimited)), Applied: applied}
	for _, f := range c.queue.Footprints() {
		c.space.disk.Used += weight(f)
	}
	c.space.disk.Used -= c.space.growth.after(applied)
	c.judgeDisk()
}

func (c *Core) judgeDisk() {
	if c.space.disk != nil {
		c.SetLowDisk(c.ownRoom().any < 0)
	}
}

// A room says how many more bytes may be stored before each of five thresholds is crossed. A negative value means that the threshold
// has been crossed. The limit is the amount of free space below which space is low. The reserve is the first third below the limit,
// and is rationed among the printers (see space_ration.go). Past the last threshold, the space is kept for printing and canceling.
type room struct {
	easy     int64 // until the limit is near
	any      int64 // until the limit, where the reserve begins
	admitted int64 // until half of the reserve is left
	shared   int64 // until none is left
	grace    int64 // until half of the limit is left
}

var boundless = room{unlimited, unlimited, unlimited, unlimited, unlimited}

func (r room) within(o room) room {
	return room{min(r.easy, o.easy), min(r.any, o.any), min(r.admitted, o.admitted), min(r.shared, o.shared), min(r.grace, o.grace)}
}

func (r room) less(bytes int64) room {
	return room{r.easy - bytes, r.any - bytes, r.admitted - bytes, r.shared - bytes, r.grace - bytes}
}

// roomOn returns the room on the disk that d describes. The last three thresholds are computed from the disk's limit or from atMost,
// whichever is smaller.
func (c *Core) roomOn(d *nodepb.Disk, atMost int64) room {
	free := d.Free - c.grownSince(d) - c.space.granted.bytes[diskSpace] - cancelBytes*int64(c.queue.Live())
	return roomAbove(free, d.Low, atMost)
}

func roomAbove(free, limit, atMost int64) room {
	low := min(limit, atMost)
	return room{free - limit - min(limit, ampleBytes)/4, free - limit, free - low/6*5, free - low/3*2, free - low/2}
}

// grownSince estimates the bytes that a disk must store in addition to what its report d includes. space.growth does not cover entries
// from before a restart or inside a snapshot. So if d is older than this member's own measurement, grownSince also compares the space
// that jobs used in the two reports, and returns the larger estimate.
func (c *Core) grownSince(d *nodepb.Disk) int64 {
	grown := c.space.growth.after(d.Applied)
	if own := c.space.disk; d.Applied < own.GetApplied() {
		return max(grown, own.Used-d.Used+c.space.growth.after(own.Applied))
	}
	return grown
}

func (c *Core) diskOf(id uint64) *nodepb.Disk {
	if id == c.id {
		return c.space.disk
	}
	return c.healthOf(id).GetDisk()
}

// roomToAccept returns a member's room for documents from its own clients, and for all documents while it leads.
func (c *Core) roomToAccept(id uint64) room {
	switch d := c.diskOf(id); {
	case d != nil:
		return c.roomOn(d, unlimited)
	case id == c.id && c.alarms.lowDisk, c.shortageOf(id) == nodepb.Health_DISK:
		return room{-1, -1, -1, -1, -1}
	}
	return boundless
}

func (c *Core) ownRoom() room { return c.roomToAccept(c.id) }

// roomToStore returns a member's room for documents that other members accept. Until that member has measured its disk, this is its
// room for its own clients.
func (c *Core) roomToStore(id uint64) room {
	if d := c.diskOf(id); d != nil {
		return c.roomOn(d, ampleBytes)
	}
	r := c.roomToAccept(id)
	r.shared, r.grace = unlimited, unlimited
	return r
}

// majorityRoom returns the room that a majority of the voters has. Voters that are not storing entries now count only if there is no
// majority without them. They then count with their last report, because they will have to store whatever is accepted meanwhile.
func (c *Core) majorityRoom() room {
	var buffers [5][7]int64 // avoids allocations, because this runs for each job
	easy := buffers[0][:0]
	all := buffers[1][:0]
	admitted := buffers[2][:0]
	shared := buffers[3][:0]
	grace := buffers[4][:0]
	voters := c.conf.GetVoters()
	add := func(r room) {
		easy, all = append(easy, r.easy), append(all, r.any)
		admitted = append(admitted, r.admitted)
		shared = append(shared, r.shared)
		grace = append(grace, r.grace)
	}
	for _, id := range voters {
		if id == c.id || c.storesEntries(id) {
			add(c.roomToStore(id))
		}
	}
	if len(all) <= len(voters)/2 {
		for _, id := range voters {
			if id != c.id && !c.storesEntries(id) && c.peer(id).lastDisk != nil {
				add(c.roomOn(c.peer(id).lastDisk, ampleBytes))
			}
		}
	}
	n := len(voters)
	return room{ofMajority(easy, n), ofMajority(all, n), ofMajority(admitted, n), ofMajority(shared, n), ofMajority(grace, n)}
}

// ofMajority returns the largest value that a majority of the voters reaches, given one value per voter in the slice bytes. If the
// slice has too few values for a majority, ofMajority returns the smallest value. It sorts the slice.
func ofMajority(bytes []int64, voters int) int64 {
	if len(bytes) == 0 {
		return unlimited
	}
	slices.Sort(bytes)
	return bytes[max(0, len(bytes)-voters/2-1)]
}

// storesEntries reports whether another member is receiving entries, and has recently reported its disk space.
func (c *Core) storesEntries(id uint64) bool {
	return c.diskOf(id) != nil && c.receives(id) && !c.apart(id) && c.shortageOf(id) != nodepb.Health_STARVED
}

// clusterRoom returns the room that decides whether the leader accepts documents: the smaller of its own and a majority's.
func (c *Core) clusterRoom() room {
	return c.majorityRoom().within(c.roomToAccept(cmp.Or(c.leader, c.id)))
}

func (c *Core) watchSpace() error {
	c.forgetGrants()
	c.compareBudgets()
	c.watchRoom(memory, c.memoryRoom())
	if c.space.disk == nil {
		return nil
	}
	c.judgeDisk()
	c.watchRoom(diskSpace, c.clusterRoom().within(c.ownRoom()))
	return c.reclaimSpace()
}

// watchRoom starts and ends the rationing of a resource. Rationing starts when the free amount falls below the limit. Refusing a
// sender may bring the free amount back to just above the limit, so rationing ends only when the free amount is well above the limit,
// or has stayed above it for tightTicks.
func (c *Core) watchRoom(res resource, r room) {
	switch s := &c.space.rations[res]; {
	case r.any < 0:
		c.tighten(res)
	case r.easy >= 0 || c.ticks >= s.tightUntil:
		s.tightUntil = 0
		s.before = nil
		s.largest = nil
		s.graced = nil
	}
	if c.tight(res) && c.ticks%(statusTicks/4) == 0 {
		c.rankConsumers(res)
	}
}

func (c *Core) tight(res resource) bool { return c.space.rations[res].tightUntil != 0 }

func (c *Core) tighten(res resource) {
	s := &c.space.rations[res]
	if !c.tight(res) {
		s.before, s.graced = c.footprints(res), map[string]int64{}
		c.rankConsumers(res)
	}
	s.tightUntil = c.ticks + tightTicks
}
