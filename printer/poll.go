package printer

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// Polling is independent of the Core and its rules. Only an idle device that has answered its claim is polled, because the Core keeps
// trying all other devices anyway. An operation interrupts a running poll, and begins once the poll has closed its connection.

const (
	// maxPolls is how many polls may be under way in each lane.
	maxPolls = 128
	// maxPollTick is the longest time between two searches for devices that are due.
	maxPollTick = 500 * time.Millisecond
	// The polling interval divided by confirmShare is the delay before a second poll confirms a new fault.
	confirmShare = 8
	// maxRecheck is the longest time between polls of a device that is shown as stopped. Some clients send no jobs to a stopped
	// printer, so only a poll can end that state.
	maxRecheck = 10 * time.Second
)

// A lane is a group of devices with its own limit of polls. A poll of a printer that is off takes seconds, and many of them
// must not keep a refill elsewhere from being noticed.
type lane int

const (
	readyLane   lane = iota
	stoppedLane      // the device answers, but would not print
	offLane
	lanes
)

// A polling is the state of polling one device under one URI. The loop owns it.
type polling struct {
	uri         string
	due         time.Time // zero: not planned yet
	ended       time.Time // when the last poll ended
	unsupported bool
	forgotten   uint64 // the term in which this member withdrew the recorded condition, because polling is off
	news        newsFilter
}

// A poll is one running call of device.Poller.Poll.
type poll struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when the poll no longer uses the device
}

// interrupt cancels the poll, and returns a function that waits until the poll has ended. p may be nil.
func (p *poll) interrupt() (wait func()) {
	if p == nil {
		return func() {}
	}
	p.cancel()
	return func() { <-p.done }
}

// tickPolls makes the loop poll until the leadership ends.
func (d *Driver) tickPolls(ctx context.Context) {
	wait.Every(ctx, min(d.options.Poll/confirmShare, maxPollTick), func() { d.post((*loop).startPolls) })
}

// startPolls polls the devices that are due, first those that have waited longest.
func (l *loop) startPolls() {
	now := time.Now()
	var due []*worker
	for _, w := range l.workers {
		if w.poll != nil || !w.core.idle() || w.core.options.noPoll || w.polling.unsupported || w.uri != w.core.drive.URI || l.siteDisconnected(w) {
			continue
		}
		if w.polling.due.IsZero() && w.core.drive.Condition != nil { // the log has a condition, so the first poll can wait
			w.polling.due = now.Add(rand.N(l.options.Poll))
		}
		again := w.polling.ended.Add(min(l.options.Poll/confirmShare, maxRecheck))
		if !w.polling.due.After(now) || w.core.lane() != readyLane && !again.After(now) {
			due = append(due, w)
		}
	}
	slices.SortFunc(due, func(a, b *worker) int { return a.polling.ended.Compare(b.polling.ended) })
	for _, w := range due {
		switch {
		case w.device == nil, l.polls[w.core.lane()] >= maxPolls:
		case w.core.asksBeforePoll(now):
			l.step(w)
		default:
			l.startPoll(w, w.device)
		}
	}
}

func (l *loop) startPoll(w *worker, p device.Poller) {
	ctx, cancel := context.WithCancel(device.WithWitness(l.ctx, device.Witness{LateReset: l.lateResetsOf(w)}))
	own := &poll{cancel, make(chan struct{})}
	term := l.term
	lane := w.core.lane()
	w.poll = own
	l.polls[lane]++
	l.running.Go(func() {
		found, err := (*queue.Condition)(nil), error(device.ErrUsed)
		if l.log.Leads(term) {
			found, err = p.Poll(ctx)
		}
		close(own.done)
		l.post(func(l *loop) {
			w.poll, w.polling.ended = nil, time.Now()
			l.polls[lane]--
			if ctx.Err() == nil {
				l.polled(w, found, err)
			} else { // an operation interrupted the poll; wait, so that polls do not delay each job of a series
				w.polling.due = time.Now().Add(l.options.Poll / confirmShare)
			}
			cancel()
		})
	})
}

// polled records a poll's result if the newsFilter finds it worth a log entry, and schedules the next poll.
func (l *loop) polled(w *worker, found *queue.Condition, err error) {
	now := time.Now()
	interval := l.options.Poll
	p := &w.polling
	logged := w.core.drive.Condition
	if p.due.IsZero() { // spread out the polls of devices that were added together
		p.due = now.Add(interval/10 + rand.N(interval))
	} else {
		p.due = now.Add(interval - interval/10 + rand.N(interval/5))
	}
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		p.unsupported = true
		return
	case errors.Is(err, device.ErrRefused): // a new claim tells the log what has changed
		if w.core.idle() {
			w.core.session.broken = true
			l.step(w)
		}
		return
	case errors.Is(err, device.ErrUsed), err != nil && l.siteDisconnected(w):
		return
	case err != nil:
		found = offline(logged, fmt.Errorf("%s%w", w.core.options.place(), err))
	default:
		found = tidy(found)
	}
	w.core.notePoll(now, found)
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

// lateResetsOf returns the device.Witness.LateReset of a device, which may be called from any goroutine.
func (l *loop) lateResetsOf(w *worker) func(job uint64) {
	id := w.core.drive.Device
	printer := w.core.drive.Printer
	o := &l.options
	return func(job uint64) {
		o.Logger.Warn("the printer reset the connection of a job, so pages may be missing", "printer", printer, "job", job)
		if o.RecordReset != nil {
			o.RecordReset(id, job)
		}
	}
}

// updatePolling resets polling after a change of the URI. If polling is off, it withdraws the recorded condition, which would go
// stale.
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

// disprove removes the blocking reasons from the recorded condition if a successful operation has shown them to be out of date. It
// also makes the next poll due.
func (l *loop) disprove(w *worker, op *Operation, r Result) {
	logged := w.core.drive.Condition
	if r.Err != nil || op.Kind == CountPages || op.Kind == RunCheck || op.Kind == DetectPrinter || !w.core.current(op) || l.options.Poll == 0 || !queue.Blocked(logged) {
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
