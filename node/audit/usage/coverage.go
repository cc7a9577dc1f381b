package usage

import (
	"encoding/json"
	"slices"
	"time"

	"printq/queue"
)

// The reasons for a [Gap].
const (
	// Trimmed means that the lines are no longer kept.
	Trimmed = "trimmed"
	// Upgrade means that the cluster's version did not count paper yet.
	Upgrade = "upgrade"
	// Restore means that the cluster was restored from older data.
	Restore = "restore"
)

// A Gap is a time for which records may be missing.
type Gap struct {
	Reason string
	// Since is inclusive and Until exclusive; zero: no limit.
	Since, Until time.Time
}

// A Coverage lists the gaps of a log, in the order of their ends.
type Coverage []Gap

// Kept describes what is left of a log.
type Kept struct {
	// Version is the cluster version.
	Version uint32
	// Marks are what Pack has returned, oldest first.
	Marks []queue.Line
	// Lost is the time of the newest record that is no longer kept; zero: none.
	Lost time.Time
	// First is the seq of the oldest record that is kept; 0: none.
	First uint64
}

// NewCoverage returns the gaps of a log.
func NewCoverage(k Kept) Coverage {
	if !queue.CountsPaper(k.Version) {
		return Coverage{{Reason: Upgrade}}
	}
	var c Coverage
	var upgraded time.Time
	for _, l := range k.Marks {
		var m struct {
			Time    time.Time `json:"time"`
			AsOf    time.Time `json:"as_of"`
			Type    string    `json:"type"`
			Version uint32    `json:"version"`
		}
		_ = json.Unmarshal(l.JSON, &m) // a member wrote it
		switch {
		case m.Type == "restored":
			c = append(c, Gap{Restore, m.AsOf, m.Time})
		// The line does not name the version before. If a record precedes it, the cluster counted already.
		case queue.CountsPaper(m.Version) && upgraded.IsZero() && (k.First == 0 || k.First > l.Seq):
			upgraded, c = m.Time, Coverage{{Reason: Upgrade, Until: m.Time}}
		}
	}
	if k.Lost.After(upgraded) {
		end := k.Lost.Add(time.Microsecond) // the resolution of the log's times
		c = slices.DeleteFunc(c, func(g Gap) bool { return !g.Until.After(end) })
		c = slices.Insert(c, 0, Gap{Reason: Trimmed, Until: end})
	}
	return c
}

// Start returns the time before which no record is known, or zero if the log goes back to the cluster's first job. ok is
// false if the cluster does not count yet.
func (c Coverage) Start() (start time.Time, ok bool) {
	if len(c) == 0 || c[0].Reason == Restore {
		return time.Time{}, true
	}
	return c[0].Until, !c[0].Until.IsZero()
}

// Within returns the gaps that overlap a period.
func (c Coverage) Within(since, until time.Time) Coverage {
	return slices.DeleteFunc(slices.Clone(c), func(g Gap) bool {
		return !g.Since.Before(until) || !g.Until.IsZero() && !g.Until.After(since)
	})
}

// Walk is [Source.Usage] for lines that are all in memory. Those below the seq oldest count as no longer kept.
func Walk(lines []queue.Line, version uint32, oldest uint64, g Range, visit func(*Record) bool) (Coverage, error) {
	group, marks := Pack(lines)
	records, err := Group(group).AppendRecords(nil)
	k := Kept{Version: version, Marks: marks}
	for len(records) > 0 && records[0].Seq < oldest {
		k.Lost, records = records[0].Time, records[1:]
	}
	if len(records) > 0 {
		k.First = records[0].Seq
	}
	g.Visit(records, visit)
	return NewCoverage(k), err
}
