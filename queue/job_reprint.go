package queue

import (
	"cmp"
	"slices"

	"printq/queue/queuepb"
)

// reprint creates a new job from an ended job. The two jobs share the stored document.
func (t *transition) reprint(m *queuepb.Reprint) (id uint64, repeated bool, err error) {
	old := t.find(m.Job)
	if old == nil {
		return 0, false, refuse("no-job", m.Job)
	}
	j := &job{Job: Job{
		Printer: cmp.Or(m.Printer, old.Printer), Key: m.Key, Name: old.Name, User: old.User, Format: old.Format, Sha256: old.Sha256,
		Bytes: old.Bytes, Pages: old.Pages, Units: old.Units, Copies: old.Copies, Options: old.Options, Planned: old.Planned, Layout: old.Layout,
		Document: old.Document, Of: old.Id, Owner: old.Owner, Quantities: old.Quantities, Layered: old.Layered, CutsGroups: old.CutsGroups,
		LongestCommand: old.LongestCommand, BackgroundUse: old.BackgroundUse, MadeForDpi: old.MadeForDpi, Numbered: old.Numbered,
		Unplanned: old.Unplanned, Edition: old.Edition, Selects: old.Selects, Warnings: old.Warnings, Accepted: old.Accepted, HoldForRelease: old.HoldForRelease, Moot: old.Moot,
		AsOperator: m.AsOperator, Priority: cmp.Or(m.Priority, old.Priority), LastPieces: old.LastPieces,
	}}
	if m.Priority > 100 {
		return 0, false, refuse("priority", m.Priority)
	}
	if err := t.choosePart(j, old, m); err != nil {
		return 0, false, err
	}
	if len(j.Key) > MaxKey {
		return 0, false, refuse("too-long", "key", MaxKey, len(j.Key))
	}
	if id, err := t.madeBefore(j); id != 0 || err != nil {
		return id, err == nil, err
	}
	p, err := t.acceptingPrinter(j.Printer, j.Owner)
	switch {
	case !old.state().Ended():
		return 0, false, refuse("not-ended", old.Id, old.state())
	case err != nil:
		return 0, false, err
	case old.DocumentGone:
		return 0, false, refuse("document-gone", old.Id, stamp(old.Ended))
	case old.Bytes == 0:
		return 0, false, refuse("never-had-document", old.Id)
	case m.From > old.Units:
		return 0, false, refuse("reprint-from", old.Id, old.Units, m.From)
	}
	if err := cmp.Or(p.checkOperatorReprint(j), p.checkArrivals(j), checkUnseenFor(m.UnseenFor)); err != nil {
		return 0, false, err
	}
	if t.version >= paperVersion {
		j.LeftOut = j.pieces().position(j.Start, j.StartPiece)
		j.Warnings = slices.DeleteFunc(slices.Clone(j.Warnings), warnsOfLoss)
		j.Warnings = slices.DeleteFunc(j.Warnings, warnsOfLateStop)
		j.Warnings = slices.DeleteFunc(j.Warnings, warnsOfBackground)
		j.forgetUnconfirmed()
	}
	if t.version >= defaultsVersion {
		j.dropWarningsOfWhole(old, m)
	}
	j.OfKey = t.originalKey(old)
	t.result.Retain = append(t.result.Retain, extentsOf(j.Document)...)
	j.Ttl = cmp.Or(j.Ttl, p.Settings.GetTtl())
	t.add(j, p)
	j.conform()
	t.awaitDelivery(j, m.UnseenFor, m.Streak)
	t.enqueue(j)
	t.writeSubmit("reprint", j, m.Cause.GetFor(), m.Cause.GetWhy())
	return j.Id, false, nil
}
