package sim

import "printq/queue"

// countsLabels reports whether this is a label printer with status=zpl&count=on.
func (p *plainPrinter) countsLabels() bool { return p.w.plan.Labels && p.class == queue.Counted }

// quantity returns by how much a unit raises the counter.
func (p *plainPrinter) quantity(unit int) int {
	if p.countsLabels() {
		return 1 + unit%3
	}
	return 1
}

// bootID changes with each restart.
func (p *plainPrinter) bootID() string { return p.restarts.bootedAt.String() }

// spoilLabel is called when the power fails. The last label of a batch may be counted, and only half printed.
func (p *plainPrinter) spoilLabel() {
	if !p.countsLabels() || !p.printing || len(p.buffer) == 0 || p.w.oneIn(2) {
		return
	}
	last := p.buffer[0]
	p.buffer, p.printing, last.torn = p.buffer[1:], false, true
	p.printed(last)
}
