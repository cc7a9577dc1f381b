package queue

import (
	"strings"
	"time"

	"printq/queue/doubt/evidence"
	"printq/queue/queuepb"
)

// recoverUnfenced decides how the job of a device without fencing continues. replaced means that another physical device had the job
// before this claim. The argument before is the class that the device had until this claim.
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
		d.Sent = max(m.Sent, j.Printed) // the device may have lost units that it had received
		if m.Clear {
			d.Intended = j.Printed
		}
	}
	e := evidence.Judge(t.facts(d, m, replaced))
	t.noteCounted(d, j, e.Out > j.Printed && (m.Unwatched || d.Spoiled || d.SpoiledUnit > j.Printed))
	j.Printed, d.Pages = max(j.Printed, e.Out), e.Pages
	if e.Doubt == 0 && j.insideUnit() { // some labels of the unit have printed, so it must not be sent again
		e.Doubt, e.Why = d.lastInFlight(), evidence.Behind
	}
	if e.Doubt != 0 {
		seen := m.Drain
		if replaced {
			seen = nil
		}
		if e.Why == "counter-unknown" && j.Edition >= TextEdition && j.Reserved == 0 && len(d.kept) > 0 { // the doubt of a job ahead has voided it
			e.Why = "jobs-together"
		}
		if e.Why == "device-cannot-tell" { // the driver withholds the count after a possible cancel
			e.Why = causeOfDoubt(m, e.Why)
		}
		if watched := d.Counts && !m.Unwatched && !d.Spoiled && d.SpoiledUnit <= j.Printed; watched && d.Base == j.Printed && t.endDrained(d, seen) {
			return "stopped"
		}
		if t.doubtUnits(d, seen, e) {
			return reasonInDoubt
		}
		j.Printed = e.Doubt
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
	if d.Remote == "" { // with a remote id, the device still has the job in its own queue
		d.Intended, d.Sent = j.Printed, j.Printed
	}
	if m.Rested {
		d.Rested = j.Printed
	}
	t.updateJobState(d)
	return "continue"
}

// counterMayMislead reports whether the device has a page counter that cannot be trusted to give the exact page of the current job.
// The counter is trusted only if the job is a single unit and the device can skip to a page within it.
func (d *device) counterMayMislead() bool {
	return d.class() == Counted && (!d.Skips || d.job.Units > 1)
}

// counterFacts collects the facts about the device's page counter since j began, from the device's record and its answer m.
func (t *transition) counterFacts(d *device, m *queuepb.Resume, j *job, replaced bool) evidence.Facts {
	stayedOn := OnSince(time.Duration(m.UptimeSeconds)*time.Second, time.Duration(t.time-j.Began))
	return evidence.Facts{
		Version: t.version, HasCounter: d.class() == Counted, Now: evidence.Reading{Known: m.Counts, Count: m.Counter},
		CountsSides: d.has(CountsSides), CountsShort: d.has(CountsShort), NoReprint: d.has(NoReprint),
		Replaced: replaced, Restarted: m.MayHaveRestarted && !stayedOn, CalledOff: d.stopsAJob() && !m.Drain.GetIntact(),
	}
}

// facts returns what is known about the units of the device's current job.
func (t *transition) facts(d *device, m *queuepb.Resume, replaced bool) evidence.Facts {
	j := d.job
	f := t.counterFacts(d, m, j, replaced)
	f.Before = evidence.Reading{Known: d.Counts, Count: d.Counter}
	f.Base = d.Base
	f.Recorded = j.Printed
	f.Arrived = d.Sent
	f.Announced = d.Intended
	f.PerUnit = j.pagesPerUnit()
	f.BasePages = d.BasePages
	f.RecordedPages = d.Pages
	f.TwoSided = strings.HasPrefix(OptionValue(j.Options, "sides"), "two-sided")
	f.CanSkip, f.Vouched = d.Skips && !j.Planned, f.HasCounter && !d.counterMayMislead()
	if d.Batch != nil {
		f.Labels, f.Receipts = !d.Batch.Receipts, d.Batch.Receipts
		f.PerUnit = d.Batch.Labels
	}
	return f
}

// pagesPerUnit returns the number of pages that a device counts for each unit, or 0 if that is unknown. If the last sheet of a planned
// job has a blank back, that side counts too, because the device is sent a blank page for it.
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
