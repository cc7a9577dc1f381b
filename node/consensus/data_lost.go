package consensus

import (
	"fmt"
	"slices"

	"printq/node/nodepb"
)

// If a member's files are deleted, renamed or replaced while it runs, its next start would not find the entries that it acknowledges
// now. Such a member therefore quarantines itself (R35). It still writes applied entries to its open store, so that a backup taken
// from it has every acknowledged job.

// DataLost checks this member's files, quarantines the member if one is missing, and reports whether the member is quarantined for
// that reason. A shell must not save such a quarantine for the next run, because the files may be back by then.
func (c *Core) DataLost() bool {
	if c.quarantine == "" {
		if path := c.shell.MissingFile(); path != "" {
			c.dataLost = true
			c.enterQuarantine(fmt.Sprintf("this member accepts and prints nothing, because %s was deleted, moved or replaced", path))
			c.sendStatus()
		}
	}
	return c.dataLost
}

// allDataLost reports whether every member has lost files.
func (c *Core) allDataLost() bool {
	return c.dataLost && !slices.ContainsFunc(c.Others(), func(id uint64) bool {
		return c.peer(id).theirs.GetStanding() != nodepb.History_DATA_LOST
	})
}

// dataLostRemedy says what to do about a member that has lost files.
func (c *Core) dataLostRemedy(id uint64) string {
	if c.allDataLost() {
		return "do not stop it, because it may hold the only copy of the data. Save a backup first. " +
			"Then, if the files were moved, move them back and restart it. Otherwise stop it and run `printq restore`"
	}
	return fmt.Sprintf("if the files were moved, move them back and restart it. Otherwise run `printq member replace %d` at another member, "+
		"or `printq recover` there if most members are lost", id)
}
