package raw

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/internal/memlimit"
	"printq/node"
)

// checkFirst is the advice for a job that may still print.
const checkFirst = "wait until the cluster has accepted a new job. Then check the printer's job list, and resend only what is missing"

const laterJobsLost = "any later jobs on the same connection will not print"

// losses counts the jobs of a sender that were not confirmed as stored.
type losses struct {
	certain, uncertain uint32    // jobs that will not print, and jobs that may
	latest             time.Time // when the last of them was sent
	interrupted        bool      // an unknown number of jobs were under way when the member stopped
	later              bool      // an unknown number of jobs were left unread behind a failed job
}

// lossOf describes one job that has just failed.
func lossOf(err error) losses {
	sent, mayPrint := time.Now(), errors.Is(err, node.ErrUnknown)
	if f, ok := errors.AsType[*intake.Failure](err); ok {
		sent, mayPrint = f.Sent, f.MayPrint
	}
	later := errors.Is(err, intake.ErrLaterJobs)
	if mayPrint {
		return losses{uncertain: 1, latest: sent, later: later}
	}
	return losses{certain: 1, latest: sent, later: later}
}

func (l *losses) add(more losses) {
	l.certain += more.certain
	l.uncertain += more.uncertain
	l.interrupted = l.interrupted || more.interrupted
	l.later = l.later || more.later
	if more.latest.After(l.latest) {
		l.latest = more.latest
	}
}

func (l losses) count() uint32 { return l.certain + l.uncertain }

func (l losses) mayPrint() bool { return l.uncertain > 0 || l.interrupted }

func (l losses) any() bool { return l.count() > 0 || l.interrupted }

func (l losses) describe() string {
	var parts []string
	if l.certain > 0 {
		parts = append(parts, fmt.Sprintf("%d will not print", l.certain))
	}
	if l.uncertain > 0 {
		parts = append(parts, fmt.Sprintf("%d may still print", l.uncertain))
	}
	if l.count() > 0 {
		parts = append(parts, "the latest was sent at "+l.latest.UTC().Format(timeLayout))
	}
	if l.later {
		parts = append(parts, laterJobsLost)
	}
	if l.interrupted {
		parts = append(parts, "jobs that were arriving when this member stopped may be lost, or may still print")
	}
	return " (" + strings.Join(parts, "; ") + ")"
}

// In the file, the counts follow the sender's name, where older releases read them as part of the name. A name without counts stands
// for interrupted jobs.
const lossesFormat = " [%d %d %d %t %t]"

func (l losses) encode() string {
	if l.count() == 0 {
		return ""
	}
	return fmt.Sprintf(lossesFormat, l.certain, l.uncertain, l.latest.Unix(), l.interrupted, l.later)
}

// cutLosses splits the result of encode from the end of a name.
func cutLosses(text string) (name string, l losses) {
	name, _, _ = strings.Cut(text, " [")
	var latest int64
	if _, err := fmt.Sscanf(text[len(name):], lossesFormat, &l.certain, &l.uncertain, &latest, &l.interrupted, &l.later); err != nil {
		return text, losses{interrupted: true}
	}
	l.latest = time.Unix(latest, 0)
	return name, l
}

// RefusalAlarms name the printers with recent refusals, and report jobs that are stalled in their sockets.
func RefusalAlarms(byPrinter map[string]Refusals, now time.Time) (alarms []string) {
	for _, printer := range slices.Sorted(maps.Keys(byPrinter)) {
		if r := byPrinter[printer]; r.Count > 0 && now.Sub(r.Time) < tcpserver.AlarmTime {
			outcome, advice := "was refused", ""
			loss := lossOf(r.Cause)
			if loss.mayPrint() {
				outcome, advice = "was left unconfirmed", ". It may still print: "+checkFirst
			}
			if loss.later {
				advice += ". Also, " + laterJobsLost
			}
			alarms = append(alarms, fmt.Sprintf("a raw job from %s for %s %s at %s (%d since the start), and its sender may not know: %v%s",
				r.Host, printer, outcome, r.Time.UTC().Format("15:04:05 UTC"), r.Count, r.Cause, advice))
		}
	}
	if memlimit.Stalled() {
		alarms = append(alarms, "memory is low: raw or LPD jobs have waited more than a minute to be received; cancel waiting jobs, or give this member more memory")
	}
	return alarms
}
