package consensus

import (
	"fmt"
	"slices"
	"strings"

	"printq/node/nodepb"
)

// This file has the alarms and readiness errors for a shortage of disk space or memory (R33).

// String describes the printer's use of disk space, and says how most of that space can be freed.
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

// describeUse is like consumer.String, but describes the use of either disk space or memory.
func (c *Core) describeUse(res resource, x consumer) string {
	switch {
	case res == diskSpace:
		return x.String()
	case c.endedJobsCount() && x.KeptBytes > x.Bytes:
		return fmt.Sprintf("printer %s has ended jobs and idempotency keys in %s of memory (wait until they expire, or add memory)", x.printer, mebibytes(x.KeptBytes))
	case x.Jobs == 0: // its jobs are accepted, but not applied yet
		return consumer{printer: x.printer}.String()
	}
	return fmt.Sprintf("printer %s has %d waiting jobs in %s of memory (printq job cancel --all --printer %[1]s)", x.printer, x.Jobs, mebibytes(x.Bytes))
}

func mebibytes(n int64) string { return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20)) }

// culprits describes the largest consumers of a resource. It omits small consumers, so that nobody is told to cancel a few labels when
// something else has filled the disk.
func (c *Core) culprits(res resource) string {
	const most = 3
	var names []string
	list := c.space.rations[res].largest
	for _, x := range list[:min(most, len(list))] {
		if c.weight(res, x.Footprint) >= max(c.weight(res, list[0].Footprint)/partOfLargest, min(c.lowMark(res)/64, 1<<20)) {
			names = append(names, c.describeUse(res, x))
		}
	}
	return strings.Join(names, ", ")
}

func (c *Core) remedy(res resource) string {
	switch names := c.culprits(res); {
	case names != "":
		return names
	case res == memory:
		return "restart that member with more memory"
	}
	return "free some space"
}

func (c *Core) memoryAlarms() (texts []string) {
	if c.tight(memory) {
		refused := "jobs are refused for the printers that use the most"
		if c.memoryRoom().shared < labelMemory {
			refused = "all new jobs are refused"
		}
		texts = append(texts, c.lowOn(memory, refused+"; "+c.remedy(memory)).Error())
	}
	if c.ticks < c.space.rations[memory].rawWaitsUntil {
		texts = append(texts, "raw jobs wait at this member because memory is low: cancel other jobs, and do not restart it before")
	}
	return texts
}

func (c *Core) spaceAlarms() (texts []string) {
	switch {
	case c.ownRoom().shared < 0:
		texts = append(texts, "disk space is low: this member refuses new documents until some is freed")
	case c.alarms.lowDisk:
		texts = append(texts, "disk space is low: this member accepts only small jobs, and none for the printers that use the most")
	case !c.tight(diskSpace):
	case c.majorityRoom().shared < 0:
		texts = append(texts, "disk space is low on members that a majority needs: new documents are refused until some is freed")
	case c.majorityRoom().any < 0:
		texts = append(texts, "disk space is low on members that a majority needs: only small jobs are accepted, and none for the printers that use the most")
	}
	if c.space.disk != nil && c.ownRoom().shared < 0 && c.clusterRoom().any >= 0 {
		texts = append(texts, "disk space is low, but the others have room: this member stores what they accept, and exits when its disk is full")
	}
	if c.ticks < c.space.rations[diskSpace].rawWaitsUntil {
		texts = append(texts, "raw jobs wait in this member's memory for disk space: free some, and do not restart it before")
	}
	if names := c.culprits(diskSpace); names != "" {
		texts = append(texts, "disk space is low, and "+names)
	}
	return append(texts, c.memoryAlarms()...)
}

// RationedError is the error from Hindrance while small jobs are still accepted, except for the printers in refused.
type RationedError struct {
	res     resource
	where   string
	refused []string
}

func (e *RationedError) Error() string {
	if e.res == memory {
		return fmt.Sprintf("%v %s: jobs are refused for the printers that use the most", ErrLowMemory, e.where)
	}
	return fmt.Sprintf("%v %s: only small jobs are accepted, and none for the printers that use the most", ErrDiskFull, e.where)
}

func (e *RationedError) Unwrap() []error { return []error{ErrLeaderRefuses, e.res.err()} }

// Spares reports whether small jobs for a printer are accepted.
func (e *RationedError) Spares(printer string) bool {
	return !slices.ContainsFunc(e.refused, func(name string) bool { return strings.EqualFold(name, printer) })
}

// spaceHindrance returns the error for Hindrance if the cluster is short of disk space. It returns nil if this member or the leader
// refuses all documents, because Hindrance reports that case separately.
func (c *Core) spaceHindrance() error {
	if !c.tight(diskSpace) || c.leader == 0 || c.alarms.overfull || c.shortageOf(c.leader) == nodepb.Health_OPEN_FILES {
		return nil
	}
	r := c.clusterRoom()
	switch {
	case r.any >= 0 && c.shortageOf(c.leader) != nodepb.Health_DISK, c.roomToAccept(c.leader).shared < jobBytes:
		return nil
	case r.shared < jobBytes:
		return fmt.Errorf("%w: %w %s", ErrLeaderRefuses, ErrDiskFull, c.whereShort(diskSpace))
	case c.ownRoom().shared < jobBytes:
		return nil
	}
	return c.rationing(diskSpace, c.overShares(diskSpace, r.within(c.ownRoom())))
}

// memoryHindrance returns the error for Hindrance if the cluster is short of memory, and nil otherwise.
func (c *Core) memoryHindrance() error {
	if c.memoryRoom().any >= 0 {
		return nil
	}
	return c.rationing(memory, nil)
}

// rationing returns the error for Hindrance while a resource is rationed. The error refuses the given printers, and those that have
// used up their share of memory. If no memory is left for a label, it refuses all printers.
func (c *Core) rationing(res resource, refused []string) error {
	switch r := c.memoryRoom(); {
	case r.shared < labelMemory:
		return fmt.Errorf("%w: %w %s", ErrLeaderRefuses, ErrLowMemory, c.whereShort(memory))
	case r.any < 0:
		refused = append(refused, c.overShares(memory, r)...)
	}
	return &RationedError{res, c.whereShort(res), refused}
}

// overShares returns the printers that get no more of the reserve.
func (c *Core) overShares(res resource, r room) (printers []string) {
	for _, x := range c.space.rations[res].largest {
		if c.overShare(res, x, r.share()) {
			printers = append(printers, x.printer)
		}
	}
	return printers
}
