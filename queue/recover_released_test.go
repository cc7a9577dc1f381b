package queue

import (
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/internal/decision/decisiontest"
	"printq/queue/doubt/evidence"
	"printq/queue/queuepb"
)

// Old logs must replay unchanged, so the evidence table has to agree with release 0.13 at the cluster versions of that release.
func TestCounterIsJudgedAsReleased(t *testing.T) {
	testsize.NeedFull(t, "it compares a million cases")
	j, m := &job{}, &queuepb.Resume{}
	d, tr := &device{job: j}, &transition{State: New("c1")}
	d.Counter = 100
	var blind, noBefore, noNow, replaced, twoSided, sides, short, noReprint, midway bool
	type shape struct {
		units, pages uint32
		batch        *queuepb.LabelBatch
	}
	var doc shape
	labels := func(units, n uint32) shape { return shape{units, units, &queuepb.LabelBatch{Labels: n}} }
	duplex := []*queuepb.Option{{Name: "sides", Value: "two-sided-long-edge"}}
	for range decisiontest.Combinations(new(0),
		decisiontest.AtMost(2, &blind, &noBefore, &noNow, &replaced, &twoSided, &sides, &short, &noReprint, &midway, &j.Planned),
		decisiontest.Flags(&m.MayHaveRestarted, &d.Skips),
		decisiontest.OneOf(&m.Counter, 99, 100, 101, 102, 103, 104),
		decisiontest.OneOf(&doc, shape{4, 4, nil}, shape{1, 3, nil}, shape{1, 0, nil}, labels(4, 0), labels(4, 1), labels(1, 2)),
		decisiontest.OneOf(&d.Base, 0, 1),
		decisiontest.OneOf(&j.Printed, 0, 1),
		decisiontest.OneOf(&d.Sent, 0, 1, 2, 3),
		decisiontest.OneOf(&d.Intended, 1, 2, 3),
		decisiontest.OneOf(&tr.version, firstVersion, waitVersion, paperVersion-1, paperVersion),
	) {
		if d.Base > j.Printed { // no such Intent is accepted
			continue
		}
		j.Units, j.Pages, d.Batch, j.Options = doc.units, doc.pages, doc.batch, either(twoSided, duplex, nil)
		d.Class, d.Counts, m.Counts = uint32(either(blind, Blind, Counted)), !noBefore, !noNow
		d.Traits = uint32(either(sides, CountsSides, 0) | either(short, CountsShort, 0) | either(noReprint, NoReprint, 0))
		d.BasePages, d.Pages = either[uint32](midway, 1, 0), either[uint32](midway, 2, 0)
		facts := tr.facts(d, m, replaced)
		got, want := evidence.Judge(facts), tr.oldJudge(d, m, replaced)
		if got.Out != want.out || got.Pages != want.pages || got.Doubt != want.doubt || got.Why != want.why || !slices.Equal(got.Values, want.values) {
			t.Fatalf("got %+v, want %+v for %+v", got, want, facts)
		}
	}
}

func TestJobsAheadAreJudgedAsReleased(t *testing.T) {
	a, m := &queuepb.JobAhead{Counter: 100}, &queuepb.Resume{}
	d, tr := &device{ahead: []*job{{}}}, &transition{State: NewAt("c1", paperVersion)}
	d.Ahead = []*queuepb.JobAhead{a}
	var replaced bool
	for range decisiontest.Combinations(new(0),
		decisiontest.Flags(&replaced, &m.Counts, &m.MayHaveRestarted, &a.MayBeTorn),
		decisiontest.OneOf(&m.UptimeSeconds, 0, 86400),
		decisiontest.OneOf(&m.Counter, 99, 100, 101, 102, 103, 104),
		decisiontest.OneOf(&a.Batch, nil, &queuepb.LabelBatch{Labels: 1}),
		decisiontest.OneOf(&d.Due, 0, 101, 102, 103),
		decisiontest.OneOf(&d.Class, uint32(Counted), uint32(Blind)),
		decisiontest.OneOf(&d.Traits, 0, uint32(CountsShort), uint32(NoReprint)),
	) {
		want := either(a.MayBeTorn, "page-torn", "")
		if replaced || !tr.addsUp(d, m) || m.Counter <= a.Counter {
			want = "jobs-together"
		}
		facts := tr.counterFacts(d, m, d.ahead[0], replaced)
		facts.Labels = a.Batch != nil
		facts = (&job{Job: Job{Units: 1, Copies: 1, Pages: 1}}).factsAhead(facts, a, d.Due)
		if got := evidence.Judge(facts); got.Why != want || (got.Doubt == 0) != (want == "") {
			t.Fatalf("got %+v, want %q for %+v", got, want, facts)
		}
	}
}

func either[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}

// The rest of this file is the code of release 0.13. Do not change it.

func (t *transition) oldJudge(d *device, m *queuepb.Resume, replaced bool) oldVerdict {
	j := d.job
	e := d.oldEvidence(m, replaced, t.version >= paperVersion && d.Batch.GetLabels() == 1 && d.Intended > d.Base+1)
	if t.version >= waitVersion && d.counterMayMislead() && e.doubt == 0 && e.out < d.Sent {

		e = oldVerdict{out: e.out, doubt: d.Intended, why: "counter-short"}
		if t.version >= paperVersion && e.out > j.Printed && !d.has(CountsShort) {
			e.out-- // what it dropped may begin inside the last page that it counted
		}
	}
	e = t.doubtRestart(d, m, e)
	if (d.has(CountsShort) || t.version >= paperVersion && d.mayHaveCountedSheets(m)) && max(e.out, e.doubt) < d.Intended {
		e = oldVerdict{out: e.out, doubt: d.Intended, why: "counter-lags"}
	}
	return e
}

func (d *device) mayHaveCountedSheets(m *queuepb.Resume) bool {
	twoSided := strings.HasPrefix(OptionValue(d.job.Options, "sides"), "two-sided")
	sheets := (d.Intended - d.Base) * ((d.job.pagesPerUnit() + 1) / 2)
	return twoSided && d.Batch == nil && d.counterMayMislead() && Traits(d.Traits).mayBeSheets(m.Counter-d.Counter, int(sheets))
}

type oldVerdict struct {
	out   uint32 // units, over all copies
	pages uint32 // of the unit after them

	doubt  uint32
	why    string // a code of sentences
	values []any  // of its sentence
}

func (d *device) oldEvidence(m *queuepb.Resume, replaced, singleLabels bool) oldVerdict {
	j := d.job
	if d.Intended <= j.Printed {
		return oldVerdict{out: j.Printed, pages: d.Pages}
	}
	unknown := func(why string) oldVerdict { return oldVerdict{out: j.Printed, doubt: d.Intended, why: why} }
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
			return oldVerdict{out: j.Printed, pages: d.BasePages}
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
		return oldVerdict{out: uint32(last - 1), doubt: uint32(last), why: "page-torn"}
	case rest > 0 && (!d.Skips || j.Planned):
		return oldVerdict{out: uint32(out), doubt: uint32(out) + 1, why: "device-cannot-skip"}
	}
	return oldVerdict{out: uint32(out), pages: uint32(rest)}
}

func (d *device) labelEvidence(counted uint64) oldVerdict {
	printed, due := d.job.Printed, uint64(d.Batch.Labels)
	doubt := func(why string, values ...any) oldVerdict {
		return oldVerdict{out: printed, doubt: d.Intended, why: why, values: values}
	}
	switch {
	case d.Base != printed || d.Intended != printed+1:
		return doubt("counter-unknown")
	case counted == 0:
		return oldVerdict{out: printed}
	case due == 0:
		return doubt("labels-unknown", counted)
	case d.has(NoReprint):
		return doubt("labels-spoiled", counted)
	case counted < due:
		return doubt("labels-short", counted, due)
	case counted > due:
		return doubt("labels-beyond", counted, due)
	}
	return oldVerdict{out: d.Intended}
}

func (d *device) singleLabelEvidence(counted uint64) oldVerdict {
	e := oldVerdict{out: d.job.Printed, doubt: d.Intended}
	switch due := uint64(d.Intended - d.Base); {
	case counted > due:
		e.why, e.values = "labels-beyond", []any{counted, due}
	case d.Base+uint32(counted) < e.out:
		e.why = "counter-behind"
	case d.has(NoReprint) && counted > 0:
		e.why, e.values = "labels-spoiled", []any{counted}
	default:
		return oldVerdict{out: d.Base + uint32(counted)}
	}
	return e
}

func (t *transition) doubtRestart(d *device, m *queuepb.Resume, e oldVerdict) oldVerdict {
	uptime := time.Duration(m.UptimeSeconds) * time.Second
	switch {
	case !m.MayHaveRestarted, OnSince(uptime, time.Duration(t.time-d.job.Began)):
	case d.Batch != nil && d.inFlight():
		return oldVerdict{out: d.job.Printed, doubt: d.Intended, why: "labels-restarted"}
	case t.version >= paperVersion && d.counterMayMislead() && e.out > d.job.Printed:
		return oldVerdict{out: d.job.Printed, doubt: d.Intended, why: "sheets-under-way"}
	case max(e.out, e.doubt) >= d.Intended:
	case !d.counterMayMislead() && m.Counter > d.Counter: // with start=on, the owner vouches for a counter that has moved
	default:
		return oldVerdict{out: e.out, doubt: d.Intended, why: "counter-restarted"}
	}
	return e
}

func (t *transition) addsUp(d *device, m *queuepb.Resume) bool {
	restarted := m.MayHaveRestarted && !OnSince(time.Duration(m.UptimeSeconds)*time.Second, time.Duration(t.time-d.ahead[0].Began))
	if d.class() != Counted || !m.Counts || d.Due == 0 || restarted || d.has(NoReprint) {
		return false
	}
	return m.Counter == d.Due || d.Ahead[0].Batch != nil && m.Counter < d.Due
}

// mayBeSheets reports whether the page counter may count sheets rather than sides, judging by rise: the counter's increase while the
// given number of two-sided sheets was sent.
func (t Traits) mayBeSheets(rise uint64, sheets int) bool {
	return t&CountsSides == 0 && evidence.FitsSheets(rise, uint64(sheets))
}
