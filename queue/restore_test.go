package queue

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"printq/queue/queuepb"
)

// restore makes a new cluster of the world's state, as member 1, and loads it again.
func (w *world) restore(cluster string) Result {
	w.Helper()
	return w.restoreAs(Restoration{Cluster: cluster, Member: 1, Key: named("new"), FromBackup: true, Now: w.now})
}

func (w *world) restoreAs(r Restoration) Result {
	w.Helper()
	w.drain()
	result, err := w.Restore(r, w.store)
	if err != nil {
		w.Fatal(err)
	}
	for _, l := range result.Lines {
		w.lines = append(w.lines, string(l.JSON))
	}
	check(w, w.State)
	w.drain()
	w.at, w.epoch = w.Index(), w.Term()+1
	w.entry()
	return result
}

// trays returns a world with the printers p and q. Each has a tray that is ready: devices 1 and 2.
func trays(t *testing.T) *world { return traysAt(t, Version) }

func traysAt(t *testing.T, version uint32) *world {
	w := newWorldAt(t, version)
	for i, name := range []string{"p", "q"} {
		w.must(setPrinter(name, &queuepb.PrinterSettings{Devices: []string{"tray:/" + name}}))
		w.takeOver(uint64(i+1), &queuepb.Mark{Closed: true}, "e1")
	}
	return w
}

func TestRestoreJobs(t *testing.T) {
	printing := func(then ...*queuepb.Command) func(*world) {
		return func(w *world) {
			w.submit("p", 3, 1)
			w.printed(1, 1)
			for _, c := range then {
				w.must(c)
			}
		}
	}
	waiting := func(then ...*queuepb.Command) func(*world) {
		return func(w *world) {
			w.must(pauseP())
			w.submit("p", 3, 1)
			for _, c := range then {
				w.must(c)
			}
		}
	}
	for _, c := range []struct {
		name   string
		before func(*world)
		want   string
	}{
		{"pending", waiting(), `held "restored" at p from 0, unanswered [1 0]`},
		{"held", waiting(holdJob(1)), `held "restored" at p from 0, unanswered [1 0], was held`},
		{"canceled", waiting(cancelJob(1)), `canceled "job-canceled-by-user" at p from 0`},
		{"printing", printing(), `held "restored" at p from 1, unanswered [1 0], reserves 1`},
		{"being canceled", printing(cancelJob(1)), `canceled "job-canceled-by-user" at p from 1, canceled-restored 2 to 3, last 0`},
		{"being held", printing(holdJob(1)), `held "restored" at p from 1, unanswered [1 0], was held, reserves 1`},
		{"being moved", printing(moveJob(1, "q", false)), `held "restored" at q from 1, unanswered [1 2]`},
		{"recovering", func(w *world) {
			printing()(w)
			w.epoch++
			w.entry()
		}, `held "restored" at p from 1, unanswered [1 0], reserves 1`},
		{"failed in the middle", func(w *world) {
			printing()(w)
			w.done(1, 2, true, "document-damaged")
		}, `held "restored" at p from 2, unanswered [1 0], was held, reserves 1`},
		{"completed", func(w *world) {
			printing()(w)
			w.done(1, 3, false, "")
		}, `completed "job-completed-successfully" at p from 0`},
		{"in doubt", func(w *world) {
			printing()(w)
			w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Copy: 1, Page: 1, Unclear: true}, "e1")
		}, `held "in-doubt" at p from 0, doubt-restored 2 to 3, last 0, reserves 1`},
		{"without its document", func(w *world) { w.must(createJob("p")) }, `aborted "document-timed-out" at p from 0`},
		{"at a printer without devices", func(w *world) {
			w.must(setPrinter("r", &queuepb.PrinterSettings{}))
			w.submit("r", 1, 1)
		}, `held "restored" at r from 0, unknown [0]`},
		{"restored before", func(w *world) {
			waiting(holdJob(1))(w)
			w.restore("between")
		}, `held "restored" at p from 0, unknown [1 0], was held`},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := trays(t)
			c.before(w)
			w.restore("c2")
			j := w.job(1)
			got := fmt.Sprintf("%v %q at %s from %d", JobState(j.State), j.Reason, j.Printer, j.Start)
			if r := j.Restored; r != nil {
				got += fmt.Sprintf(", %v %v", FindingOf(r), r.Unanswered)
			}
			if j.Restored.GetWasHeld() {
				got += ", was held"
			}
			if d := j.InDoubt; d != nil {
				got += fmt.Sprintf(", %s %d to %d, last %d", d.Why, d.From, d.To, d.Last)
			}
			if j.Reserved != 0 {
				got += fmt.Sprint(", reserves ", j.Reserved)
			}
			if got != c.want || j.Stopping != notStopping || j.MoveTo != "" {
				t.Errorf("got  %s, stopping %d\nwant %s", got, j.Stopping, c.want)
			}
			w.prints(0, 0)
			verify(t, w.lines)
		})
	}
}

func TestRestoreMembers(t *testing.T) {
	for _, self := range []uint64{2, 9} {
		w := newMembers(t, 1, 2, 3)
		w.dismiss(3)
		w.invite("unused", 0)
		w.restoreAs(Restoration{Cluster: "c2", Member: self, Key: named("new"), Now: w.now})
		var belong, left []uint64
		for _, m := range w.Members() {
			if m.Left != 0 {
				left = append(left, m.Id)
			} else {
				belong = append(belong, m.Id)
			}
		}
		wantLeft := slices.DeleteFunc([]uint64{1, 2, 3}, func(id uint64) bool { return id == self })
		if !slices.Equal(belong, []uint64{self}) || !slices.Equal(left, wantLeft) || !bytes.Equal(w.member(self).Key, named("new")) {
			t.Errorf("as member %d: %v belong and %v have left", self, belong, left)
		}
		if id, _ := w.invite("next", 0); id != max(self, 4)+1 {
			t.Errorf("as member %d: the next member is %d", self, id)
		}
		if w.Cluster() != "c2" || w.Version() != Version {
			t.Errorf("cluster %s in version %d", w.Cluster(), w.Version())
		}
	}
}

func TestRestoreDropsRequests(t *testing.T) {
	w := trays(t)
	w.packed([]byte("part"), &queuepb.Command{Session: 1, Seq: 1, Payload: 4, Body: &queuepb.Command_Chunk{Chunk: &queuepb.Chunk{Upload: []byte("up")}}})
	w.submit("p", 1, 1)
	if len(w.uploads) == 0 || len(w.sessions) == 0 {
		t.Fatal("no request is under way")
	}
	r := w.restore("c2")
	documents := slices.Collect(w.Documents())
	if len(w.uploads)+len(w.sessions) > 0 || len(r.Release) != 1 || !slices.Equal(documents, extentsOf(w.job(1).Document)) {
		t.Errorf("%d uploads, %d sessions and the documents %v are left; %v are released", len(w.uploads), len(w.sessions), documents, r.Release)
	}
}

func TestRestoreSkipsNumbers(t *testing.T) {
	for _, c := range []struct {
		name       string
		next, want uint64
		age        time.Duration
	}{
		{"at once", 1, 1_000_001, 0},
		{"by a clock that is behind", 1, 1_000_001, -time.Hour},
		{"an hour later", 50, 1_036_050, time.Hour},
		{"a year later", 50, 20_000_050, 365 * 24 * time.Hour},
		{"near the end of 31 bits", math.MaxInt32 - 1000, math.MaxInt32 - 500, 0},
		{"beyond 31 bits", math.MaxInt32 + 7, math.MaxInt32 + 7, 0},
	} {
		w := trays(t)
		w.nextJob = c.next
		index, term, seq := w.Index(), w.Term(), w.Seq()
		w.now = w.now.Add(c.age)
		first := w.restore("c2").Lines[0]
		if got := w.submit("p", 1, 1); got != c.want {
			t.Errorf("%s: the next job is %d, want %d", c.name, got, c.want)
		}
		if w.Term() < term+minLostJobs || w.Index() < index+linesPerJob*minLostJobs || first.Seq < seq+linesPerJob*minLostJobs {
			t.Errorf("%s: term %d, index %d, seq %d", c.name, w.Term(), w.Index(), first.Seq)
		}
	}
}

// Whoever walks the jobs or the lines steps over the gaps, also over two with no job between them.
func TestWalkOverGaps(t *testing.T) {
	w := trays(t)
	jobs := []uint64{w.submit("p", 1, 1), w.submit("p", 1, 1)}
	w.restore("c2")
	jobs = append(jobs, w.submit("p", 1, 1))
	w.restore("c3")
	w.restore("c4")
	jobs = append(jobs, w.submit("p", 1, 1), w.submit("p", 1, 1))
	id := w.LastJob() + 1
	for _, want := range slices.Backward(append([]uint64{0}, jobs...)) {
		if id = w.JobBefore(id); id != want {
			t.Fatalf("JobBefore gives %d, want %d of %v", id, want, jobs)
		}
	}
	for n := 1; n <= len(w.lines)+1; n++ {
		var want uint64
		if _, err := fmt.Sscanf(w.lines[max(0, len(w.lines)-n)], `{"seq":%d`, &want); err != nil {
			t.Fatal(err)
		}
		if got := w.SeqOfNewest(uint64(n)); got != want {
			t.Errorf("SeqOfNewest(%d) = %d, want %d", n, got, want)
		}
	}
	for i, id := range jobs {
		if got := w.FirstJob(); got != id {
			t.Errorf("FirstJob is %d after %d jobs have expired, want %d", got, i, id)
		}
		if i+1 < len(jobs) && w.jobAfter(id) != jobs[i+1] {
			t.Errorf("job %d comes after %d, want %d", w.jobAfter(id), id, jobs[i+1])
		}
		w.must(cancelJob(id))
		w.now = w.now.Add(2 * DefaultRetain)
		for range 2 { // the document, then the record
			w.store.write(w.Drain())
			w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: w.dueAt(w.now, 100)}}))
		}
	}
}

func TestGapsAreBounded(t *testing.T) {
	w := trays(t)
	for i := range maxGaps + 1 {
		w.restore(fmt.Sprint("c", i+2))
	}
	if len(w.gaps) != maxGaps || w.gaps[maxGaps-1].NextJob != w.LastJob()+1 {
		t.Errorf("%d gaps, the last is %v", len(w.gaps), w.gaps[len(w.gaps)-1])
	}
}

func recordBackup(saved time.Time, sum []byte) *queuepb.Command {
	m := &queuepb.RecordBackup{Encrypted: true, Sha256: sum, Cause: &queuepb.Cause{For: "ann"}}
	if !saved.IsZero() {
		m.Saved = saved.UnixNano()
	}
	return &queuepb.Command{Body: &queuepb.Command_RecordBackup{RecordBackup: m}}
}

func TestLastBackup(t *testing.T) {
	w := trays(t)
	w.now = dawn.Add(time.Hour)
	for _, c := range []struct {
		name    string
		command *queuepb.Command
		refused bool
		want    time.Time
	}{
		{"begun", recordBackup(time.Time{}, nil), false, time.Time{}},
		{"without a hash", recordBackup(dawn, nil), true, time.Time{}},
		{"saved", recordBackup(dawn, named("a")), false, dawn},
		{"an older one", recordBackup(dawn.Add(-time.Hour), named("b")), false, dawn},
		{"from the future", recordBackup(dawn.Add(9*time.Hour), named("c")), false, w.now},
	} {
		_, err := w.ask(c.command)
		if w.drain(); (err != nil) != c.refused || !w.LastBackup().Equal(c.want) {
			t.Errorf("%s: %v, the last backup is of %v", c.name, err, w.LastBackup())
		}
	}
	saved := w.now
	w.now = saved.Add(time.Hour)
	w.submit("p", 1, 1)
	w.restoreAs(Restoration{Cluster: "c2", Member: 1, Now: w.now})
	if !w.LastBackup().Equal(saved) {
		t.Errorf("after a recovery the last backup is of %v", w.LastBackup())
	}
	w.restoreAs(Restoration{Cluster: "c3", Member: 1, FromBackup: true, Now: w.now.Add(time.Hour)})
	if !w.LastBackup().Equal(w.now) {
		t.Errorf("after a restore the last backup is of %v", w.LastBackup())
	}
}

// TestGoldenV4 fixes what cluster version 4 added. The checkpoint covers its records.
func TestGoldenV4(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	w.Found([]*Member{{Id: 2}})
	w.raise(4)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a"}}))
	w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
	for range 4 {
		w.submit("p", 3, 1)
	}
	w.takeOver(1, &queuepb.Mark{Attempt: w.Drive(1).Work.Attempt, Copy: 1, Page: 1, Unclear: true}, "e1")
	w.must(recordBackup(time.Time{}, nil))
	w.must(recordBackup(dawn, named("backup")))
	w.now = w.now.Add(time.Hour)
	w.restoreAs(Restoration{Cluster: "c2", Member: 1, Key: named("new"), FromBackup: true, Now: w.now, version: backupVersion})
	w.recalls(1, listing(&queuepb.Trace{Job: 2, Attempt: 20, Copy: 1, Page: 3, Whole: true}, &queuepb.Trace{Job: 3, Attempt: 23, Copy: 1, Page: 2}))
	w.must(releaseJob(2))
	w.must(adoptPrinter("p"))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	golden(t, w, "testdata/golden-v4.ndjson", []string{"backup-begun", "backup-saved", "restored", "member-left", "job-restored", "recall", "checkpoint"})
}
