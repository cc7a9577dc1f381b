package ipp

import (
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/queue"
)

func TestReadHold(t *testing.T) {
	zone := time.FixedZone("", 5*3600+1800)
	thursday := func(hours float64) time.Time {
		return time.Date(2026, 12, 24, 0, 0, 0, 0, zone).Add(time.Duration(hours * float64(time.Hour)))
	}
	for _, c := range []struct {
		when       string
		now, until float64 // hours since Thursday began; until is 0 for at once
	}{
		{"day-time", 12, 0},
		{"day-time", 3.5, 6},
		{"day-time", 18, 30},
		{"evening", 12.25, 18},
		{"night", 5.5, 0},
		{"night", 6, 18},
		{"second-shift", 9, 16},
		{"third-shift", 8, 24},
		{"third-shift", 7.5, 0},
		{"weekend", 9, 24 + 18},
		{"weekend", 3*24 + 23, 0},
		{"weekend", 4 * 24, 8*24 + 18},
		{"23:00", 12, 28.5},
		{"6:00", 12, 35.5},
		{"06:30:00", 12, 0},
		{"20:00", 2, 25.5}, // it is still Wednesday in UTC
		{"no-hold", 12, 0},
	} {
		want := hold{}
		if c.until != 0 {
			want = hold{true, thursday(c.until).UnixNano()}
		}
		if got, err := readHold(goipp.Attributes{names(holdUntil, c.when)}, thursday(c.now)); got != want || err != nil {
			t.Errorf("%s at %v: got %v (%v), want %v", c.when, thursday(c.now), time.Unix(0, got.until).In(zone), err, thursday(c.until))
		}
	}
}

// A job that asks for a later time never prints at once.
func TestJobForLater(t *testing.T) {
	later := time.Now().Add(5 * time.Hour).UTC().Truncate(time.Second)
	for _, c := range []struct {
		attr    goipp.Attribute
		refused bool
	}{
		{names(holdUntil, later.Format(time.TimeOnly)), false},
		{dateTime(holdUntilTime, later), false},
		{keywords(holdUntil, "tomorrow"), true},
		{names(holdUntil, "25:00"), true},
		{integers(holdUntil, 2300), true},
		{keywords(holdUntilTime, "night"), true},
		{dateTime(holdUntilTime, later.AddDate(300, 0, 0)), true},
	} {
		for _, op := range []goipp.Op{goipp.OpPrintJob, goipp.OpCreateJob, goipp.OpHoldJob, goipp.OpSetJobAttributes} {
			n := newNode("office")
			h, id := handler(t, n), integers("job-id", 1)
			m := message(op, "office")
			if op == goipp.OpHoldJob || op == goipp.OpSetJobAttributes {
				post(t, h, message(goipp.OpPrintJob, "office"), "text")
				m.Operation.Add(id)
			}
			if op == goipp.OpHoldJob {
				m.Operation.Add(c.attr)
			} else {
				m.Job.Add(c.attr)
			}
			before := len(jobs(n))
			a, _ := post(t, h, m, map[goipp.Op]string{goipp.OpPrintJob: "text"}[op])
			if c.refused {
				if goipp.Status(a.Code) != goipp.StatusErrorAttributesOrValues || len(jobs(n)) != before {
					t.Errorf("%v with %v: status %v, %d jobs", op, c.attr, goipp.Status(a.Code), len(jobs(n)))
				}
				continue
			}
			wantStatus(t, a, goipp.StatusOk)
			if j := jobs(n)[0]; queue.JobState(j.State) != queue.Held || j.HoldUntil != later.UnixNano() {
				t.Errorf("%v with %v: the job is %v", op, c.attr, j)
			}
			if got := find(ask(t, h, goipp.OpGetJobAttributes, "office", id).Job, c.attr.Name); got == nil || !got.Equal(c.attr) {
				t.Errorf("%v with %v: the job reports %v", op, c.attr, got)
			}
		}
	}
}
