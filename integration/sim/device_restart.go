package sim

import (
	"time"

	"printq/printer/device"
	"printq/queue"
)

// restarts is how a counted printer comes back from a power failure (rule R20).
type restarts struct {
	// savesEvery is at which multiples it saves its counter; 0: after each page. Only printers that lose counts take as
	// long to boot as real ones, because the others could do no harm, and would only slow the run down.
	savesEvery uint64
	hasAgent   bool          // it tells its uptime
	bootedAt   time.Duration // in the future while it boots
	// What each driver has seen of it. In production the driver's device keeps that.
	watches map[*deviceHandler]*device.Watch
}

func newRestarts(number int) restarts {
	return restarts{
		savesEvery: []uint64{0, 3, 10}[number/4%3], hasAgent: number/12%2 == 0, bootedAt: -time.Hour,
		watches: map[*deviceHandler]*device.Watch{},
	}
}

// restart is called when the power fails.
func (p *plainPrinter) restart() {
	r := &p.restarts
	r.bootedAt = p.w.now
	if r.savesEvery == 0 {
		return
	}
	r.bootedAt += p.w.between(2*device.BootTime, 3*device.BootTime)
	if p.printing && len(p.buffer) > 0 && p.w.oneIn(2) { // the page comes out, and is not reported
		last := p.buffer[0]
		p.buffer, last.link = p.buffer[1:], nil
		p.printed(last)
	}
	if lost := (p.counter - initialCounter) % r.savesEvery; p.counter > initialCounter && lost > 0 {
		p.counter -= lost
		p.w.counts.add("fault: printer restarted and lost counts")
	}
}

func (p *plainPrinter) booting() bool { return p.w.now < p.restarts.bootedAt }

func (p *plainPrinter) watchOf(h *deviceHandler) *device.Watch {
	if p.restarts.watches[h] == nil {
		p.restarts.watches[h] = &device.Watch{}
	}
	return p.restarts.watches[h]
}

// dialed notes the sign of life that an accepted connection is, even if it has to wait for its turn.
func (p *plainPrinter) dialed(h *deviceHandler, m *member) {
	if p.class == queue.Counted && !p.tray.down && !m.cutFrom(p.tray) {
		p.watchOf(h).Seen(epoch.Add(p.w.now))
	}
}

// tellRestart adds to the answer to an Open what package stream finds out about a restart.
func (p *plainPrinter) tellRestart(h *deviceHandler, o device.Opening, s *device.State) {
	if p.class != queue.Counted || !o.InFlight {
		return
	}
	if o.Batch != nil && o.Batch.BootID != "" {
		s.MayHaveRestarted = o.Batch.BootID != p.bootID()
		p.w.counts.add("label in flight at a new claim")
		return
	}
	watch := p.watchOf(h)
	watch.Seen(epoch.Add(p.w.now))
	if watch.OnSince(o.Since) {
		p.w.counts.add("printer answered too soon to have restarted")
		return
	}
	s.MayHaveRestarted = true
	if p.restarts.hasAgent {
		s.Uptime = p.w.now - p.restarts.bootedAt
	}
}
