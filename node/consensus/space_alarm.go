package consensus

import (
	"fmt"
	"slices"
	"strings"

	"printq/node/nodepb"
)

// What people and load balancers are told while space is short (R33).

// String names the printer with the command that frees most of its space.
func (x consumer) String() string {
	if x.Removed {
		return fmt.Sprintf("the removed printer %s keeps %s for ended jobs (add it again with --keep none)", x.printer, mebibytes(weight(x.Footprint)))
	}
	if x.KeptBytes+jobBytes*x.KeptJobs > x.Bytes+jobBytes*x.Jobs {
		return fmt.Sprintf("printer %s keeps %s for ended jobs (printq printer edit %[1]s --keep none)", x.printer, mebibytes(x.KeptBytes+jobBytes*x.KeptJobs))
	}
	if weight(x.Footprint) == 0 {
		return fmt.Sprintf("printer %s is receiving many jobs at once (try again when they have printed)", x.printer)
	}
	if x.Jobs == 0 {
		return fmt.Sprintf("printer %s has %s of unfinished uploads (they are dropped after a minute without data)", x.printer, mebibytes(x.Bytes))
	}
	return fmt.Sprintf("printer %s has %s of waiting jobs (printq job cancel --all --printer %[1]s)", x.printer, mebibytes(x.Bytes+jobBytes*x.Jobs))
}

func mebibytes(n int64) string { return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20)) }

// culprits names the largest consumers. If something else has filled the disk, nobody is told to cancel a few labels.
func (c *Core) culprits() string {
	const most = 3
	var names []string
	list := c.space.largest
	for _, x := range list[:min(most, len(list))] {
		if weight(x.Footprint) >= max(weight(list[0].Footprint)/partOfLargest, min(c.space.disk.GetLow()/64, 1<<20)) {
			names = append(names, x.String())
		}
	}
	return strings.Join(names, ", ")
}

func (c *Core) remedy() string {
	if names := c.culprits(); names != "" {
		return names
	}
	return "free some space"
}

func (c *Core) whereShort() string {
	if c.roomToAccept(c.leader).any < 0 {
		return "on the leader"
	}
	return "on members that a majority needs"
}

func (c *Core) spaceAlarms() (texts []string) {
	switch {
	case c.ownRoom().shared < 0:
		texts = append(texts, "disk space is low: this member refuses new documents until some is freed")
	case c.alarms.lowDisk:
		texts = append(texts, "disk space is low: this member accepts only small jobs, and none for the printers that use the most")
	case c.space.tightUntil == 0:
	case c.majorityRoom().shared < 0:
		texts = append(texts, "disk space is low on members that a majority needs: new documents are refused until some is freed")
	case c.majorityRoom().any < 0:
		texts = append(texts, "disk space is low on members that a majority needs: only small jobs are accepted, and none for the printers that use the most")
	}
	if c.space.disk != nil && c.ownRoom().shared < 0 && c.clusterRoom().any >= 0 {
		texts = append(texts, "disk space is low, but the others have room: this member stores what they accept, and exits when its disk is full")
	}
	if c.ticks < c.space.rawWaitsUntil {
		texts = append(texts, "raw jobs wait in this member's memory for disk space: free some, and do not restart it before")
	}
	if names := c.culprits(); names != "" {
		texts = append(texts, "disk space is low, and "+names)
	}
	return texts
}

// rationed is the hindrance of a member that still accepts small jobs, except for some printers.
type rationed struct {
	where   string
	refused []string
}

func (e *rationed) Error() string {
	return fmt.Sprintf("%v %s: only small jobs are accepted, and none for the printers that use the most", ErrDiskFull, e.where)
}

func (*rationed) Unwrap() []error { return []error{ErrLeaderRefuses, ErrDiskFull} }

// Spares reports whether small jobs for a printer are accepted.
func (e *rationed) Spares(printer string) bool {
	return !slices.ContainsFunc(e.refused, func(name string) bool { return strings.EqualFold(name, printer) })
}

// spaceHindrance returns the hindrance of a cluster that is short of space, unless this member or the leader refuses all documents.
func (c *Core) spaceHindrance() error {
	if c.space.tightUntil == 0 || c.leader == 0 || c.alarms.overfull || c.shortageOf(c.leader) == nodepb.Health_OPEN_FILES {
		return nil
	}
	r := c.clusterRoom()
	switch {
	case r.any >= 0 && c.shortageOf(c.leader) != nodepb.Health_DISK, c.roomToAccept(c.leader).shared < jobBytes:
		return nil
	case r.shared < jobBytes:
		return fmt.Errorf("%w: %w %s", ErrLeaderRefuses, ErrDiskFull, c.whereShort())
	case c.ownRoom().shared < jobBytes:
		return nil
	}
	e := &rationed{where: c.whereShort()}
	r = r.within(c.ownRoom())
	for _, x := range c.space.largest {
		if c.overShare(x, r.share()) {
			e.refused = append(e.refused, x.printer)
		}
	}
	return e
}
