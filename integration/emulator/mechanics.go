package emulator

import "time"

// Mechanics describe how a printer moves paper. With the zero value, it prints one sheet at a time and reports it at once.
type Mechanics struct {
	// PathTime is the time from the start of a sheet until it is out. A sheet starts every PageTime, so several are under way, also
	// of different jobs. When the power fails, the first of them is torn and the others never come out. A jam holds them. They
	// still come out if the printer stops for another reason. Thermal printers ignore PathTime.
	PathTime time.Duration
	// StartTime is the time that the engine takes to start from rest. A thermal printer comes to rest when it stops or its buffer runs
	// dry. Other printers do when the paper path is empty, which is after every sheet unless PathTime exceeds PageTime.
	StartTime time.Duration
	// StatusLag is the time until the status of the printer and of the job shows that a sheet is out. It does not delay errors or
	// the page counter, which has Options.CounterLag.
	StatusLag time.Duration
	// SaysReady makes the PJL status "ready" while the printer prints.
	SaysReady bool
}

// A movingSheet is a sheet that has started.
type movingSheet struct {
	pages []Page
	out   time.Time // by the engine's clock; zero without a paper path
	count func()    // called with mu held when the sheet is out
}

// Starts returns how often the engine has started from rest.
func (e *Engine) Starts() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.starts
}

// Jam holds the sheets that are under way, and starts no other. The jam outlasts a power failure.
func (e *Engine) Jam() { e.lockAndJam(true) }

// ClearJam lets the sheets move on. None is lost, as with a printer that has jam recovery.
func (e *Engine) ClearJam() { e.lockAndJam(false) }

func (e *Engine) lockAndJam(jammed bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.jam(jammed)
}

// jam begins or ends a jam. mu must be held, as for all methods below.
func (e *Engine) jam(jammed bool) {
	now := e.clock()
	e.jammed, e.jammedAt, e.jamTime = jammed, now, time.Since(now)
	e.cond.Broadcast()
}

// clock returns the time by which the paper moves. It stands still during a jam.
func (e *Engine) clock() time.Time {
	if e.jammed {
		return e.jammedAt
	}
	return time.Now().Add(-e.jamTime)
}

// moveUntil waits until the clock has reached a time and there is no jam, or until the power fails.
func (e *Engine) moveUntil(boot int, t time.Time) {
	for e.boot == boot && (e.jammed || e.clock().Before(t)) {
		if e.jammed {
			e.cond.Wait()
		} else {
			e.sleep(t.Sub(e.clock()))
		}
	}
}

// sleep waits with mu unlocked. A power failure ends it early.
func (e *Engine) sleep(d time.Duration) {
	dead := e.dead
	e.mu.Unlock()
	defer e.mu.Lock()
	select {
	case <-time.After(d):
	case <-dead:
	}
}

// startUp starts the engine from rest.
func (e *Engine) startUp() {
	e.running, e.nextFeed = true, e.clock().Add(e.mechanics.StartTime)
	e.starts++
	e.moveUntil(e.boot, e.nextFeed)
}

// restIfEmpty stops the engine unless a sheet is under way.
func (e *Engine) restIfEmpty() { e.running = e.running && (e.sheet != nil || len(e.path) > 0) }

// awaitFeed waits until a sheet can start. It returns false if the power fails or stop returns true before then.
func (e *Engine) awaitFeed(boot int, stop func() bool) bool {
	for e.boot == boot {
		switch {
		case stop != nil && stop():
			e.restIfEmpty()
			return false
		case e.stopped(), e.sheet != nil && e.mechanics.PathTime == 0:
			e.restIfEmpty()
			e.cond.Wait()
		case !e.running:
			e.startUp()
		case e.clock().Before(e.nextFeed):
			e.moveUntil(boot, e.nextFeed)
		default:
			return true
		}
	}
	return false
}

// enterPath puts a sheet into the paper path. A goroutine moves the path for as long as it has sheets.
func (e *Engine) enterPath(boot int, s movingSheet) {
	if e.path = append(e.path, s); len(e.path) > 1 {
		return
	}
	e.sheet = s.pages
	e.serving.Go(func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		for e.boot == boot && len(e.path) > 0 {
			if e.deliver(boot, e.path[0]); e.boot == boot {
				e.path = e.path[1:]
				e.restIfEmpty()
			}
		}
	})
}

// holdReports makes afterPaper wait for one more sheet.
func (e *Engine) holdReports() {
	if e.mechanics.PathTime > 0 || e.mechanics.StatusLag > 0 {
		e.unreported = append(e.unreported, nil)
	}
}

// afterPaper calls report with mu held, once the status shows all sheets that have started. A power failure drops the call.
func (e *Engine) afterPaper(report func()) {
	if last := len(e.unreported) - 1; last >= 0 {
		e.unreported[last] = append(e.unreported[last], report)
		return
	}
	report()
}

// releaseReports lets the status show a sheet that has come out, after StatusLag.
func (e *Engine) releaseReports(boot int) {
	release := func() {
		if e.boot != boot || len(e.unreported) == 0 {
			return
		}
		reports := e.unreported[0]
		e.unreported = e.unreported[1:]
		for _, report := range reports {
			report()
		}
		e.cond.Broadcast()
	}
	if e.mechanics.StatusLag == 0 {
		release()
		return
	}
	e.serving.Go(func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.sleep(e.mechanics.StatusLag)
		release()
	})
}
