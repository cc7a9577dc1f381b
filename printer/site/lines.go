package site

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/printer/site/tunnel"
)

// The pause before a tunnel is tried again doubles from firstPause to maxPause, and is up to half less. After a tunnel that has lasted for
// steady it begins anew.
const (
	firstPause = 200 * time.Millisecond
	maxPause   = 12 * time.Second
	steady     = 5 * time.Second
)

// patientTries is the number of tries after which the pause is some seconds. A member that has just died gets no more than these: thousands
// of agents that ask for it at the other members would keep those from taking over.
const patientTries = 5

// errConnecting is why there is no tunnel before the first try.
var errConnecting = errors.New("connecting")

// keepLines keeps a tunnel to each member of the roster until ctx ends.
func (a *Agent) keepLines(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	handler, kept := a.handler(), map[uint64]context.CancelFunc{}
	for ctx.Err() == nil {
		a.mu.Lock()
		members := a.enrolment.Roster.Members
		for id, cancel := range kept {
			if !slices.ContainsFunc(members, func(m tunnel.Member) bool { return m.ID == id }) {
				cancel()
				delete(kept, id)
				delete(a.lines, id)
			}
		}
		for _, m := range members {
			if kept[m.ID] == nil {
				var own context.Context
				own, kept[m.ID] = context.WithCancel(ctx)
				a.lines[m.ID] = errConnecting
				running.Go(func() { a.keepLine(own, m.ID, handler) })
			}
		}
		a.mu.Unlock()
		_ = wait.For(ctx, a.changed)
	}
}

// keepLine keeps a tunnel to one member until ctx ends.
func (a *Agent) keepLine(ctx context.Context, member uint64, handler http.Handler) {
	direct := false // the last tunnel went to the member's own address
	var last tunnel.Welcome
	for failures, turn := 0, 0; ; failures, turn = failures+1, turn+1 {
		back := a.lineBack()
		line, own, err := a.dial(ctx, member, turn, direct)
		switch {
		case err == nil:
			began := time.Now()
			last = line.Welcome
			a.note(ctx, member, nil)
			line.Serve(ctx, handler, a.logger)
			back = a.lineBack()
			err = errEnded
			direct = own
			turn = -1
			if time.Since(began) >= steady {
				failures = -1
			}
		case errors.As(err, new(tunnel.Refusal)) && a.Status().Connected == 0: // else it may only be that member's version
			a.heads.dismiss(ctx)
		case errors.Is(err, tunnel.ErrNoRelay):
			failures = max(failures, patientTries)
		}
		a.note(ctx, member, err)
		delay := min(firstPause<<min(max(failures, 0), 10), maxPause)
		select {
		case <-ctx.Done():
			return
		case <-back: // a leader that had to wait for its tunnel would hand over
			_ = wait.Sleep(ctx, min(delay, time.Second))
		case <-time.After(delay - rand.N(delay/2)): // by now, the tunnels that end with this one have ended
		}
		if rest := min(last.Rest, maxPause) - delay; rest > firstPause && a.seemsDead(member, last.Via) && wait.Sleep(ctx, rest-rand.N(rest/2)) != nil {
			return
		}
	}
}

// lineBack returns a channel that is closed when the agent next gets a tunnel after having none.
func (a *Agent) lineBack() <-chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.back
}

// seemsDead reports whether a member itself is why its tunnel has ended: the line works, and so does any member that relayed it.
func (a *Agent) seemsDead(member, via uint64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	for other, err := range a.lines {
		if err == nil && (via == member || via == other) {
			return true
		}
	}
	return false
}

// dial asks for a member at the address whose turn it is, and reports whether that is its own. If that has worked, the others have their turns
// only while it does not: a tunnel should not stay behind another member, which may hang.
func (a *Agent) dial(ctx context.Context, member uint64, turn int, direct bool) (_ *tunnel.Line, own bool, _ error) {
	a.mu.Lock()
	e := a.enrolment
	a.mu.Unlock()
	dialer := a.dialer
	dialer.Authority = [32]byte(e.Authority)
	addresses := e.addresses(a.options, member)
	follows := e.Follow && len(a.options.Addresses) == 0
	if !follows {
		turn += slices.IndexFunc(e.Roster.Members, func(m tunnel.Member) bool { return m.ID == member }) + len(addresses) // not all at one address
	} else if direct {
		began := time.Now()
		line, err := a.dialAt(ctx, dialer, addresses[0], member)
		if refused := time.Since(began) < steady; err == nil || refused && turn < patientTries || turn%len(addresses) == 0 {
			return line, true, err
		}
	}
	line, err := a.dialAt(ctx, dialer, addresses[turn%len(addresses)], member)
	return line, follows && turn%len(addresses) == 0, err
}

// dialAt asks for a member at one address. If it is not known there, the agent takes the roster of whichever member answers: all that it
// knows may be gone.
func (a *Agent) dialAt(ctx context.Context, dialer tunnel.Dialer, address string, member uint64) (*tunnel.Line, error) {
	hello := tunnel.Hello{Software: a.options.Version, Start: a.start}
	line, err := dialer.Dial(ctx, address, member, hello)
	if !errors.Is(err, tunnel.ErrNoMember) {
		return line, err
	}
	other, failed := dialer.Dial(ctx, address, 0, hello)
	if failed != nil {
		return nil, failed
	}
	other.Close()
	a.takeRoster(other.Roster)
	return nil, err
}

// note records why there is no tunnel to a member, or nil. It logs changes, but not each try.
func (a *Agent) note(ctx context.Context, member uint64, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if ctx.Err() != nil {
		return
	}
	if err == nil && !slices.Contains(slices.Collect(maps.Values(a.lines)), nil) {
		close(a.back)
		a.back = make(chan struct{})
	}
	before := a.lines[member]
	a.lines[member] = err
	switch {
	case err == nil:
		a.logger.Info("connected", "site", a.enrolment.Site, "member", member)
	case weight(err) > weight(before):
		a.logger.Warn("not connected", "site", a.enrolment.Site, "member", member, "err", err)
	case weight(err) < weight(before): // keep what says more
		a.lines[member] = before
	}
}

// errEnded is why there is no tunnel between its end and the next try.
var errEnded = errors.New("the connection has ended")

// weight returns how much a problem says about what has to be done.
func weight(err error) int {
	switch {
	case err == nil, errors.Is(err, errConnecting):
		return 0
	case errors.Is(err, errEnded):
		return 1
	case errors.As(err, new(tunnel.Refusal)), errors.Is(err, tunnel.ErrOtherCluster):
		return 3
	}
	return 2
}

// A Status says how an agent is.
type Status struct {
	Site string
	// Connected is to how many of the Members it has a tunnel.
	Connected, Members int
	// Problem says why one is missing. It is empty if none is, or none has been tried yet.
	Problem string
}

// Status may be called at any time.
func (a *Agent) Status() Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	s, worst := Status{Site: a.enrolment.Site, Members: len(a.enrolment.Roster.Members)}, 0
	for _, id := range slices.Sorted(maps.Keys(a.lines)) {
		if err := a.lines[id]; err == nil {
			s.Connected++
		} else if weight(err) > worst {
			s.Problem, worst = err.Error(), weight(err)
		}
	}
	return s
}

func (a *Agent) serveRoster(w http.ResponseWriter, r *http.Request) {
	const maxRoster = 64 << 10
	var roster tunnel.Roster
	if err := json.NewDecoder(io.LimitReader(r.Body, maxRoster)).Decode(&roster); err != nil {
		http.Error(w, "read the roster: "+err.Error(), http.StatusBadRequest)
		return
	}
	a.takeRoster(roster)
	w.WriteHeader(http.StatusNoContent)
}

// takeRoster goes on with a roster even if it cannot be saved: the next member sends it again after a restart.
func (a *Agent) takeRoster(roster tunnel.Roster) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.enrolment.learn(roster) {
		return
	}
	wait.Signal(a.changed)
	path := filepath.Join(a.options.Dir, siteFile)
	if saved, err := readEnrolment(path); err != nil || !bytes.Equal(saved.Seed, a.enrolment.Seed) {
		return // the computer has joined anew
	}
	if err := a.enrolment.write(path); err != nil {
		a.logger.Warn("cannot save the list of members", "err", err)
	}
}
