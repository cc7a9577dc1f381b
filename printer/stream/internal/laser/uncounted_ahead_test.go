package laser_test

import (
	"fmt"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
)

func TestWhichUncountedLasersTakeSeveralJobs(t *testing.T) {
	never, once, always := []int{1, 1, 1, 1, 1, 1}, []int{3, 1, 1, 1}, []int{3, 3}
	for name, c := range map[string]struct {
		model emulator.Options
		query string
		edits []string
		runs  []int
	}{
		"LaserJet 4":         {model: emulator.LaserJet4, query: "probe=10s", runs: always},
		"no page reports":    {model: emulator.Options{NoPageStatus: true}, runs: always},
		"no reports":         {model: emulator.Options{NoStatus: true}, runs: never},
		"window=1":           {query: "window=1", runs: never},
		"unit=job":           {query: "unit=job", runs: never},
		"ENDs without pages": {edits: endsWithoutPages, runs: once},
		"no pages at all":    {model: emulator.Options{NoPageStatus: true}, edits: endsWithoutPages, runs: once},
		"ENDs with 0 pages":  {edits: []string{`PAGES=1`, "PAGES=0"}, runs: once},
		"no ENDs":            {edits: noEnds, runs: once},
	} {
		t.Run(name, func(t *testing.T) {
			c.model.NoPageCount = true
			withLaser(t, c.model, c.query, c.edits, func(b *pageBurst) {
				if err := b.send(3); err != nil {
					b.T.Fatal(err)
				}
				b.want("++++++", c.runs...)
			})
		})
	}
}

func TestJobThatAnUncountedLaserDrops(t *testing.T) {
	silent := emulator.Options{NoResult: true, NoCanceled: true}
	onlyStatus := []string{`.*\nCANCELED\r.*`, "@PJL USTATUS DEVICE\r\nCODE=10007\r\nONLINE=TRUE\r\n\f", `PAGES=0`, "PAGES=1"}
	for name, c := range map[string]struct {
		model emulator.Options
		edits []string
		want  string
	}{
		"canceled":             {emulator.Options{NoCanceled: true}, nil, "++?++"},
		"only a status":        {emulator.Options{NoResult: true}, onlyStatus, "???"},
		"0 pages":              {silent, nil, "++?++"},
		"0 pages, as the last": {silent, nil, "++?"},
		"no END, as the last":  {silent, []string{`.*PAGES=0.*`, ""}, "++?"},
		"ENDs without pages":   {silent, endsWithoutPages, "?????"},
		"no ENDs":              {silent, noEnds, "?????"},
	} {
		t.Run(name, func(t *testing.T) {
			c.model.NoPageCount = true
			withLaser(t, c.model, "", c.edits, func(b *pageBurst) {
				b.at(3, func(*device.Job, *string) { b.CancelJob() })
				b.want(c.want, len(c.want))
			})
		})
	}
}

// This printer reports the end of a job when it reads the next one. It must not collect jobs that printq no longer watches.
func TestUncountedLaserThatEndsJobsEarly(t *testing.T) {
	edits := []string{noEnds[0], ""}
	for n := 1; n < 6; n++ {
		end := fmt.Sprintf("@PJL USTATUS JOB\r\nEND\r\nNAME=\"printq/c/%d/\"\r\nPAGES=1\r\n\f", n)
		edits = append(edits, fmt.Sprintf(`.*START\r\nNAME="printq/c/%d/.*`, n+1), end+"$0")
	}
	// Either the time or a page report gives it away.
	for _, pause := range []time.Duration{0, 1500 * time.Millisecond} {
		withLaser(t, emulator.Options{NoPageCount: true, NoPageStatus: pause == 0}, "", edits, func(b *pageBurst) {
			b.before = func(int, *device.Job, *string) { time.Sleep(pause) }
			if err := b.send(6); err != nil || b.runs[0] != 3 || len(b.runs) != 4 {
				b.T.Errorf("after pauses of %v, the runs have %v jobs: %v", pause, b.runs, err)
			}
			b.wasOut = nil
		})
	}
}

// With a separator page for each job, the page reports of a run never add up.
func TestUncountedRunThatDoesNotAddUpIsTheLast(t *testing.T) {
	edits := append([]string{`.*USTATUS PAGE.*`, "$0$0"}, endsWithoutPages...)
	withLaser(t, emulator.Options{NoPageCount: true}, "", edits, func(b *pageBurst) {
		b.want("??", 2)
		b.want("??++", 2, 1, 1)
	})
}

func TestJamInAnUncountedRun(t *testing.T) {
	for want, edits := range map[string][]string{"++++": nil, "???+": endsWithoutPages} {
		withLaser(t, emulator.Options{NoPageCount: true, NoPageStatus: true}, "", edits, func(b *pageBurst) {
			b.at(4, func(*device.Job, *string) { b.Jam(); time.AfterFunc(5*time.Minute, b.ClearJam) })
			b.want(want, 3, 1)
		})
	}
}

func TestDocumentThatMayAskForCopiesPrintsAlone(t *testing.T) {
	withLaser(t, emulator.Options{NoPageCount: true}, "", nil, func(b *pageBurst) {
		b.at(3, func(j *device.Job, _ *string) { j.Format = document.PCL })
		b.want("+++++", 2, 1, 2)
	})
}
