package sim

import (
	"math/bits"

	"github.com/anishathalye/porcupine"

	"printq/queue"
)

// A phase is what clients can tell of a job's state. Phases are bits, so a value can also be the set of phases that a
// job may be in.
type phase uint16

const (
	missing phase = 1 << iota
	pending
	held
	inDoubt
	printing
	canceling // printing, until it is canceled
	holding
	moving
	canceled
	aborted
	completed
	phases = iota
)

const (
	onDevice = printing | canceling | holding | moving
	ended    = canceled | aborted | completed
)

func (p phase) String() string {
	names := [...]string{
		"missing", "pending", "held", "in doubt", "printing", "printing until canceled", "printing until held", "printing until moved",
		"canceled", "aborted", "completed",
	}
	return names[bits.TrailingZeros16(uint16(p))]
}

func phaseOf(j *queue.Job) phase {
	switch queue.JobState(j.State) {
	case queue.Pending:
		return pending
	case queue.Held:
		if j.Reason == "in-doubt" {
			return inDoubt
		}
		return held
	case queue.Canceled:
		return canceled
	case queue.Aborted:
		return aborted
	case queue.Completed:
		return completed
	}
	return [...]phase{printing, canceling, holding, moving}[j.Stopping]
}

func outputOfJob(j *queue.Job) opOutput {
	if j == nil {
		return opOutput{status: absent}
	}
	t := opOutput{status: done, phase: phaseOf(j), printed: j.Printed}
	if n := len(j.Attempts); n > 0 {
		t.attempt = j.Attempts[n-1].Number
	}
	return t
}

// The traits of a job say what happens to it besides the requests in its history.
type traits struct {
	unannounced bool // it is made at a moment that the history does not show, as a reprint is
	ttl         bool
	timed       bool // it is held until a time
	forRelease  bool // it is held for release: it may have to wait for its owner again, and ends if she does not come
	created     bool // it is one of several documents, and is held until it has arrived
}

// spontaneous returns the phases that a job with these traits can reach from p without a client's request.
func (t traits) spontaneous(p phase) phase {
	to := spontaneous(p, t.ttl)
	if t.unannounced && p == missing {
		to |= pending
	}
	if t.forRelease {
		to |= map[phase]phase{pending: held, held: canceled, inDoubt: canceled}[p]
	}
	if t.timed && p == held {
		to |= pending
	}
	if t.created {
		to |= map[phase]phase{missing: held, held: pending}[p]
	}
	return to
}

// requested is like the function of that name, for a job with these traits. One of several documents may be left as it is
// by a request that changes the others, and any of them may refuse it.
func (t traits) requested(v verb, p phase) (to phase, refusable bool) {
	to, refusable = requested(v, p)
	switch {
	case !t.created || !v.reachesAll():
		return to, refusable || t.forRelease && v == doRelease && p == held
	case to == 0, v == doRelease, v == doReleaseAt:
		return to | p, true
	}
	return to, true
}

// spontaneous returns the phases that a job can reach from p without a client's request.
func spontaneous(p phase, ttl bool) phase {
	switch p {
	case pending:
		if ttl {
			return printing | aborted
		}
		return printing
	case held:
		if ttl {
			return aborted
		}
	case printing:
		return completed | held | inDoubt | pending // returned by a device that could not begin
	case canceling:
		return canceled | completed
	case holding:
		return held | inDoubt | completed
	case moving:
		return pending | held | inDoubt | completed
	}
	return 0
}

// requested returns the phases to which a request takes a job from p, and whether the request may be refused there.
func requested(v verb, p phase) (to phase, refusable bool) {
	switch v {
	case doCancel:
		return canceledFrom(p)
	case doForceCancel:
		if p&(ended|missing) == 0 {
			return canceled, false
		}
	case doForceHold:
		if p&(printing|holding|moving) != 0 {
			return held | inDoubt, false
		}
		return requested(doHold, p)
	case doReleaseAt:
		return map[phase]phase{held: pending, pending: pending, printing: printing}[p], true
	case doHold:
		switch p {
		case pending, held:
			return held, false
		case inDoubt, holding:
			return p, false
		case printing:
			return holding, false
		}
		return 0, true
	case doRelease:
		switch p {
		case pending, held:
			return pending, false
		case printing:
			return printing, false
		}
		return 0, true
	case doMove, doForceMove:
		return movedFrom(v, p), true
	case doResolveDone:
		if p&(held|inDoubt) != 0 {
			return canceled | completed, true
		}
		return 0, true
	case doResolve:
		if p&(held|inDoubt) != 0 {
			return pending | completed, true
		}
	}
	return 0, true
}

func canceledFrom(p phase) (to phase, refusable bool) {
	switch {
	case p&onDevice != 0:
		return canceling, false
	case p&(ended|missing) != 0:
		return 0, true
	}
	return canceled, false
}

// movedFrom is 0 or refusable wherever the job may already be at the target printer.
func movedFrom(v verb, p phase) phase {
	switch {
	case p == pending:
		return pending
	case p == held:
		return held | pending | completed
	case p == inDoubt:
		return inDoubt | pending
	case p == printing && v == doMove:
		return moving
	case v == doForceMove && p&(printing|holding|moving) != 0:
		return pending | inDoubt | completed
	}
	return 0
}

// A jobView is what is known of a job at a moment: the phases that it may be in, and the highest attempt and progress
// that were seen.
type jobView struct {
	may     phase
	attempt uint64
	printed uint32
}

// each calls fn for every phase in the set.
func (p phase) each(fn func(phase)) {
	for i := range phases {
		if one := phase(1) << i; p&one != 0 {
			fn(one)
		}
	}
}

// jobModel is the porcupine model of a job: clients submit it, act on it and read it, while printers change its state
// by themselves.
func jobModel(t traits) porcupine.Model {
	later := func(may phase) phase {
		for before := phase(0); before != may; {
			before = may
			before.each(func(p phase) { may |= t.spontaneous(p) })
		}
		return may
	}
	return porcupine.Model{
		Init: func() any { return jobView{may: missing} },
		Step: func(state, input, output any) (bool, any) {
			v, in, out := state.(jobView), input.(opInput), output.(opOutput)
			v.may = later(v.may)
			v.step(t, in, out)
			return v.may != 0, v
		},
	}
}

// step applies one operation. It leaves no phase in which the operation would have been impossible.
func (v *jobView) step(t traits, in opInput, out opOutput) {
	switch {
	case in.verb == doRead:
		v.read(out)
	case out.status == absent:
		v.may &= missing
	case in.verb == doSubmit:
		v.may = map[bool]phase{false: pending, true: held}[in.hold]
	default:
		var to, stays phase
		v.may.each(func(p phase) {
			next, refusable := t.requested(in.verb, p)
			to |= next
			if refusable {
				stays |= p
			}
		})
		if in.keyed {
			to |= v.may
		}
		switch out.status {
		case refused:
			if v.may = stays; !t.created {
				v.may &^= missing
			}
		case unknown:
			v.may |= to
		default:
			v.may = to
		}
	}
}

// read applies a read. Attempts only grow, and so does the progress of an attempt.
func (v *jobView) read(out opOutput) {
	if out.status == absent {
		v.may &= missing
		return
	}
	v.may &= out.phase
	at := out.phase&onDevice != 0
	if out.attempt < v.attempt || at && out.attempt == v.attempt && out.printed < v.printed {
		v.may = 0
		return
	}
	if out.attempt > v.attempt {
		v.printed = 0
	}
	v.attempt = out.attempt
	if at {
		v.printed = out.printed
	}
}
