package printer

import (
	"time"

	"google.golang.org/protobuf/proto"

	"printq/internal/texts"
	"printq/queue"
	"printq/queue/queuepb"
)

// A decision is a kind of command that a Core proposes. At most one proposal of each kind is pending at a time.
type decision uint8

const (
	claim decision = iota
	resume
	printed
	printedAhead
	done
	closed
	report
	intent
	remote
	doubtful
	yield
	plan
	warn
	stall
	traits
	labelsCleared
	handover
	detected
	decisions // the number of kinds
)

// A proposal is a proposed command whose effect the log does not show yet.
type proposal struct {
	command *queuepb.Command
	tries   int
	again   time.Time // when to propose it again
}

// propose proposes a command, and proposes it again if it has no effect for too long. Callers call it in each Step
// until they see the effect.
func (p *planner) propose(d decision, command *queuepb.Command) {
	command.Term = p.term
	last := &p.proposals[d]
	same := last.command != nil && proto.Equal(last.command, command)
	if same && p.now.Before(last.again) {
		p.wake(last.again)
		return
	}
	if same {
		last.tries++
	} else {
		last.tries = 0
	}
	last.command = command
	last.again = p.now.Add(doubled(firstPropose, last.tries))
	p.wake(last.again)
	p.todo.Decisions = append(p.todo.Decisions, command)
}

// report proposes to record what the device waits for, if that has changed.
func (p *planner) report() {
	if p.drive.AwaitsRestart && p.idle() && !queue.Blocking(p.trouble.reason) { // keep the alarm, because an idle device cannot detect this state
		p.trouble = trouble{reason: queue.RestartNeeded}
	}
	p.outdated = p.outdated && p.trouble == trouble{} && p.drive.Reason != ""
	if p.trouble == (trouble{}) && (!reportedByCore(p.drive.Reason) || !p.healthy() && !p.outdated) {
		return // nothing to report, or the reason in the log may still hold
	}
	t := p.shownTrouble()
	sameReason := t.reason == p.drive.Reason
	same := sameReason && t.detail == p.drive.Detail
	p.renewed = p.renewed && !same
	if same || sameReason && t.reason != reasonMember && !p.renewed { // a change of the detail alone is not recorded
		p.proposals[report] = proposal{}
		return
	}
	r := &queuepb.Report{Device: p.drive.Device, Reason: t.reason, Detail: t.detail}
	if p.drive.Token.Term == p.term {
		r.Token = p.token()
	}
	p.propose(report, &queuepb.Command{Body: &queuepb.Command_Report{Report: r}})
}

// maxOutages is how often a site may reconnect before its device has printed again. An agent that fails after each start never lets
// its site become absent, so the device needs an alarm of its own.
const maxOutages = 3

// shownTrouble returns the trouble to record in the log.
func (c *Core) shownTrouble() trouble {
	if c.trouble.reason == queue.WaitsForSite && c.outages >= maxOutages {
		return trouble{reasonConnecting, "site " + c.options.site + " keeps losing its connection: check its agent and its line"}
	}
	return c.trouble
}

// recordTraits proposes to record the printer's traits, if they have changed.
func (p *planner) recordTraits() {
	if p.traits == p.drive.Traits {
		p.proposals[traits] = proposal{}
		return
	}
	r := &queuepb.Report{Device: p.drive.Device, Traits: new(uint32(p.traits))}
	p.propose(traits, &queuepb.Command{Body: &queuepb.Command_Report{Report: r}})
}

// healthy reports whether the device has answered to the live claim and its last operation succeeded.
func (p *planner) healthy() bool {
	return p.session.token == p.drive.Token && !p.session.broken && p.retry.count == 0 && p.drive.Token.Term == p.term
}

// reportedByCore reports whether a device's reason was reported by a Core. The other reasons are set by package queue when it stops a
// device.
func reportedByCore(reason string) bool {
	switch reason {
	case "", "identity-in-use", "other-cluster", "identity-changed", queue.HistoryLost:
		return false
	}
	return true
}

// truncate shortens a text to what the log accepts, without cutting a character.
func truncate(s string) string { return texts.Clip(s, queue.MaxText) }
