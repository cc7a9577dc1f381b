package emulator

import (
	"slices"
	"time"
)

// PowerOff turns the power off. The sheet that is being printed is torn, the input buffer is lost, and the connection
// is reset. Connections are refused until PowerOn.
func (p *JetDirect) PowerOff() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.powerOff() {
		return
	}
	p.loseCounts()
	p.thermal = newThermal(p)
	p.closeGates()
	for _, s := range p.sessions {
		reset(s.conn)
	}
}

// loseCounts puts the page counter back to its saved value. mu must be held.
func (p *JetDirect) loseCounts() {
	if n := p.options.SavesEvery; n > 0 {
		p.count, p.countedAt = p.count-p.count%n, nil
	}
}

// PowerOn turns the power on. It returns an error where another program has taken the port.
func (p *JetDirect) PowerOn() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.powerOn() {
		return nil
	}
	p.started = time.Now()
	return p.openGates()
}

func (p *JetDirect) closeGates() {
	for _, g := range p.gates {
		g.close()
	}
}

func (p *JetDirect) openGates() error {
	for _, g := range p.gates {
		if err := g.open(); err != nil {
			return err
		}
	}
	return nil
}

// Refuse lets the printer refuse new connections, or accept them again. It returns an error where another program has
// taken the port.
func (p *JetDirect) Refuse(refuse bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case refuse:
		p.closeGates()
		return nil
	case p.off:
		return nil // PowerOn opens the gate
	}
	return p.openGates()
}

// Hang lets the firmware hang, or continue. A printer that hangs does not read, answer or start a page. It keeps its
// connection and finishes the sheet that is being printed.
func (p *JetDirect) Hang(hang bool) { p.press(&p.hung, hang) }

// Reset resets the connection that is being served. What the host had sent is printed.
func (p *JetDirect) Reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.sessions {
		s.breakOff()
		reset(s.conn)
	}
}

// Connected reports whether a connection is being served.
func (p *JetDirect) Connected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.sessions) > 0
}

// Buffered returns the number of bytes in the input buffer.
func (p *JetDirect) Buffered() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.thermal != nil {
		return p.thermal.buffered()
	}
	n := 0
	for _, s := range p.sessions {
		n += len(s.buffer)
	}
	return n
}

// PageCount returns the page counter, as INFO PAGECOUNT does. It counts whole pages over the life of the printer, and
// two for each duplex sheet.
func (p *JetDirect) PageCount() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.shownCount()
}

// addCount adds to the page counter. mu must be held.
func (p *JetDirect) addCount(pages int) {
	p.count += pages
	if lag := p.options.CounterLag; lag > 0 {
		p.countedAt = append(p.countedAt, slices.Repeat([]time.Time{time.Now().Add(lag)}, pages)...)
	}
}

// shownCount returns the page counter. mu must be held.
func (p *JetDirect) shownCount() int {
	p.countedAt = slices.DeleteFunc(p.countedAt, time.Now().After)
	return p.count - len(p.countedAt)
}

// CancelJob cancels the job of the next sheet, as the key on the control panel does. That sheet and the rest of the job
// are dropped, and the job still ends with END (chapter 5, "Job Cancellation").
func (p *JetDirect) CancelJob() { p.press(&p.cancel, true) }

// PaperOut is like [Engine.PaperOut]. It also reports the change to a host that asked for USTATUS DEVICE, and so do the
// methods below.
func (p *JetDirect) PaperOut() { p.press(&p.noPaper, true) }

// PaperIn is [Engine.PaperIn].
func (p *JetDirect) PaperIn() { p.press(&p.noPaper, false) }

// OpenCover is [Engine.OpenCover].
func (p *JetDirect) OpenCover() { p.press(&p.coverOpen, true) }

// CloseCover is [Engine.CloseCover].
func (p *JetDirect) CloseCover() { p.press(&p.coverOpen, false) }

// Jam is [Engine.Jam].
func (p *JetDirect) Jam() { p.change(func() { p.jam(true) }) }

// ClearJam is [Engine.ClearJam].
func (p *JetDirect) ClearJam() { p.change(func() { p.jam(false) }) }

// Offline is [Engine.Offline].
func (p *JetDirect) Offline() { p.press(&p.offline, true) }

// Online is [Engine.Online].
func (p *JetDirect) Online() { p.press(&p.offline, false) }

// Show sets the status that the printer reports instead of "ready". It still prints. The zero Status is "ready" again.
func (p *JetDirect) Show(s Status) { p.change(func() { p.shows = s }) }

func (p *JetDirect) press(flag *bool, to bool) { p.change(func() { *flag = to }) }

// change changes the state of the printer and reports it to a host that asked for it (chapter 7, USTATUS DEVICE).
func (p *JetDirect) change(to func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	to()
	p.cond.Broadcast()
	if p.thermal != nil {
		p.thermal.reader.changed()
	}
	for _, s := range p.sessions {
		if now := p.status(); now.Code != s.reported && s.pjl.status["DEVICE"] != "OFF" {
			s.reported = now.Code
			s.sayLocked(unsolicited("DEVICE", now.lines()...))
		}
		s.signal()
	}
}
