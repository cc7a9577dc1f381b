package agent

import (
	"slices"
	"testing"
	"time"

	"printq/printer/device"
)

// deliverAhead puts attempt 7, a single sheet, into a printer that has room for more jobs.
func (r *manualRig) deliverAhead() *task {
	task := r.deliver(r.unit(7, 1, 1))
	r.window.Progress(device.Sent{Whole: 1, Room: 4})
	return task
}

func TestWhichUnitsFollow(t *testing.T) {
	first := Unit{Token: currentToken, Epoch: "e", Attempt: 7, Copy: 1, Page: 1, PerCopy: 1, Run: device.Run{Copies: 1}}
	for name, c := range map[string]struct {
		change func(*Unit)
		want   bool
	}{
		"single sheet":         {func(*Unit) {}, true},
		"two pages":            {func(u *Unit) { u.PerCopy = 2 }, false},
		"two copies":           {func(u *Unit) { u.Run.Copies = 2 }, false},
		"two pages that share": {func(u *Unit) { u.PerCopy, u.Run.Shares = 2, true }, true},
		"the second of those":  {func(u *Unit) { u.PerCopy, u.Page, u.Run.Shares = 2, 2, true }, false},
		"another token":        {func(u *Unit) { u.Token = newerToken }, false},
		"another epoch":        {func(u *Unit) { u.Epoch = "other" }, false},
	} {
		next := first
		next.Attempt++
		c.change(&next)
		if got := (&task{unit: first}).precedes(next); got != c.want {
			t.Errorf("%s: follows is %v", name, got)
		}
	}
}

func TestWhenFollowerIsSent(t *testing.T) {
	inside := device.Sent{Whole: 1}
	for name, c := range map[string]struct {
		ahead                device.Sent
		readyErr             error
		alone, refuses, want bool
	}{
		"job ahead is inside":       {ahead: inside, want: true},
		"job ahead is out":          {ahead: device.Sent{Whole: 1, Out: 1}},
		"job ahead is unclear":      {ahead: device.Sent{Whole: 1, Unclear: true}},
		"follower must print alone": {ahead: inside, alone: true},
		"printer refuses followers": {ahead: inside, refuses: true},
		"printer is not ready":      {ahead: inside, readyErr: device.ErrUnreachable},
	} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliverAhead()
			next := r.unit(8, 1, 1)
			next.Run.Alone, r.ready.Follows, r.readyErr = c.alone, !c.refuses, c.readyErr
			r.offer(next)
			r.endSend(c.ahead, nil)
			if got := r.window.Job.Attempt == 8; got != c.want {
				t.Errorf("the follower is sent: %v, want %v", got, c.want)
			}
		})
	}
}

func TestWaitingFollower(t *testing.T) {
	runManual(t, "is not overtaken", func(t *testing.T, r *manualRig) {
		r.deliverAhead()
		if r.offer(r.unit(8, 1, 1)).takesFollower() {
			t.Error("the task takes a second follower")
		}
	})
	runManual(t, "does not print after its deadline", func(t *testing.T, r *manualRig) {
		r.deliverAhead()
		task := r.offer(r.unit(8, 1, 1))
		r.s.mu.Lock()
		task.deadline = r.s.stopwatch.read()
		r.s.mu.Unlock()
		r.endSend(device.Sent{Whole: 1}, nil)
		if _, err := r.window.Next(t.Context()); err == nil {
			t.Error("the printer got the follower")
		}
	})
	runManual(t, "does not print after its request has timed out", func(t *testing.T, r *manualRig) {
		r.deliverAhead()
		next := r.unit(8, 1, 1)
		if r.s.awaitJoin(t.Context(), r.offer(next), next) {
			t.Fatal("the follower has begun")
		}
		r.endSend(device.Sent{Whole: 1}, nil)
		if _, err := r.window.Next(t.Context()); err == nil {
			t.Error("the printer got the follower")
		}
	})
}

func TestJobAheadIsConfirmedOnlyWithEvidence(t *testing.T) {
	for name, onlySent := range map[string]bool{"evidence": false, "no evidence": true} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliverAhead()
			r.offer(r.unit(8, 1, 1))
			r.endSend(device.Sent{Whole: 1, NoPaper: onlySent}, nil)
			r.window.AheadReported(7, device.Outcome{End: device.Completed})
			want := device.JobMark{Attempt: 7, Out: true, OnlySent: onlySent}
			if got := r.s.status().Recent; !slices.Contains(got, want) {
				t.Errorf("recent jobs are %+v, want %+v", got, want)
			}
		})
	}
}

func TestPageCounterConfirmsJobsAheadAfterARestart(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*begun, *device.State)
		want   bool
	}{
		"all pages":             {func(*begun, *device.State) {}, true},
		"one is missing":        {func(_ *begun, s *device.State) { s.Counter-- }, false},
		"one is extra":          {func(_ *begun, s *device.State) { s.Counter++ }, false},
		"the last may be torn":  {func(b *begun, _ *device.State) { b.Flight.Whole-- }, false},
		"a jam":                 {func(b *begun, _ *device.State) { b.Spoiled = true }, false},
		"a broken connection":   {func(b *begun, _ *device.State) { b.Broken = true }, false},
		"the printer restarted": {func(_ *begun, s *device.State) { s.MayHaveRestarted = true }, false},
	} {
		follower := Unit{Attempt: 8, Copy: 1, Page: 1, PerCopy: 3, Run: device.Run{Copies: 1, Pages: 1, Shares: true}}
		b := &begun{Unit: follower, Flight: device.Flight{Whole: 2, Sent: 2}, Follows: true, Ahead: 2, Counts: true, Counter: 100, At: time.Now()}
		state := device.State{Counts: true, Counter: 102}
		c.change(b, &state)
		if out, certain := (&record{Begun: b}).counted(state, time.Now()); certain != c.want || certain && out != 2 {
			t.Errorf("%s: %d pages are out, certain: %v", name, out, certain)
		}
	}
}
