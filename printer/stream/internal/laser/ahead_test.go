package laser_test

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/stream"
	"printq/printer/stream/internal/laser"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

// An editedConn changes the PJL messages of a printer.
type editedConn struct {
	stream.Conn
	messages *bufio.Reader
	edits    []string // pairs of a pattern and its replacement
	unread   bytes.Buffer
}

func (c *editedConn) Read(p []byte) (int, error) {
	for c.unread.Len() == 0 {
		m, err := c.messages.ReadString('\f')
		if err != nil {
			return 0, err
		}
		for edit := range slices.Chunk(c.edits, 2) {
			m = regexp.MustCompile("(?s)"+edit[0]).ReplaceAllString(m, edit[1])
		}
		c.unread.WriteString(m)
	}
	return c.unread.Read(p)
}

// Unacknowledged is 0, since a pipe has no buffer.
func (*editedConn) Unacknowledged() (int, error) { return 0, nil }

// A pageBurst sends jobs of one page as a Core would, and compares each verdict with the paper.
type pageBurst struct {
	*LabelRig
	before func(n int, j *device.Job, text *string) // is called for each job; may be nil

	ahead    int
	onlySent int
	runs     []int  // the number of jobs on each connection
	verdicts string // for each job, + if it is confirmed and ? if it is in doubt
	wasOut   []bool // at that moment
}

func withLaser(t *testing.T, model emulator.Options, query string, edits []string, test func(*pageBurst)) {
	model.Mechanics = emulator.Mechanics{PathTime: 1600 * time.Millisecond, StartTime: 2 * time.Second}
	WithEmulator(t, model, query, func(x *LabelRig) {
		dial := x.Device.Dialer
		x.Device.Dialer = func(ctx context.Context) (stream.Conn, error) {
			conn, err := dial(ctx)
			return &editedConn{Conn: conn, messages: bufio.NewReader(conn), edits: edits}, err
		}
		if _, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil {
			x.T.Fatal(err)
		}
		b := &pageBurst{LabelRig: x}
		test(b)
		time.Sleep(time.Hour)
		for i, was := range b.wasOut {
			if was != b.isOut(i+1) {
				x.T.Errorf("job %d came out after its verdict", i+1)
			}
		}
	})
}

func (b *pageBurst) isOut(n int) bool {
	return slices.ContainsFunc(b.Pages(), func(p emulator.Page) bool {
		return !p.Torn && strings.HasPrefix(p.Name, fmt.Sprintf("printq/c/%d/", n))
	})
}

func (b *pageBurst) ended(attempt uint64, confirmed bool) {
	if int(attempt) != len(b.verdicts)+1 {
		b.T.Errorf("job %d ends after %q", attempt, b.verdicts)
	}
	b.verdicts += map[bool]string{true: "+", false: "?"}[confirmed]
	b.wasOut = append(b.wasOut, b.isOut(int(attempt)))
}

func (b *pageBurst) aheadReported(attempt uint64, o device.Outcome) {
	if b.ahead--; o.PassedOn {
		b.onlySent++
	}
	b.ended(attempt, o.End == device.Completed)
}

// ready makes the device ready for a job. If that cannot follow the jobs ahead, it waits for them.
func (b *pageBurst) ready(ctx context.Context, job *device.Job) error {
	if job.Follows = b.ahead > 0; job.Follows {
		if r, err := b.Device.Ready(ctx, *job); r.Follows {
			b.runs[len(b.runs)-1]++
			return err
		}
		if _, err := b.Device.Send(ctx, device.Window{Job: *job, AheadReported: b.aheadReported}); err != nil {
			return err
		}
	}
	job.Follows, b.runs = false, append(b.runs, 1)
	_, err := b.Device.Ready(ctx, *job)
	return err
}

func (b *pageBurst) send(jobs int) error {
	ctx, cancel := context.WithTimeout(b.T.Context(), 20*time.Minute)
	defer cancel()
	for n, last := len(b.verdicts)+1, len(b.verdicts)+jobs; n <= last; n++ {
		job, text := TextJob(1), "a\f"
		if job.ID, job.Attempt = uint64(n), uint64(n); b.before != nil {
			b.before(n, &job, &text)
		}
		if err := b.ready(ctx, &job); err != nil {
			return err
		}
		w, pass := Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(text), nil }), make(chan struct{})
		if w.Pass, w.AheadReported = pass, b.aheadReported; n < last {
			close(pass)
		}
		switch sent, err := b.Device.Send(ctx, w); {
		case err != nil && !errors.As(err, new(device.Lost)):
			return err
		case err == nil && sent.Out == 0:
			b.ahead++
		default:
			if sent.NoPaper {
				b.onlySent++
			}
			b.ended(job.Attempt, err == nil)
		}
	}
	return nil
}

func (b *pageBurst) want(verdicts string, runs ...int) {
	b.T.Helper()
	if err := b.send(len(verdicts) - len(b.verdicts)); err != nil || b.verdicts != verdicts || !slices.Equal(b.runs, runs) {
		b.T.Errorf("got %s in runs of %v, %v; want %s in runs of %v", b.verdicts, b.runs, err, verdicts, runs)
	}
}

// at calls f before job n is made ready, when the sheet of the job before it is about to start.
func (b *pageBurst) at(n int, f func(*device.Job, *string)) {
	b.before = func(number int, j *device.Job, text *string) {
		if number == n {
			time.Sleep(time.Millisecond)
			f(j, text)
			time.Sleep(time.Millisecond)
		}
	}
}

var (
	endsWithoutPages = []string{`PAGES=\d+\r\n`, ""}
	noEnds           = []string{`.*\nEND\r.*`, ""}
)

func TestPageJobsKeepTheLaserRunning(t *testing.T) {
	for name, model := range map[string]emulator.Options{
		"plain": {}, "Brother": emulator.BrotherHLL5100DN, "no result": {NoResult: true}, "no page status": {NoPageStatus: true},
		"dribbles": {Dribbles: true, BareCount: true}, "small buffer": {Buffer: 256}, "slow answers": {Delay: 50 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			withLaser(t, model, "", nil, func(b *pageBurst) {
				b.want(strings.Repeat("+", 30), 30)
				if pages := b.Pages(); pages[29].Time.Sub(pages[0].Time) != 29*300*time.Millisecond {
					b.T.Errorf("30 pages took %v", pages[29].Time.Sub(pages[0].Time))
				}
				b.want(strings.Repeat("+", 33), 30, 3)
			})
		})
	}
}

func TestPageRunIsBounded(t *testing.T) {
	withLaser(t, emulator.Options{}, "", nil, func(b *pageBurst) { b.want(strings.Repeat("+", laser.LongestPageRun+2), laser.LongestPageRun, 2) })
}

func TestWhichLasersTakeSeveralJobs(t *testing.T) {
	never, once, always := []int{1, 1, 1, 1, 1, 1}, []int{3, 1, 1, 1}, []int{3, 3}
	for name, c := range map[string]struct {
		model emulator.Options
		query string
		edits []string
		runs  []int
	}{
		"no reports":          {model: emulator.Options{NoStatus: true}, runs: never},
		"window=1":            {query: "window=1", runs: never},
		"start=on":            {query: "start=on", runs: never},
		"names cut in the ID": {edits: []string{`(printq/c/\d)[^"]*`, "$1"}, runs: never},
		"names cut after it":  {edits: []string{`(printq/c/\d/)[^"]*`, "$1"}, runs: always},
		"duplex by default":   {model: emulator.Options{Duplex: true}, runs: always},
		"the counter lags":    {model: emulator.Options{CounterLag: 5 * time.Second}, runs: once},
		"ENDs without pages":  {edits: endsWithoutPages, runs: once},
		"ENDs with 0 pages":   {edits: []string{`PAGES=1`, "PAGES=0"}, runs: once},
		"ENDs with cut names": {edits: []string{`(END.*printq/c/)[^"]*`, "$1"}, runs: once},
		"no ENDs":             {edits: noEnds, runs: once},
	} {
		t.Run(name, func(t *testing.T) {
			withLaser(t, c.model, c.query, c.edits, func(b *pageBurst) {
				if err := b.send(3); err != nil {
					b.T.Fatal(err)
				}
				b.want("++++++", c.runs...)
			})
		})
	}
}

func TestJobThatTheLaserDrops(t *testing.T) {
	silent := emulator.Options{NoResult: true, NoCanceled: true}
	for name, c := range map[string]struct {
		model emulator.Options
		edits []string
		want  string
		runs  []int
	}{
		"canceled":               {edits: []string{`.*\nSTART\r.*c/3/.*`, ""}, want: "++?++", runs: []int{3, 2}},
		"canceled, with a page":  {emulator.Options{NoResult: true}, []string{`PAGES=0`, "PAGES=1"}, "++?", nil},
		"canceled without name":  {emulator.Options{NoResult: true}, []string{`(CANCELED\r\n)NAME[^\n]*\n`, "$1"}, "???", nil},
		"canceled, at its END":   {emulator.Options{NoCanceled: true}, nil, "++?++", nil},
		"0 pages":                {silent, nil, "++?++", nil},
		"0 pages, as the last":   {silent, nil, "++?", nil},
		"0 pages, ends the run":  {silent, nil, "++?++++++++++", []int{10, 3}},
		"skipped":                {silent, []string{`.*PAGES=0.*`, ""}, "++?++", nil},
		"a foreign page instead": {silent, []string{`PAGECOUNT=2`, "PAGECOUNT=3"}, "++?", nil},
		"ENDs without pages":     {silent, endsWithoutPages, "?????", nil},
		"no ENDs":                {silent, noEnds, "?????", nil},
		"too many pages":         {silent, append([]string{`PAGECOUNT=4`, "PAGECOUNT=6"}, noEnds...), "?????", nil},
	} {
		t.Run(name, func(t *testing.T) {
			withLaser(t, c.model, "", c.edits, func(b *pageBurst) {
				b.at(3, func(*device.Job, *string) { b.CancelJob() })
				if c.runs == nil {
					c.runs = []int{len(c.want)}
				}
				b.want(c.want, c.runs...)
			})
		})
	}
}

// Late counts of another host could stand in for jobs that the printer drops without a word.
func TestLaggingCounterConfirmsNoPageRun(t *testing.T) {
	for lag, want := range map[time.Duration]int{0: 0, 8 * time.Second: 4} {
		withLaser(t, emulator.Options{CounterLag: lag}, "", endsWithoutPages, func(b *pageBurst) {
			if b.want("++++", 4); b.onlySent != want {
				b.T.Errorf("with a lag of %v, %d jobs are only sent", lag, b.onlySent)
			}
		})
	}
}

func TestJamInAPageRun(t *testing.T) {
	for want, edits := range map[string][]string{"++++": nil, "???+": endsWithoutPages} {
		withLaser(t, emulator.Options{}, "", edits, func(b *pageBurst) {
			b.at(4, func(*device.Job, *string) { b.Jam(); time.AfterFunc(5*time.Minute, b.ClearJam) })
			b.want(want, 3, 1)
		})
	}
}

func TestEmptyLaserGetsNoFurtherJob(t *testing.T) {
	withLaser(t, emulator.Options{}, "", nil, func(b *pageBurst) {
		b.at(4, func(*device.Job, *string) { b.PaperOut(); time.AfterFunc(5*time.Minute, b.PaperIn) })
		b.want("+++++", 3, 2)
	})
}

func TestCounterIsWithheldAfterAJamInARun(t *testing.T) {
	withLaser(t, emulator.Options{}, "", nil, func(b *pageBurst) {
		b.at(4, func(*device.Job, *string) { b.Jam(); time.AfterFunc(time.Minute, func() { b.Reset(); b.ClearJam() }) })
		if err := b.send(4); err == nil || b.verdicts != "" {
			b.T.Errorf("%q, %v", b.verdicts, err)
		}
		time.Sleep(time.Minute)
		if state, err := b.Device.Open(b.T.Context(), device.Opening{}); err != nil || state.Class != queue.Counted || state.Counts {
			b.T.Errorf("%+v, %v", state, err)
		}
	})
}

func TestOnlyPlainPagesShareALaser(t *testing.T) {
	for name, c := range map[string]struct {
		text, sides string
		pages       int
		runs        []int
	}{
		"blank":         {" \f", "", 1, []int{3, 2}},
		"two-sided":     {"", "two-sided-long-edge", 1, []int{2, 1, 2}},
		"unknown pages": {"", "", 0, []int{2, 1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			withLaser(t, emulator.Options{SkipsBlank: true}, "", nil, func(b *pageBurst) {
				b.at(3, func(j *device.Job, text *string) {
					*text, j.Pages, j.Options = cmp.Or(c.text, *text), c.pages, map[string]string{"sides": c.sides}
				})
				b.want("+++++", c.runs...)
			})
		})
	}
}

func TestFollowerIsToldTheCounterAfterTheJobsAhead(t *testing.T) {
	withLaser(t, emulator.Options{}, "", nil, func(b *pageBurst) {
		b.want("++", 2)
		b.at(15, func(j *device.Job, _ *string) {
			j.Follows = true
			if r, err := b.Device.Ready(b.T.Context(), *j); err != nil || r != (device.Readiness{Follows: true, Counts: true, Counter: 14}) {
				b.T.Errorf("%+v, %v", r, err)
			}
		})
		b.want(strings.Repeat("+", 15), 2, 13)
	})
}
