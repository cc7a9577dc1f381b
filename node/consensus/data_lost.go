package consensus

import (
	"fmt"
	"slices"

	"printq/node/nodepb"
)

// A member whose files were deleted, renamed or replaced would forget at its next start what it acknowledges now (R35). So it
// quarantines itself. It still writes what it has applied to its open store, so that a backup has every acknowledged job.

// A fileChecker is a Shell that can name a file that is no longer in its place; "": none.
type fileChecker interface{ MissingFile() string }

// DataLost checks this member's files, and reports whether it is quarantined because one is missing. A shell does not keep
// such a quarantine for the next run: the files may be back by then.
func (c *Core) DataLost() bool {
	if s, ok := c.shell.(fileChecker); ok && c.quarantine == "" {
		if path := s.MissingFile(); path != "" {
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
