package queue

import (
	"cmp"

	"printq/queue/queuepb"
)

// takeIn applies the Intake to a new job. The Intake is what the receiving member has found out about the document and decided about
// the options. The caller must compute the job's fingerprint first, because takeIn changes fields that the fingerprint covers.
func (t *transition) takeIn(j *job, m *queuepb.Intake) error {
	if m == nil {
		return nil
	}
	if m.Edition > Edition(t.version) {
		return refuse("unknown-command", t.version)
	}
	j.Edition = m.Edition
	j.Selects = m.Selects
	j.Warnings = m.Warnings
	j.Format, j.Copies = cmp.Or(m.Format, j.Format), cmp.Or(m.Copies, j.Copies)
	j.Options = mergeOptions(j.Options, m.Options)
	j.Moot = m.Moot
	j.Quantities = m.Quantities
	j.Layered = m.Layered
	j.CutsGroups = m.CutsGroups
	j.LongestCommand = m.LongestCommand
	j.BackgroundUse = m.BackgroundUse
	j.MadeForDpi = m.MadeForDpi
	j.Numbered = m.Numbered
	return cmp.Or(j.checkDocument(), j.checkTicket(j.Edition), checkOptions(m.Moot, j.Edition), checkQuantities(m.Quantities))
}
