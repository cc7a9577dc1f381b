package sim

import (
	"math"
	"testing"

	"github.com/anishathalye/porcupine"
)

// TestModels checks that the models accept possible histories and reject impossible ones.
func TestModels(t *testing.T) {
	const never = math.MaxInt64
	op := func(call, answer int64, in opInput, out opOutput) porcupine.Operation {
		return porcupine.Operation{Input: in, Output: out, Call: call, Return: answer}
	}
	ok, no, lost := opOutput{status: done}, opOutput{status: refused}, opOutput{status: unknown}
	do := func(v verb) opInput { return opInput{verb: v} }
	is := func(p phase) opOutput { return opOutput{status: done, phase: p} }
	at := func(p phase, attempt uint64, printed uint32) opOutput {
		return opOutput{status: done, phase: p, attempt: attempt, printed: printed}
	}
	submit := op(1, 2, do(doSubmit), ok)
	type history []porcupine.Operation
	job, ttl, reprint := jobModel(traits{}), jobModel(traits{ttl: true}), jobModel(traits{unannounced: true})
	for _, c := range []struct {
		name  string
		model porcupine.Model
		ops   history
		want  bool
	}{
		{"printed", job, history{submit, op(3, 4, do(doRead), is(pending)), op(5, 6, do(doRead), is(completed))}, true},
		{"unprinted", job, history{submit, op(3, 4, do(doRead), is(completed)), op(5, 6, do(doRead), is(pending))}, false},
		{"at the same time", job, history{submit, op(3, 5, do(doRead), is(completed)), op(5, 6, do(doRead), is(pending))}, true},
		{"not there after it was acknowledged", job, history{submit, op(3, 4, do(doRead), opOutput{})}, false},
		{"there before it was asked for", job, history{op(1, 2, do(doRead), is(pending)), op(3, 4, do(doSubmit), ok)}, false},
		{"a reprint is there", reprint, history{op(1, 2, do(doRead), opOutput{}), op(3, 4, do(doRead), is(pending))}, true},
		{"canceled and completed", job, history{submit, op(3, 4, do(doCancel), ok), op(5, 6, do(doRead), is(completed))}, true},
		{"canceled and pending", job, history{submit, op(3, 4, do(doCancel), ok), op(5, 6, do(doRead), is(pending))}, false},
		{"a cancel that may come", job, history{submit, op(3, never, do(doCancel), lost), op(5, 6, do(doRead), is(pending)), op(7, 8, do(doRead), is(canceled))}, true},
		{"a cancel that may not come before it is asked for", job, history{submit, op(3, 4, do(doRead), is(canceled)), op(5, never, do(doCancel), lost)}, false},
		{"held, and not released", job, history{submit, op(3, 4, do(doHold), ok), op(5, 6, do(doRead), is(held)), op(7, 8, do(doRead), is(pending))}, false},
		{"held and released", job, history{submit, op(3, 4, do(doHold), ok), op(5, never, do(doRelease), lost), op(7, 8, do(doRead), is(pending))}, true},
		{"refused where it cannot be", job, history{submit, op(3, 4, do(doHold), ok), op(5, 6, do(doRead), is(held)), op(7, 8, do(doCancel), no)}, false},
		{"completed after a forced cancel", job, history{submit, op(3, 4, do(doForceCancel), ok), op(5, 6, do(doRead), is(completed))}, false},
		{"in doubt after a forced hold", job, history{submit, op(3, 4, do(doForceHold), ok), op(5, 6, do(doRead), is(inDoubt))}, true},
		{"stopping after a forced hold", job, history{submit, op(3, 4, do(doForceHold), ok), op(5, 6, do(doRead), is(holding))}, false},
		{"not collected", jobModel(traits{forRelease: true}), history{submit, op(3, 4, do(doRead), is(canceled))}, true},
		{"a document left out of a cancel", jobModel(traits{created: true}), history{op(1, 2, do(doRead), is(pending)), op(3, 4, do(doCancel), ok), op(5, 6, do(doRead), is(pending))}, false},
		{"aborted", job, history{submit, op(3, 4, do(doRead), is(aborted))}, false},
		{"aborted in time", ttl, history{submit, op(3, 4, do(doRead), is(aborted))}, true},
		{"progress", job, history{submit, op(3, 4, do(doRead), at(printing, 7, 2)), op(5, 6, do(doRead), at(printing, 9, 1))}, true},
		{"progress back", job, history{submit, op(3, 4, do(doRead), at(printing, 7, 2)), op(5, 6, do(doRead), at(printing, 7, 1))}, false},
		{"attempt back", job, history{submit, op(3, 4, do(doRead), at(printing, 7, 2)), op(5, 6, do(doRead), at(printing, 6, 2))}, false},

		{"one key", keyModel(), history{op(1, never, do(doSubmit), lost), op(2, 3, do(doSubmit), opOutput{status: done, job: 4}), op(4, 5, do(doSubmit), opOutput{status: done, job: 4})}, true},
		{"one key, two jobs", keyModel(), history{op(2, 3, do(doSubmit), opOutput{status: done, job: 4}), op(4, 5, do(doSubmit), opOutput{status: done, job: 5})}, false},
		{"one key, two jobs seen", keyModel(), history{op(1, never, do(doSubmit), lost), op(4, 5, do(doRead), opOutput{status: done, job: 5, jobs: 2})}, false},
		{"seen, and gone", keyModel(), history{op(1, never, do(doSubmit), lost), op(2, 3, do(doRead), opOutput{status: done, job: 5, jobs: 1}), op(4, 5, do(doRead), opOutput{})}, false},
		{"nothing was stored", keyModel(), history{op(4, 5, do(doRead), opOutput{status: done, job: 5, jobs: 1})}, false},

		{"set twice", printerModel(), history{op(1, 2, opInput{verb: doSet, value: 1}, ok), op(3, never, opInput{verb: doSet, value: 2}, lost), op(4, 5, do(doRead), opOutput{status: done, value: 1}), op(6, 7, do(doRead), opOutput{status: done, value: 2})}, true},
		{"set back", printerModel(), history{op(1, 2, opInput{verb: doSet, value: 1}, ok), op(3, 4, opInput{verb: doSet, value: 2}, ok), op(6, 7, do(doRead), opOutput{status: done, value: 1})}, false},
		{"paused", printerModel(), history{op(1, 2, opInput{verb: doSet, value: 1}, ok), op(3, 4, do(doPause), ok), op(6, 7, do(doRead), opOutput{status: done, value: 1})}, false},
		{"resumed", printerModel(), history{op(1, 2, opInput{verb: doSet, value: 1}, ok), op(3, 4, do(doPause), ok), op(5, 8, do(doResume), ok), op(6, 7, do(doRead), opOutput{status: done, value: 1})}, true},
	} {
		if got := porcupine.CheckOperations(c.model, c.ops); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
