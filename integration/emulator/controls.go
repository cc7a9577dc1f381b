package emulator

// PaperOut removes the paper. The page that is being printed still comes out.
func (e *Engine) PaperOut() { e.set(&e.noPaper, true) }

// PaperIn adds paper.
func (e *Engine) PaperIn() { e.set(&e.noPaper, false) }

// OpenCover opens the cover. The page that is being printed still comes out.
func (e *Engine) OpenCover() { e.set(&e.coverOpen, true) }

// CloseCover closes the cover.
func (e *Engine) CloseCover() { e.set(&e.coverOpen, false) }

// Offline takes the printer offline. It still receives data, but does not start another page.
func (e *Engine) Offline() { e.set(&e.offline, true) }

// Online takes the printer online again.
func (e *Engine) Online() { e.set(&e.offline, false) }

func (e *Engine) set(flag *bool, to bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	*flag = to
	e.cond.Broadcast()
}

// stopped reports whether the printer starts no other page. mu must be held.
func (e *Engine) stopped() bool { return e.noPaper || e.coverOpen || e.offline || e.hung || e.jammed }

// powerOff tears the sheet that is being printed and loses everything in memory. It reports whether the power was on.
// mu must be held.
func (e *Engine) powerOff() bool {
	if e.off {
		return false
	}
	e.off = true
	e.boot++
	close(e.dead)
	if e.sheet != nil {
		e.addPages(e.sheet, true)
		e.sheet = nil
	}
	e.path, e.unreported, e.running = nil, nil, false
	e.cond.Broadcast()
	return true
}

// powerOn starts the printer. It does not hang any more, but still has no paper if it had none. mu must be held.
func (e *Engine) powerOn() bool {
	if !e.off {
		return false
	}
	e.off, e.hung, e.offline = false, false, false
	e.dead = make(chan struct{})
	e.cond.Broadcast()
	return true
}

// A Status is the state that a printer shows, with the codes of PJL (appendix D).
type Status struct {
	Code    int
	Display string
	Online  bool
}

// Status returns the state of the printer. Where several conditions hold, it is the most serious one.
func (e *Engine) Status() Status {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.status()
}

func (e *Engine) status() Status {
	switch {
	case e.coverOpen:
		return Status{40021, "12 PRINTER OPEN", false}
	case e.jammed:
		return Status{40022, "13 PAPER JAM", false}
	case e.noPaper:
		return Status{41002, "11 PAPER OUT", false} // 41xxx: a tray is empty
	case e.offline:
		return Status{10002, "00 OFFLINE", false}
	case e.mechanics.SaysReady:
	case e.sheet != nil, len(e.unreported) > 0, e.running && e.mechanics.StartTime > 0:
		return Status{10023, "02 PRINTING", true}
	case e.shows.Code != 0:
		return e.shows
	}
	return Status{10001, "00 READY", true}
}
