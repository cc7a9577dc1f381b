package sim

import (
	"fmt"

	"github.com/anishathalye/porcupine"

	"printq/queue"
)

// A verb is what a client asks of an object.
type verb uint8

const (
	doRead verb = iota
	doSubmit
	doCancel
	doHold
	doRelease
	doMove
	doForceMove
	doResolve
	doResolveDone
	doSet
	doPause
	doResume
	doForceCancel
	doForceHold
	doReleaseAt
	doPromote
)

func (v verb) String() string {
	return [...]string{
		"read", "submit", "cancel", "hold", "release", "move", "forced move", "resolve", "resolve as done", "set", "pause", "resume", "forced cancel", "forced hold",
		"release at a printer", "promote",
	}[v]
}

// reachesAll reports whether a request about one document of a job counts for all of them.
func (v verb) reachesAll() bool { return v != doRead && v != doSubmit && v != doResolve }

// opInput is the input of an operation.
type opInput struct {
	verb  verb
	value int64 // the new value of a setting
	hold  bool  // for a submit
	keyed bool  // it may be a repeat, which succeeds without an effect
}

func (a opInput) String() string {
	switch {
	case a.verb == doSet:
		return fmt.Sprint("set ", a.value)
	case a.hold:
		return a.verb.String() + " held"
	}
	return a.verb.String()
}

// opStatus says how an operation ended.
type opStatus uint8

const (
	absent  opStatus = iota // the object does not exist
	done                    // it was carried out
	refused                 // it was applied and had no effect
	unknown                 // or still under way
)

// opOutput is the output of an operation.
type opOutput struct {
	status opStatus
	// For a submit, and for a read of a key: the job, and the number of jobs.
	job  uint64
	jobs int
	// For a read of a job.
	phase   phase
	attempt uint64
	printed uint32
	// For a read of a printer.
	value  int64
	paused bool
}

func (t opOutput) String() string {
	switch {
	case t.status != done:
		return [...]string{"there is none", "", "refused", "unknown"}[t.status]
	case t.phase != 0:
		return fmt.Sprintf("%v, attempt %d, %d printed", t.phase, t.attempt, t.printed)
	case t.job != 0:
		return fmt.Sprint("job ", t.job)
	}
	return fmt.Sprintf("done %d paused %v", t.value, t.paused)
}

func outputOfPrinter(p *queue.Printer) opOutput {
	if p == nil {
		return opOutput{status: absent}
	}
	return opOutput{status: done, value: p.Settings.GetRetention(), paused: p.Paused}
}

// unknownJob is a job whose id no client was told.
const unknownJob = ^uint64(0)

// keyModel is the porcupine model of an idempotency key: it creates one job, however often it is used.
func keyModel() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return uint64(0) },
		Step: func(state, input, output any) (bool, any) {
			job, out := state.(uint64), output.(opOutput)
			switch {
			case out.status == absent, out.status == refused:
				return job == 0, job
			case out.status == unknown && job == 0:
				return true, unknownJob
			case out.status == unknown:
				return true, job
			case input.(opInput).verb == doRead && (job == 0 || out.jobs != 1):
				return false, job
			}
			return job == 0 || job == unknownJob || job == out.job, out.job
		},
	}
}

// A printerView is the part of a printer's settings that clients change here.
type printerView struct {
	made   bool
	value  int64
	paused bool
	// renamed: a promotion may have moved the pause to or from the printer's other name, and nobody has looked since.
	renamed bool
}

// printerModel is the porcupine model of a printer: a register for its settings, and one for the pause.
func printerModel() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return printerView{} },
		Step: func(state, input, output any) (bool, any) {
			p, in, out := state.(printerView), input.(opInput), output.(opOutput)
			switch {
			case in.verb == doPromote:
				p.renamed = p.renamed || out.status == done || out.status == unknown
				return true, p
			case out.status == absent:
				return !p.made, p
			case out.status == refused:
				return true, p
			case in.verb == doRead:
				return p.made && p.value == out.value && (p.renamed || p.paused == out.paused), printerView{true, out.value, out.paused, false}
			case in.verb == doSet:
				p.made, p.value = true, in.value
				return true, p
			case !p.made:
				return out.status == unknown, p
			}
			p.paused, p.renamed = in.verb == doPause, false
			return true, p
		},
	}
}
