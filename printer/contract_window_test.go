package printer

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// These tests send jobs of several sheets that share the printer's window (rule R36).

// A backlog is a queue of jobs whose sheets count up from 1.
type backlog struct {
	*shift
	last []int // the last sheet of each job
}

// submitBacklog submits jobs of the given lengths in turn, until they have at least that many sheets.
func (x *route) submitBacklog(sheets int, lengths ...int) *backlog {
	b := &backlog{shift: &shift{route: x}}
	for n := 0; n < sheets; n = b.last[len(b.last)-1] {
		length := lengths[len(b.last)%len(lengths)]
		x.submitSheets(n+1, n+length, 0)
		b.last = append(b.last, n+length)
	}
	return b
}

// sheetsOf returns the numbers of a job's sheets.
func (b *backlog) sheetsOf(job uint64) (numbers []uint64) {
	first := 1
	if job > 1 {
		first = b.last[job-2] + 1
	}
	for n := first; n <= b.last[job-1]; n++ {
		numbers = append(numbers, uint64(n))
	}
	return numbers
}

// answerTruly resolves each doubt by counting the paper, until no job is left. It returns the questions.
func (b *backlog) answerTruly() (questions []string) {
	for range 20 {
		time.Sleep(2 * time.Minute)
		before := len(questions)
		for job := uint64(len(b.last)); job > 0; job-- {
			if j := b.jobRecord(job); j.Reason == "in-doubt" {
				out := slices.DeleteFunc(b.sheetsOf(job), func(n uint64) bool { return !slices.Contains(b.sheets(), n) })
				if p := queue.ProgressOf(j); int(p.AtLeast) > len(out) || int(p.AtMost) < len(out) {
					b.t.Errorf("job %d has printed %v, and its doubt says %s", job, out, p.InDoubt())
				}
				m := &queuepb.Resolve{Job: job, Answer: &queuepb.Resolve_CameOut{CameOut: uint32(len(out))}}
				b.fact(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: m}})
				questions = append(questions, fmt.Sprint("job ", job, " ", describeJob(j), j.InDoubt.Values))
			}
		}
		if len(questions) == before {
			break
		}
	}
	return questions
}

// wantWhole checks that each job has printed once and in one piece, except for the one that was canceled.
func (b *backlog) wantWhole(canceled uint64, mayBeSplit bool) {
	b.t.Helper()
	paper := b.sheets()
	for job := uint64(1); job <= uint64(len(b.last)); job++ {
		want := b.sheetsOf(job)
		at := max(0, slices.Index(paper, want[0]))
		j, rest := b.jobRecord(job), slices.Clone(paper[at:])
		for _, inside := range j.Inside { // the person has allowed that
			rest = slices.DeleteFunc(rest, func(n uint64) bool { return mayBeSplit && slices.Contains(b.sheetsOf(inside), n) })
		}
		if whole := slices.Equal(rest[:min(len(want), len(rest))], want); job != canceled && (!whole || queue.JobState(j.State) != queue.Completed) {
			b.t.Fatalf("job %d with the sheets %v is %s, and the paper is %s", job, want, describeJob(j), describePaper(b.zebra))
		}
	}
	if slices.Sort(paper); len(slices.Compact(paper)) != len(b.sheets()) {
		b.t.Errorf("a sheet has printed twice: %s", describePaper(b.zebra))
	}
}

// The engine stops only after the first jobs, which show how the printer counts.
func TestJobsOfAnyLengthKeepThePrinterRunning(t *testing.T) {
	t.Parallel()
	for _, lengths := range [][]int{{2}, {3}, {5}, {1, 20, 2}} {
		onAllWays(t, fmt.Sprint(lengths), "laser zebra count", func(x *route) {
			x.delay.Store(int64(20 * time.Millisecond))
			b := x.submitBacklog(60, lengths...)
			x.awaitSheets(b.last[len(b.last)-1])
			x.shows("done")
			x.wantSheets(b.last[len(b.last)-1], 0)
			if n := x.zebra.Starts(); n > 3 {
				x.t.Errorf("the engine has started %d times", n)
			}
		})
	}
}

func TestLabelsFromTheirOwnStoredFormatKeepThePrinterRunning(t *testing.T) {
	t.Parallel()
	onAllWays(t, "stored format", "zebra count", func(x *route) {
		const labels = 30
		data := "^XA^DFR:TAG.ZPL^FS^FO20,20^FN1^FS^XZ"
		for n := 1; n <= labels; n++ {
			data += fmt.Sprintf("^XA^XFR:TAG.ZPL^FS^FN1^FDsheet%d^FS^XZ", n)
		}
		x.submitNew(queue.Edition(queue.Version), document.ZPL, []byte(data), labels, 1, "")
		x.awaitSheets(labels)
		x.shows("done")
		x.wantSheets(labels, 0)
		if n := x.zebra.Starts(); n > 3 {
			x.t.Errorf("the engine has started %d times", n)
		}
	})
}

// Each mishap strikes at a random moment. If a person answers every doubt correctly, each job prints completely.
func TestSharedWindowInMishaps(t *testing.T) {
	t.Parallel()
	moments := 1
	if testsize.Long() {
		moments = 60
	}
	const labels, all = "zebra count", "laser zebra count"
	mishaps := []struct {
		name, printers, asks string
		act                  func(b *backlog, job uint64)
	}{
		{"refill", all, "", func(b *backlog, _ uint64) { b.whileEmpty(func() {}) }},
		{"jam", "laser count", "", func(b *backlog, _ uint64) { b.zebra.Jam(); time.Sleep(time.Minute); b.zebra.ClearJam() }},
		{"handover", all, "", func(b *backlog, _ uint64) { b.handOver(); b.succeed(50 * time.Millisecond) }},
		{"cancel", all, "", func(b *backlog, job uint64) { b.callOff(job, false) }},
		{"hold", all, "", func(b *backlog, job uint64) { b.holdAndRelease(job) }},
		{"empty, cancel", all, labels, func(b *backlog, job uint64) { b.whileEmpty(func() { b.callOff(job, false) }) }},
		{"roll ends, cancel", labels, "zebra", func(b *backlog, job uint64) {
			b.zebra.LoadRoll(1)
			time.Sleep(10 * time.Second)
			b.whileEmpty(func() { b.callOff(job, false) })
		}},
		{"kill", all, "laser zebra", func(b *backlog, _ uint64) { b.lose(); time.Sleep(time.Second); b.succeed(time.Second) }},
		{"agent restarts", all, all, func(b *backlog, _ uint64) { b.replaceSender() }},
		{"power cut", all, all, func(b *backlog, _ uint64) { b.cutPower() }},
		{"reset", all, all, func(b *backlog, _ uint64) { b.zebra.Reset() }},
		{"forced cancel", all, all, func(b *backlog, job uint64) { b.callOff(job, true) }},
		{"cancel key", "laser", all, func(b *backlog, _ uint64) { b.zebra.CancelJob() }},
	}
	for _, c := range mishaps {
		for seed := range moments {
			onAllWays(t, fmt.Sprint(c.name, "/", seed), c.printers, func(x *route) {
				printer := strings.Split(x.t.Name(), "/")[3]
				random := rand.New(rand.NewPCG(uint64(seed), 0))
				b := x.submitBacklog(40, 2, 3, 1, 2, 11)
				x.awaitSheets(6 + random.IntN(20))
				time.Sleep(time.Duration(random.Int64N(int64(time.Second))))
				printing, _ := slices.BinarySearch(b.last, len(x.sheets())+1)
				job := uint64(min(printing+1+random.IntN(3), len(b.last)))
				c.act(b, job)
				if questions := b.answerTruly(); len(questions) > 0 && !strings.Contains(c.asks, printer) {
					x.t.Errorf("a person was asked %q, and the paper is %s", questions, describePaper(b.zebra))
				}
				if queue.JobState(b.jobRecord(job).State) != queue.Canceled && c.name != "hold" {
					job = 0
				}
				b.wantWhole(job, c.name == "cancel key")
			})
		}
	}
}

// succeed begins a new term, whose leader knows for how long nobody has led.
func (b *backlog) succeed(gap time.Duration) {
	b.ledUntil = map[uint64]time.Time{b.term: time.Now().Add(-gap)}
	b.lead()
}

// holdAndRelease holds a job for a minute, unless it is too late for that.
func (b *backlog) holdAndRelease(job uint64) {
	b.fact(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: job}}})
	time.Sleep(time.Minute)
	b.release(job)
}
