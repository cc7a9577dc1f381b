package notify

import (
	"maps"
	"slices"
	"time"

	"printq/queue"
)

// A ledger decides when a mail is due. It reads no clock. Its times are multiples of the target's delay.
type ledger struct {
	delay time.Duration
	told  map[string]bool
	// changed has the time since which a problem exists although it was not told, or is gone although it was.
	changed  map[string]time.Time
	relapses map[string]relapse
	lastMail time.Time
}

// A relapse counts how often a problem was reported as over, each time within relapseTime of the one before.
type relapse struct {
	count int
	last  time.Time
}

// Times in delays. With the default of 30 s, they are 1, 2, 1 and 5 minutes, and 2 hours.
const (
	// mailGap is the least time between two mails.
	mailGap = 2
	// calmTime is how long a printer, a supply, a site or a member must be fine before its problem is over. It doubles with each
	// relapse, up to maxDoublings times.
	calmTime     = 4
	maxDoublings = 5
	// A change waits for those that are about to follow it, so that they are one mail: for gatherTime, or for
	// printerGatherTime, since polling finds printers that failed together one after the other.
	gatherTime        = 2
	printerGatherTime = 10
	relapseTime       = 240
)

func newLedger(delay time.Duration, told []string) *ledger {
	l := &ledger{delay: delay, told: map[string]bool{}, changed: map[string]time.Time{}, relapses: map[string]relapse{}}
	for _, key := range told {
		l.told[key] = true
	}
	return l
}

// due takes the problems that exist now. If a mail is due, it returns the sorted keys of those that began and ended.
func (l *ledger) due(problems map[string]problem, now time.Time) (began, ended []string) {
	l.observe(problems, now)
	more, overdue := false, false
	for key, since := range l.changed {
		late := now.Sub(since) - max(l.mustLast(key), problems[key].grace)
		switch {
		case problems[key].harmless:
			continue
		case late < 0:
			more = more || -late <= l.delay
			continue
		case l.told[key] && kindOf(key) == kindSupply: // whoever has refilled it needs no mail
			l.end(key, now)
			continue
		case l.told[key]:
			ended = append(ended, key)
		case len(l.told)+len(began) < queue.MaxTold:
			began = append(began, key)
		}
		overdue = overdue || late >= l.mayWait(key)
	}
	if more && !overdue || now.Sub(l.lastMail) < mailGap*l.delay {
		return nil, nil
	}
	slices.Sort(began)
	slices.Sort(ended)
	return began, ended
}

func (l *ledger) observe(problems map[string]problem, now time.Time) {
	changed := make(map[string]time.Time, len(l.changed))
	note := func(key string) {
		if _, exists := problems[key]; exists == l.told[key] {
			return
		}
		if changed[key] = l.changed[key]; changed[key].IsZero() {
			changed[key] = now
		}
	}
	for key := range problems {
		note(key)
	}
	for key := range l.told {
		note(key)
	}
	l.changed = changed
	maps.DeleteFunc(l.relapses, func(key string, r relapse) bool { return !l.told[key] && now.Sub(r.last) > relapseTime*l.delay })
}

// mustLast returns how long a change must last before it is mailed.
func (l *ledger) mustLast(key string) time.Duration {
	if l.told[key] && mayFlap(key) {
		return calmTime * l.delay << min(l.relapses[key].count, maxDoublings)
	}
	return l.delay
}

func mayFlap(key string) bool {
	return isPolled(key) || kindOf(key) == kindMember || kindOf(key) == kindSite
}

func isPolled(key string) bool { return kindOf(key) == kindPrinter || kindOf(key) == kindSupply }

// mayWait returns how long it may then wait for others.
func (l *ledger) mayWait(key string) time.Duration {
	if isPolled(key) {
		return printerGatherTime * l.delay
	}
	return gatherTime * l.delay
}

// sent notes that what was due has been mailed.
func (l *ledger) sent(began, ended []string, now time.Time) {
	for _, key := range began {
		l.told[key] = true
		delete(l.changed, key)
	}
	for _, key := range ended {
		l.end(key, now)
	}
	l.lastMail = now
}

func (l *ledger) end(key string, now time.Time) {
	delete(l.told, key)
	delete(l.changed, key)
	if mayFlap(key) {
		l.relapses[key] = relapse{l.relapses[key].count + 1, now}
	}
}

// open returns the sorted keys of the problems that were told and are not over.
func (l *ledger) open() []string { return slices.Sorted(maps.Keys(l.told)) }
