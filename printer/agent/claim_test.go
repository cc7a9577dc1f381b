package agent

import (
	"cmp"
	"testing"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/queue"
)

func TestClaimDiscardsOnlyItsUnwantedJob(t *testing.T) {
	for name, c := range map[string]struct {
		cluster  string
		unwanted uint64
		want     bool
	}{
		"this job":        {"c", 7, true},
		"an earlier job":  {"c", 6, false},
		"another cluster": {"other", 7, false},
	} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliver(r.unit(7, 1, 3))
			_, err := r.s.open(t.Context(), Open{Token: newerToken, Cluster: c.cluster, Unwanted: c.unwanted, Discard: true}, "")
			if got := wait.Closed(r.window.Discard); got != c.want {
				t.Errorf("discarded: %v, want %v (%v)", got, c.want, err)
			}
		})
	}
}

func TestCloseDiscardsOnlyForTheCurrentClaim(t *testing.T) {
	for name, c := range map[string]struct {
		token Token
		epoch string
		want  bool
	}{
		"current claim": {token: currentToken, want: true},
		"older token":   {token: olderToken},
		"another epoch": {token: currentToken, epoch: "other"},
	} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliver(r.unit(7, 1, 3))
			_, err := r.s.close(t.Context(), Close{Token: c.token, Epoch: cmp.Or(c.epoch, r.epoch), Attempt: 7, Discard: true})
			if got := wait.Closed(r.window.Discard); got != c.want {
				t.Errorf("discarded: %v, want %v (%v)", got, c.want, err)
			}
		})
	}
}

func TestOnlyNewClaimStopsFollowers(t *testing.T) {
	for name, token := range map[string]Token{"same claim": currentToken, "new claim": newerToken} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			task := r.deliverAhead()
			_, err := r.s.open(t.Context(), Open{Token: token, Cluster: "c", Unwanted: 6, Discard: true}, "")
			if got := task.takesFollower(); got != (token == currentToken) {
				t.Errorf("the task takes followers: %v (%v)", got, err)
			}
		})
	}
}

// The counter shows that an interrupted page is not out. That reading is void if the state changes while the printer is asked.
func TestChangeWhileCounterIsRead(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*manualRig)
		want   Mark
	}{
		"none":        {func(*manualRig) {}, Mark{Closed: true}},
		"task begins": {func(r *manualRig) { r.s.task = &task{} }, Mark{Attempt: 7, Unclear: true}},
		"attempt is closed": {func(r *manualRig) {
			_, err := r.s.close(r.t.Context(), Close{Token: currentToken, Epoch: r.epoch, Attempt: 7})
			if err != nil || !r.connected {
				r.t.Errorf("close: %v; the connection in use is still open: %v", err, r.connected)
			}
		}, Mark{Attempt: 7, Unclear: true, Closed: true}},
	} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliver(r.unit(7, 1, 3))
			r.endSend(device.Sent{Unclear: true}, device.ErrUnclear)
			r.state.Counts, r.onOpen = true, func() { c.change(r) }
			r.must(r.s.settle(t.Context(), Open{}, ""))
			if got := r.s.status().Mark; got != c.want {
				t.Errorf("the mark is %+v, want %+v", got, c.want)
			}
		})
	}
}

// deliverToLaser leaves the first page of attempt 7 unreported inside a laser without a counter.
func (r *manualRig) deliverToLaser() {
	r.state, r.ready = device.State{Class: queue.Blind, Reports: true, Options: device.Choices{PJL: true}}, device.Readiness{}
	r.claim()
	r.watches, r.unreported = true, true
	r.deliver(r.unit(7, 1, 3))
	r.endSend(device.Sent{Whole: 1, Out: 1}, nil)
}

func TestClaimKeepsLaserConnectionOnlyToContinue(t *testing.T) {
	for name, c := range map[string]struct {
		open   Open
		uri    string
		change func(*Server)
		want   bool
	}{
		"job continues":      {want: true},
		"pages are awaited":  {open: Open{InFlight: true}},
		"job is discarded":   {open: Open{Discard: true}},
		"printer is adopted": {open: Open{Adopt: true}},
		"job was given back": {open: Open{Printable: true}},
		"URI has changed":    {uri: "other"},
		"page was cut off":   {change: func(s *Server) { s.forced = true }},
		"page is unclear":    {change: func(s *Server) { s.store.record.Begun = &begun{Unit: s.last.unit} }},
		"pages were lost":    {change: func(s *Server) { s.store.record.Risk.Raise(7, risk.Dropped) }},
	} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliverToLaser()
			if c.change != nil {
				c.change(r.s)
			}
			r.must(r.s.settle(t.Context(), c.open, c.uri))
			if r.connected != c.want {
				t.Errorf("the connection is kept: %v, want %v", r.connected, c.want)
			}
		})
	}
}

func TestLeavingLaserWithUnreportedPage(t *testing.T) {
	for name, force := range map[string]bool{"cancel": false, "forced cancel": true} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliverToLaser()
			state, err := r.s.close(t.Context(), Close{Token: currentToken, Epoch: r.epoch, Attempt: 7, Discard: true, Force: force})
			r.must(err)
			if r.connected == force || state.Risk.Of(7) != risk.None {
				t.Errorf("the connection is kept: %v; the risk is %+v", r.connected, state.Risk)
			}
		})
	}
	runManual(t, "job is still wanted", func(t *testing.T, r *manualRig) {
		r.deliverToLaser()
		r.s.release()
		if got := r.s.status().Risk.Of(7); got != risk.Dropped {
			t.Errorf("the risk is %v, want %v", got, risk.Dropped)
		}
	})
}
