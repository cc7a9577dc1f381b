package queue

import (
	"strings"

	"printq/queue/queuepb"
)

// recoverUnfenced goes on with the job of a device without a fence. replaced says that the device took the place of the
// one that had the job; before is the class of that one.
func (t *transition) recoverUnfenced(d *device, m *queuepb.Resume, replaced bool, before Class) (outcome string) {
	j := d.job
	if before != d.class() && d.Remote != "" {
		t.inDoubt(d, d.lastAtDevice(), "device-lost-jobs")
		return reasonInDoubt
	}
	if before := tokenOf(m.Before); before != (Token{}) && before == tokenOf(d.Announced) && max(m.Units, m.Sent) <= d.Intended {
		if m.Units > j.Printed {
			j.Printed, d.Pages = m.Units, 0
		}
		d.Sent = max(m.Sent, j.Printed) // the device may have lost units that it had taken
		if m.Clear {
			d.Intended = j.Printed
		}
	}
	e := d.evidence(m, replaced, t.version >= PaperVersion && d.Batch.GetLabels() == 1 && d.Intended > d.Base+1)
	if t.version >= WaitVersion && d.counterMayMislead() && e.doubt == 0 && e.out < d.Sent {
		// The device has taken units that its counter does not show. It may have dropped them, or its counter may lag, or
		// count sheets.
		e = evidence{out: e.out, doubt: d.Intended, why: "counter-short"}
		if t.version >= PaperVersion && e.out > j.Printed && !d.has(CountsShort) {
			e.out-- // what it dropped may begin inside the last page that it counted
		}
	}
	e = t.doubtRestart(d, m, e)
	if (d.has(CountsShort) || t.version >= PaperVersion && d.mayHaveCountedSheets(m)) && max(e.out, e.doubt) < d.Intended {
		e = evidence{out: e.out, doubt: d.Intended, why: "counter-lags"}
	}
	t.noteUnwatched(j, e.out > j.Printed && (m.Unwatched || d.SpoiledUnit > j.Printed))
	j.Printed, d.Pages = max(j.Printed, e.out), e.pages
	if e.doubt == 0 && j.insideUnit() { // the unit must not be sent again
		e.doubt, e.why = d.lastInFlight(), "counter-behind"
	}
	if e.doubt != 0 {
		seen := m.Drain
		if replaced {
			seen = nil
		}
		if t.doubtUnits(d, seen, e) {
			return reasonInDoubt
		}
		j.Printed = e.doubt
	}
	switch {
	case m.Dropped && t.doubtDropped(d):
		return reasonInDoubt
	case j.Printed >= j.total():
		t.complete(d)
		return "completed"
	case j.Stopping != notStopping && d.Remote == "":
		t.endStopped(d)
		return "stopped"
	}
	if d.Remote == "" { // else the device still has the job
		d.Intended, d.Sent = j.Printed, j.Printed
	}
	if m.Rested {
		d.Rested = j.Printed
	}
	t.updateJobState(d)
	return "continue"
}

// counterMayMislead reports whether the device has a counter that is not trusted to the page for its job. It is trusted
// where the device can skip into a document.
func (d *device) counterMayMislead() bool {
	return d.class() == Counted && (!d.Skips || d.job.Units > 1)
}

// mayHaveCountedSheets reports whether an answer about a two-sided job also fits a counter of sheets.
func (d *device) mayHaveCountedSheets(m *queuepb.Resume) bool {
	twoSided := strings.HasPrefix(OptionValue(d.job.Options, "sides"), "two-sided")
	sheets := (d.Intended - d.Base) * ((d.job.pagesPerUnit() + 1) / 2)
	return twoSided && d.Batch == nil && d.counterMayMislead() && Traits(d.Traits).MayBeSheets(m.Counter-d.Counter, int(sheets))
}

// evidence is what a device's answer says about the units that were announced.
type evidence struct {
	out   uint32 // units, over all copies
	pages uint32 // of the unit after them
	// The last unit in doubt, of those after out; 0: none.
	doubt  uint32
	why    string // a code of sentences
	values []any  // of its sentence
}

// evidence compares a device's page counter with its earlier value. If the device cannot count, or the counter makes no
// sense, all announced units are in doubt. If the connection broke while a unit was being sent, the last counted page
// may be torn.
func (d *device) evidence(m *queuepb.Resume, replaced, singleLabels bool) evidence {
	j := d.job
	if d.Intended <= j.Printed {
		return evidence{out: j.Printed, pages: d.Pages}
	}
	unknown := func(why string) evidence { return evidence{out: j.Printed, doubt: d.Intended, why: why} }
	switch {
	case replaced:
		return unknown("device-replaced")
	case singleLabels && (!m.Counts || !d.Counts):
		return unknown("labels-gap")
	case d.class() != Counted || !m.Counts:
		return unknown("device-cannot-tell")
	case !d.Counts:
		return unknown("counter-unknown")
	case m.Counter < d.Counter:
		return unknown("counter-back")
	case singleLabels:
		return d.singleLabelEvidence(m.Counter - d.Counter)
	case d.Batch != nil:
		return d.labelEvidence(m.Counter - d.Counter)
	}
	per := uint64(j.pagesPerUnit())
	if per == 0 {
		if m.Counter == d.Counter && d.Base == j.Printed {
			return evidence{out: j.Printed, pages: d.BasePages}
		}
		return unknown("pages-unknown")
	}
	pages := uint64(d.Base)*per + uint64(d.BasePages) + m.Counter - d.Counter
	if most := uint64(d.Intended) * per; pages == most+1 && most%2 == 1 && strings.HasPrefix(OptionValue(j.Options, "sides"), "two-sided") {
		pages-- // the empty back of the last sheet
	}
	out, rest := pages/per, pages%per
	switch {
	case pages > uint64(d.Intended)*per:
		return unknown("counter-beyond")
	case out < uint64(j.Printed):
		return unknown("counter-behind")
	case pages > uint64(d.Sent)*per:
		last := (pages + per - 1) / per
		return evidence{out: uint32(last - 1), doubt: uint32(last), why: "page-torn"}
	case rest > 0 && (!d.Skips || j.Planned):
		return evidence{out: uint32(out), doubt: uint32(out) + 1, why: "device-cannot-skip"}
	}
	return evidence{out: uint32(out), pages: uint32(rest)}
}

// labelEvidence compares the labels that a device has counted with the batch that was announced. No label is torn by a broken
// connection: a format prints only when its last command has arrived.
func (d *device) labelEvidence(counted uint64) evidence {
	printed, due := d.job.Printed, uint64(d.Batch.Labels)
	doubt := func(why string, values ...any) evidence {
		return evidence{out: printed, doubt: d.Intended, why: why, values: values}
	}
	switch {
	case d.Base != printed || d.Intended != printed+1:
		return doubt("counter-unknown")
	case counted == 0:
		return evidence{out: printed}
	case due == 0:
		return doubt("labels-unknown", counted)
	case d.has(NoReprint):
		return doubt("labels-spoiled", counted)
	case counted < due:
		return doubt("labels-short", counted, due)
	case counted > due:
		return doubt("labels-beyond", counted, due)
	}
	return evidence{out: d.Intended}
}

// singleLabelEvidence is labelEvidence for several units of one label each. The driver has already checked that
// the counted labels have no gap (Batch.Due).
func (d *device) singleLabelEvidence(counted uint64) evidence {
	e := evidence{out: d.job.Printed, doubt: d.Intended}
	switch due := uint64(d.Intended - d.Base); {
	case counted > due:
		e.why, e.values = "labels-beyond", []any{counted, due}
	case d.Base+uint32(counted) < e.out:
		e.why = "counter-behind"
	case d.has(NoReprint) && counted > 0:
		e.why, e.values = "labels-spoiled", []any{counted}
	default:
		return evidence{out: d.Base + uint32(counted)}
	}
	return e
}

// pagesPerUnit returns the number of pages that a device counts for each unit; 0 if unknown. The blank back of a planned
// job's last sheet counts, since the device is given one.
func (j *job) pagesPerUnit() uint32 {
	switch {
	case j.Planned:
		return uint32(SheetsOf(&j.Job).Sides)
	case j.Units == j.Pages:
		return 1
	case j.Units == 1:
		return j.Pages
	}
	return 0
}
