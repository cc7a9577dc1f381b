// Package evidence decides what a printer's counter proves after an interruption, such as a failover or a broken connection.
//
// The state machine and the print agents collect [Facts] and call [Judge], which looks them up in the table in table.go.
// The state machine replays old logs, so a verdict must never change for a cluster version that has been released.
package evidence

// Facts is what is known about the units that were in flight. Units are counted from the start of the job, over all copies.
type Facts struct {
	Version uint32 // of the cluster; a print agent uses the newest

	// How far the job had come, in units.
	Base      uint32 // were out at the first reading
	Recorded  uint32 // are recorded as printed
	Arrived   uint32 // have reached the printer whole
	Announced uint32 // may have been sent

	// What the units are.
	Labels                   bool   // the counter counts labels, not pages
	Receipts                 bool   // the counter counts the cuts or confirmations of a receipt printer (rule R39)
	PerUnit                  uint32 // by how much each unit raises the counter; 0: unknown
	BasePages, RecordedPages uint32 // pages of the unit after Base and after Recorded that were out
	TwoSided                 bool
	CanSkip                  bool // printing can continue in the middle of a unit

	// The counter.
	HasCounter  bool
	Before, Now Reading
	Vouched     bool // start=on applies to the job, so the owner vouches for each counted page

	CountsSides, CountsShort, NoReprint bool // as in queue.Traits

	// What has happened since the first reading.
	Replaced  bool // another device answers
	Restarted bool // a restart of the printer is not ruled out
	CalledOff bool // a job in the printer is being canceled, held or moved, so printq may have told the printer to drop its labels

	// Ahead marks a job that other jobs have followed (rule R36). Total is the count once all of them are out.
	Ahead bool
	Total uint64

	// Agent marks the facts of a print agent (rule R37). Only agents set the remaining fields: a member lowers Arrived,
	// or forgets the first reading, as soon as such a thing happens.
	Agent     bool
	Follows   bool // the printer still had other jobs
	Disturbed bool // the printer has lost a unit, or has stopped in a way that spoils one
	Broken    bool // the connection to the printer broke
}

// A Reading is a value of the counter.
type Reading struct {
	Known bool
	Count uint64
}

// A Verdict says what came out. Units that are neither out nor in doubt have not printed, and can be sent again.
type Verdict struct {
	Out    uint32 // units
	Pages  uint32 // of the unit after them
	Doubt  uint32 // the last unit in doubt, of those after Out; 0: none
	Why    string // the reason for the doubt: a code of queue's sentences. Print agents do not report it
	Values []any  // of that sentence
}

// Behind is the reason for a doubt if the printer shows less than was recorded.
const Behind = "counter-behind"

// Judge returns what the facts prove.
func Judge(f Facts) Verdict {
	c := countOf(f)
	return table.Decide(c).verdict(c)
}

// FitsSheets reports whether a counter that has risen while so many two-sided sheets were sent may have counted sheets.
func FitsSheets(rise, sheets uint64) bool { return rise > 0 && rise <= sheets }

// A count is the facts, and what the counter shows if it is taken at face value.
type count struct {
	Facts
	singles   bool   // several units of one label each
	rise, due uint64 // of the counter; due is set for labels and receipts
	pages     uint64 // since the start of the job
	units     uint32 // that are complete
	rest      uint32 // pages of the next unit
	torn      bool   // the last counted page is of a unit that had not arrived whole
}

func countOf(f Facts) *count {
	c := &count{Facts: f, rise: f.Now.Count - f.Before.Count, units: f.Recorded}
	switch per := uint64(f.PerUnit); {
	case f.Announced <= f.Recorded:
		c.rest = f.RecordedPages
	case f.Receipts:
		c.due = per
	case f.Labels && per == 1 && f.Announced > f.Base+1 && f.Version >= 13:
		c.singles = true
		c.due = uint64(f.Announced - f.Base)
		c.units = f.Base + uint32(c.rise)
	case f.Labels:
		c.due = per
		if c.rise > 0 {
			c.units = f.Announced
		}
	case per == 0:
		c.rest = f.BasePages
	default:
		c.pages = c.pagesIn(f.Base) + uint64(f.BasePages) + c.rise
		if most := c.pagesIn(f.Announced); f.TwoSided && most%2 == 1 && c.pages == most+1 {
			c.pages-- // the blank back of the last sheet
		}
		c.units = uint32(c.pages / per)
		c.rest = uint32(c.pages % per)
		c.torn = c.pages > c.pagesIn(f.Arrived)
	}
	return c
}

func (c *count) pagesIn(units uint32) uint64 { return uint64(units) * uint64(c.PerUnit) }

// stuck reports whether the count ends inside a unit that cannot be continued there.
func (c *count) stuck() bool { return c.pages > 0 && c.rest > 0 && !c.CanSkip }

// reached returns the last unit that the count accounts for, even if that unit is damaged.
func (c *count) reached() uint32 {
	if c.torn && c.rest > 0 || c.stuck() {
		return c.units + 1
	}
	return c.units
}

// intact returns how many units the count shows complete and undamaged.
func (c *count) intact() uint32 {
	if c.torn {
		return c.reached() - 1
	}
	return c.units
}
