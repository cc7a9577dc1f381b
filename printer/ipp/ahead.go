package ipp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/printer/device"
)

// This file lets several jobs be in the printer at once.

const (
	// defaultWindow keeps a printer running that has five sheets in its paper path.
	defaultWindow = 6
	// maxWindow is how many sheets the log lets into a printer.
	maxWindow = 8
)

var errCannotFollow = fmt.Errorf("%w: the job has to wait for the earlier ones", device.ErrUsed)

// A jobList holds what Get-Jobs has returned.
type jobList struct {
	open, ended []*jobStatus
	noHistory   bool // the printer refuses to list ended jobs
}

// A capacity is what a printer has shown about how many jobs it can be trusted with.
type capacity struct {
	takes   int  // jobs that it takes at once and prints in order; 0: no limit has shown
	keeps   int  // ended jobs that it is believed to remember; 0: not known yet
	first   int  // ID of the oldest open job when its history was last empty
	forgets bool // it has lost a job, and not shown a long history since
}

// noteHistory takes the list from just before the job with this ID was created. No attribute tells how many ended jobs a printer
// keeps (RFC 8011 §5.3.7.2). Once it has dropped one, it is trusted with as many as it lists, so that all are still there after a failover.
func (c *capacity) noteHistory(l jobList, id int) {
	if len(l.ended) == 0 {
		c.first = id
		for _, s := range l.open {
			c.first = min(c.first, s.id)
		}
	}
	c.keeps, c.forgets = len(l.ended), c.forgets && len(l.ended) < maxWindow
	whole := len(l.ended) == 0 || slices.ContainsFunc(l.ended, func(s *jobStatus) bool { return s.id == max(c.first, 1) })
	if whole && !c.forgets && !l.noHistory {
		c.keeps = maxWindow
	}
}

// noteBusy takes the result of a request for a job behind that many others.
func (c *capacity) noteBusy(err error, others int) {
	if errors.Is(err, device.ErrUsed) && others > 0 {
		c.takes = others
	}
}

// room returns device.Sent.Room for a job with this status. A job that is held or stopped could be overtaken.
func (m *monitor) room(s *jobStatus) int {
	c := m.printer.capacity
	n := min(cmp.Or(m.printer.address.Window, defaultWindow), cmp.Or(c.takes, maxWindow), c.keeps)
	if n < 2 || !m.delivery.accepted || !s.inLine() || s.isEmpty() || !m.capabilities.keepsOrder() {
		return 0
	}
	return n
}

func (s *jobStatus) inLine() bool { return !s.gone && (s.state == pending || s.state == processing) }

// keepsOrder reports whether jobs of one page come out as one sheet each and in order, as far as the printer tells. A CUPS queue may be a
// class, or retry a job after later ones. It also sends one job at a time, so little would be gained.
func (c *capabilities) keepsOrder() bool {
	banner := slices.ContainsFunc(c.texts("job-sheets-default"), func(s string) bool { return s != "none" })
	return !c.isCUPS() && !banner && len(c.values("output-device-supported")) < 2
}

// checkLine returns an error unless the printer has jobs that this process knows, and all are on their way to the paper.
func (p *Printer) checkLine(ctx context.Context, l jobList) error {
	ours := slices.DeleteFunc(slices.Clone(l.open), func(s *jobStatus) bool {
		return !slices.ContainsFunc(p.deliveries, func(d *delivery) bool { return d.accepted && d.title == s.name })
	})
	if len(ours) == 0 || slices.ContainsFunc(ours, func(s *jobStatus) bool { return !s.inLine() }) {
		return errCannotFollow
	}
	// The list is in the order of printing (RFC 8011 §4.2.6.2). LPrint takes the newest of the jobs that wait, which shows only with two.
	if !slices.IsSortedFunc(ours, func(a, b *jobStatus) int { return cmp.Compare(a.id, b.id) }) {
		p.capacity.takes = 1
		return errCannotFollow
	}
	if len(ours) == 1 && ours[0].state == pending && len(l.open) > 1 {
		return errCannotFollow
	}
	g, err := p.getState(ctx)
	if err != nil {
		return err
	}
	if troubleOf(g).Reason != "" && !p.capabilities.works(g) {
		return errCannotFollow
	}
	if accepting, found := g.boolean("printer-is-accepting-jobs"); found && !accepting {
		p.capacity.takes = len(ours)
		return errCannotFollow
	}
	return nil
}

func (m *monitor) addOthers(ctx context.Context) error {
	for _, s := range m.remote.Others {
		other, err := m.printer.monitor(ctx, s)
		if err != nil {
			return err
		}
		other.watched, m.others = true, append(m.others, other)
	}
	return nil
}

// watchOthers reports the other jobs that have ended, the oldest first. Those behind one that prints are asked for only if nothing has
// happened for a while.
func (m *monitor) watchOthers(ctx context.Context) error {
	lively := m.waiting == "" && time.Since(m.changed) < m.printer.options.Patience
	for i := 0; i < len(m.others) && m.waiting != connecting; {
		other := m.others[i]
		now, err := other.poll(ctx)
		if err != nil {
			return ctx.Err() // it must not cut this job's document off, and shows again when that job is followed
		}
		if o := other.end(ctx, now); o.End != device.Open && ctx.Err() == nil {
			m.remote.OtherEnded(other.remote.Job.Attempt, o)
			m.others, m.changed = slices.Delete(m.others, i, i+1), time.Now()
		} else {
			i++
			if lively && now != nil && now.state == processing {
				break
			}
		}
	}
	if lively && len(m.remote.Others) > 0 {
		m.interval = m.printer.options.PollMin
	}
	return nil
}
