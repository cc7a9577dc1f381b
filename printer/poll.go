package printer

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// Polling is beside the Core and its rules. Only a device that has answered its claim and has nothing to do is polled; the
// Core keeps trying all others anyway. An operation interrupts the poll, and begins when that has closed its connection.

const (
	// maxPolls is how many polls may be under way. Most of them wait for printers that are off.
	maxPolls = 128
	// maxPollTick is the longest time between two searches for devices that are due.
	maxPollTick = 500 * time.Millisecond
	// confirmShare is the share of the interval after which bad news is checked again.
	confirmShare = 8
)

// A polling is the state of polling one device under one URI. The loop owns it.
type polling struct {
	uri         string
	due         time.Time // zero: not planned yet
	unsupported bool
	forgotten   uint64 // the term in which its condition was withdrawn
	news        newsFilter
}

// A poll is under way.
type poll struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when it no longer uses the device
}

// interrupt ends a poll, which may be nil, and returns a function that waits until it has.
func (p *poll) interrupt() (wait func()) {
	if p == nil {
		return func() {}
	}
	p.cancel()
	return func() { <-p.done }
}

// tickPolls makes the loop poll until the leadership ends.
func (d *Driver) tickPolls(ctx context.Context) {
	ticker := time.NewTicker(min(d.options.Poll/confirmShare, maxPollTick))
	defer ticker.Stop()
	for allowed := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if allowed = allowed || d.options.Version() >= queue.FleetVersion; allowed {
			d.post((*loop).startPolls)
		}
	}
}

func (l *loop) startPolls() {
	now := time.Now()
	for _, w := range l.workers {
		if l.polls == maxPolls {
			return
		}
		if w.poll != nil || w.polling.due.After(now) || !w.core.idle() || w.core.options.noPoll || w.polling.unsupported {
			continue
		}
		if w.polling.due.IsZero() && w.core.drive.Condition != nil { // the log knows it: there is no hurry
			w.polling.due = now.Add(rand.N(l.options.Poll))
		} else if p, ok := w.device.(device.Poller); ok && w.uri == w.core.drive.URI {
			l.startPoll(w, p)
		}
	}
}

func (l *loop) startPoll(w *worker, p device.Poller) {
	ctx, cancel := context.WithCancel(l.ctx)
	own, term := &poll{cancel, make(chan struct{})}, l.term
	w.poll = own
	l.polls++
	l.running.Go(func() {
		found, err := (*queue.Condition)(nil), error(device.ErrUsed)
		if l.log.Leads(term) {
			found, err = p.Poll(ctx)
		}
		close(own.done)
		l.post(func(l *loop) {
			w.poll = nil
			l.polls--
			if ctx.Err() == nil {
				l.polled(w, found, err)
			} else { // it must not get in the way of each job of a series
				w.polling.due = time.Now().Add(l.options.Poll / confirmShare)
			}
			cancel()
		})
	})
}

// polled records what a poll has found if it is news, and plans the next one.
func (l *loop) polled(w *worker, found *queue.Condition, err error) {
	now, interval, p, logged := time.Now(), l.options.Poll, &w.polling, w.core.drive.Condition
	if p.due.IsZero() { // devices that were added together are polled apart from now on
		p.due = now.Add(interval/2 + rand.N(interval))
	} else {
		p.due = now.Add(interval - interval/10 + rand.N(interval/5))
	}
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		p.unsupported = true
		return
	case errors.Is(err, device.ErrUsed):
		return
	case err != nil:
		found = offline(logged, err)
	default:
		found = tidy(found)
	}
	if p.news.isNews(now, interval, logged, found) {
		l.observe(w, found)
	} else if p.news.suspected != nil {
		p.due = now.Add(interval / confirmShare)
	}
	if w.core.recovered(found) {
		l.step(w)
	}
}

// observe proposes a condition. If that gets lost, the next poll finds the same difference.
func (l *loop) observe(w *worker, c *queue.Condition) {
	l.log.Decide(l.term, &queuepb.Command{Term: l.term, Body: &queuepb.Command_Observe{Observe: &queuepb.Observe{Device: w.core.drive.Device, Condition: c}}})
}

// updatePolling starts anew after a change of the URI, and withdraws a condition that nobody keeps up to date.
func (l *loop) updatePolling(w *worker) {
	drive := &w.core.drive
	if w.polling.uri != drive.URI {
		w.poll.interrupt()
		w.polling = polling{uri: drive.URI}
	}
	if l.options.Poll == 0 && w.core.leads && drive.Condition != nil && w.polling.forgotten != l.term {
		w.polling.forgotten = l.term
		l.observe(w, nil)
	}
}

// disprove withdraws what an operation that succeeded has shown to be out of date. The next poll follows soon.
func (l *loop) disprove(w *worker, op *Operation, r Result) {
	logged := w.core.drive.Condition
	if r.Err != nil || op.Kind == CountPages || !w.core.current(op) || l.options.Poll == 0 || !queue.Blocked(logged) {
		return
	}
	w.polling.due = time.Now()
	printed := r.Sent.Out > op.From || r.Outcome.End == device.Completed
	if logged.Reasons[0] == queue.Offline || printed && logged.Source != device.BySNMP { // a blind printer takes jobs without paper
		l.observe(w, &queue.Condition{
			Source: logged.Source, Supplies: logged.Supplies, Reasons: slices.DeleteFunc(slices.Clone(logged.Reasons), queue.Blocking),
		})
	}
}

// idle reports whether the device has answered the live claim, and nothing is to be done there.
func (c *Core) idle() bool {
	d := &c.drive
	return c.leads && !c.drain && c.op == nil && d.Work == nil && d.Closing == 0 && d.Resumed && !d.Stopped &&
		c.session.token == d.Token && !c.session.broken
}

// recovered ends the trouble that a job has left behind, if a poll shows that it is over, and reports whether it did.
func (c *Core) recovered(found *queue.Condition) bool {
	tells := found.Source != device.ByConnect || c.trouble.reason == reasonConnecting
	if !c.idle() || !queue.Blocking(c.trouble.reason) || queue.Blocked(found) || !tells {
		return false
	}
	c.trouble, c.retry = trouble{}, backoff{}
	return true
}
