package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/queue"
	"printq/queue/queuepb"
)

// A worker serves one target during one term.
type worker struct {
	*Notifier
	target *queue.Target // as it was when the worker started
	term   uint64
	stop   context.CancelFunc
	// confirmed is when the worker last asked a majority that then confirmed its term.
	confirmed time.Time

	resumes uint64        // Target.Resumed, as Run last saw it
	resumed chan struct{} // holds a token from Run after a successful test

	mu           sync.Mutex // guards the progress below, which the worker writes and Run records; see queue.Target
	cursor       uint64
	told         []string // replaced, never changed
	failingSince int64
	failure      string
}

// confirmationLife is how long a confirmation counts, so that the events of a backlog share one. It is far shorter than an
// election timeout.
const confirmationLife = 100 * time.Millisecond

// confirmLead waits until a majority confirms that this member leads: Node.Leads is only its own belief, which outlasts a
// pause of the process. If it does not lead, confirmLead stops the worker and reports false.
func (w *worker) confirmLead(ctx context.Context) bool {
	// An answer that comes late may date from before a pause. The second one counts anyway, or a slow cluster would send nothing.
	for answers := 0; w.Node.Leads(w.term); {
		if answers == 2 || time.Since(w.confirmed) < confirmationLife {
			return true
		}
		asked := time.Now()
		at, err := w.Node.Barrier(ctx)
		if err == nil && at.Term == w.term {
			w.confirmed = asked
			answers++
		} else if err == nil || wait.Sleep(ctx, tick) != nil {
			break
		}
	}
	w.stop()
	return false
}

// retry calls attempt until it succeeds. It reports false if the worker has to end first.
func (w *worker) retry(ctx context.Context, attempt func() error) bool {
	var schedule wait.Retries
	for w.confirmLead(ctx) {
		w.takeResume() // an earlier test says nothing about this attempt
		err := attempt()
		if err != nil && ctx.Err() != nil {
			return false
		}
		if errors.Is(err, errGone) {
			err = fmt.Errorf("%w, so sending has stopped", err)
		}
		w.note(err)
		if err == nil {
			return true
		}
		var due <-chan time.Time
		if !errors.Is(err, errGone) {
			due = time.After(schedule.Pause(err))
		}
		select {
		case <-due:
		case <-w.resumed:
		case <-ctx.Done():
			return false
		}
	}
	return false
}

// noticeResume ends the worker's pause if the target's record shows a new successful test.
func (w *worker) noticeResume(t *queue.Target) {
	if t.Resumed != w.resumes {
		w.resumes = t.Resumed
		w.takeResume()
		w.resumed <- struct{}{}
	}
}

// takeResume reports whether a test has succeeded since the last call.
func (w *worker) takeResume() bool {
	select {
	case <-w.resumed:
		return true
	default:
		return false
	}
}

// note keeps the outcome of a delivery, and logs it if it differs from the previous one.
func (w *worker) note(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	name := w.target.Settings.Name
	failure := ""
	if err != nil { // the cause may be this member's own, such as its password or its network
		failure = fmt.Sprintf("sent from member %d: %v", w.Member, err)
	}
	switch {
	case err == nil && w.failingSince != 0:
		w.failingSince, w.failure = 0, ""
		w.Logger.Info("notifications are delivered again", "target", name)
	case err != nil && failure != w.failure:
		w.failingSince, w.failure = cmp.Or(w.failingSince, time.Now().UnixNano()), failure
		w.Logger.Warn("a notification was not delivered, and will be retried", "target", name, "error", err)
	}
}

// maxKeys is how many keys one decision adds, and how many it removes. The rest follows with the next.
const maxKeys = 1000

// unrecorded returns the decision that brings the record up to date with the worker; nil if it is.
func (w *worker) unrecorded(t *queue.Target) *queuepb.Notified {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cursor <= t.Cursor && slices.Equal(w.told, t.Told) && w.failingSince == t.FailingSince && w.failure == t.Failure {
		return nil
	}
	return &queuepb.Notified{
		Name: t.Settings.Name, Id: t.Id, Cursor: w.cursor, FailingSince: w.failingSince, Failure: w.failure,
		Began: missing(w.told, t.Told), Ended: missing(t.Told, w.told),
	}
}

// missing returns up to maxKeys of the keys that a sorted list lacks.
func missing(keys, sorted []string) (list []string) {
	for _, key := range keys {
		if _, found := slices.BinarySearch(sorted, key); !found && len(list) < maxKeys {
			list = append(list, key)
		}
	}
	return list
}

// alarmAfter is how long all deliveries to a target must fail before that is an alarm.
const alarmAfter = 30 * time.Second

// Failing reports whether a target's deliveries have failed for so long that a person must look.
func Failing(t *queue.Target, now time.Time) bool {
	return t.FailingSince != 0 && now.Sub(time.Unix(0, t.FailingSince)) >= alarmAfter
}

// Alarms returns a sentence for each failing target. They come from the replicated state, so every member has them.
func (n *Notifier) Alarms() (alarms []string) {
	targets, _ := n.Targets() // a member that cannot answer has an alarm for that
	for _, t := range targets {
		if Failing(t, time.Now()) {
			alarms = append(alarms, fmt.Sprintf("notifications do not reach %[1]s since %[2]s: %[3]s: repair the cause and run printq notify test %[1]s, or run printq notify rm %[1]s",
				t.Settings.Name, time.Unix(0, t.FailingSince).UTC().Format(time.RFC3339), t.Failure))
		}
	}
	return alarms
}
