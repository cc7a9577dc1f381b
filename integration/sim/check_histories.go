package sim

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// clientHistories records what clients asked for and were told, for each object: a job, the key of a submission, a
// printer. It does not look at the log. At the end, each object's history must be linearizable: a single copy of the
// object could have given these answers, with every operation taking effect at one moment between its call and its
// answer. An operation whose outcome is unknown may take effect at any time after its call, or never.
type clientHistories struct {
	w       *World
	objects map[string][]*operation
}

// An operation is one call on one object, and its answer.
type operation struct {
	in           opInput
	out          opOutput
	call, answer time.Duration
	pending      bool
	dropped      bool // known to have had no effect
}

// maxOperations is how many operations of one object are checked, from the first one on.
const maxOperations = 80

// decideTimeout is the real time that porcupine has for one object. No object comes near it.
const decideTimeout = 10 * time.Second

func (l *clientHistories) init(w *World) { l.w, l.objects = w, map[string][]*operation{} }

// begin records a call.
func (l *clientHistories) begin(object string, in opInput) *operation {
	o := &operation{in: in, call: l.w.now, pending: true, out: opOutput{status: unknown}}
	l.objects[object] = append(l.objects[object], o)
	return o
}

// beginCommand records a command about a job or a printer. It returns nil for any other command.
func (l *clientHistories) beginCommand(cmd *queuepb.Command) *operation {
	job := func(v verb, id uint64) *operation { return l.begin(jobName(id), opInput{verb: v}) }
	printer := func(v verb, name string, value int64) *operation {
		return l.begin("printer "+name, opInput{verb: v, value: value})
	}
	switch b := cmd.GetBody().(type) {
	case *queuepb.Command_Cancel:
		if b.Cancel.Force {
			return job(doForceCancel, b.Cancel.Job)
		}
		return job(doCancel, b.Cancel.Job)
	case *queuepb.Command_Hold:
		if b.Hold.Force {
			return job(doForceHold, b.Hold.Job)
		}
		return job(doHold, b.Hold.Job)
	case *queuepb.Command_Release:
		if b.Release.At != "" {
			return job(doReleaseAt, b.Release.Job)
		}
		return job(doRelease, b.Release.Job)
	case *queuepb.Command_Move:
		if b.Move.Force {
			return job(doForceMove, b.Move.Job)
		}
		return job(doMove, b.Move.Job)
	case *queuepb.Command_Resolve:
		if b.Resolve.GetDone() {
			return job(doResolveDone, b.Resolve.Job)
		}
		return l.begin(jobName(b.Resolve.Job), opInput{verb: doResolve, keyed: cmd.Key != ""})
	case *queuepb.Command_SetPrinter:
		return printer(doSet, b.SetPrinter.Name, b.SetPrinter.Settings.Retention)
	case *queuepb.Command_PromoteAlias:
		return printer(doPromote, strings.TrimSuffix(b.PromoteAlias.Name, newName), 0)
	case *queuepb.Command_PausePrinter:
		return printer(doPause, b.PausePrinter.Name, 0)
	case *queuepb.Command_ResumePrinter:
		return printer(doResume, b.ResumePrinter.Name, 0)
	}
	return nil
}

func jobName(id uint64) string { return fmt.Sprint("job ", id) }

// end records an answer, and what its error says about the outcome.
func (l *clientHistories) end(o *operation, job uint64, err error) {
	if o == nil {
		return
	}
	o.answer = l.w.now
	switch {
	case err == nil:
		o.pending, o.out = false, opOutput{status: done, job: job}
	case errors.Is(err, node.ErrNoQuorum), errors.Is(err, node.ErrFull), errors.Is(err, node.ErrDiskFull), errors.Is(err, node.ErrStopping):
		o.dropped = true // these errors say that nothing was proposed
	case errors.Is(err, queue.ErrNoPrinter) && (o.in.verb == doMove || o.in.verb == doForceMove || o.in.verb == doReleaseAt):
		o.pending, o.out = false, opOutput{status: refused} // it is the other printer that does not exist
	case errors.Is(err, queue.ErrNoJob), errors.Is(err, queue.ErrNoPrinter):
		o.pending, o.out = false, opOutput{status: absent}
	case errors.Is(err, queue.ErrState), errors.Is(err, queue.ErrInvalid), errors.Is(err, queue.ErrNoUpload), errors.Is(err, queue.ErrCondition):
		o.pending, o.out = false, opOutput{status: refused}
	}
}

// addRead records what a read saw of an object.
func (l *clientHistories) addRead(object string, began time.Duration, out opOutput) {
	l.objects[object] = append(l.objects[object], &operation{in: opInput{verb: doRead}, out: out, call: began, answer: l.w.now})
}

// observe reads everything that a member has applied: all jobs, the job of each key, all printers.
func (l *clientHistories) observe(m *member, began time.Duration) {
	keys := map[string]opOutput{}
	for id := uint64(1); id <= l.w.committed.state.LastJob(); id++ {
		j, err := m.core.State().Job(id, m.core.View())
		if err != nil {
			l.w.violated(1, "member %d cannot read job %d: %v", m.id, id, err)
		}
		l.addRead(jobName(id), began, outputOfJob(j))
		if sub := l.w.clients.submissionOf(j); sub != nil {
			seen := keys[sub.key]
			seen.status, seen.job = done, id
			seen.jobs++
			keys[sub.key] = seen
		}
	}
	for _, sub := range l.w.clients.submissions {
		if sub.submittedAt <= began {
			l.addRead(sub.key, began, keys[sub.key])
		}
	}
	for i := range l.w.plan.Printers {
		name := printerName(i)
		l.addRead("printer "+name, began, outputOfPrinter(m.core.State().Printer(name)))
	}
}

// onOtherDocuments returns the actions on the other documents of a job, which count for this one too (rule R19).
func (l *clientHistories) onOtherDocuments(object string) (ops []*operation) {
	id, isJob := jobID(object)
	j := l.w.committed.jobs[id]
	if !isJob || j == nil || j.whole == nil {
		return nil
	}
	for _, other := range j.whole.documents {
		for _, o := range l.objects[jobName(other)] {
			if other != id && o.in.verb.reachesAll() && o.out.status != absent {
				ops = append(ops, o)
			}
		}
	}
	return ops
}

func jobID(object string) (id uint64, ok bool) {
	number, ok := strings.CutPrefix(object, "job ")
	id, _ = strconv.ParseUint(number, 10, 64)
	return id, ok
}

// operations returns the first operations on an object, in the order of their calls, and whether some were left out.
// An operation that had not ended when the first of those was called may have taken effect among them, so its outcome
// counts as unknown, and a read like that is left out.
func (l *clientHistories) operations(object string) (ops []porcupine.Operation, cut bool) {
	all := slices.DeleteFunc(slices.Concat(l.objects[object], l.onOtherDocuments(object)), func(o *operation) bool { return o.dropped })
	slices.SortStableFunc(all, func(a, b *operation) int { return cmp.Compare(a.call, b.call) })
	end := time.Duration(math.MaxInt64)
	if len(all) > maxOperations {
		all, end, cut = all[:maxOperations], all[maxOperations].call, true
	}
	for i, o := range all {
		p := porcupine.Operation{ClientId: i, Input: o.in, Output: o.out, Call: int64(o.call), Return: int64(o.answer)}
		if o.pending || o.answer >= end {
			if o.in.verb == doRead {
				continue
			}
			p.Output, p.Return = opOutput{status: unknown}, math.MaxInt64
		}
		ops = append(ops, p)
	}
	return ops, cut
}

// check checks every object's history.
func (l *clientHistories) check() {
	for _, object := range slices.Sorted(maps.Keys(l.objects)) {
		if l.w.committed.namesCheck(object) { // the model of a job has a document
			continue
		}
		ops, cut := l.operations(object)
		l.w.counts["operations in histories"] += len(ops)
		if cut {
			l.w.counts.add("history cut")
		}
		switch porcupine.CheckOperationsTimeout(l.model(object), ops, decideTimeout) {
		case porcupine.Illegal:
			l.w.violatedHistory("the history of %s is not linearizable:\n%s", object, describeHistory(ops))
		case porcupine.Unknown:
			l.w.counts.add("history not decided in time")
		case porcupine.Ok:
			l.w.counts.add("history checked")
		}
	}
}

// model returns the model of an object.
func (l *clientHistories) model(object string) porcupine.Model {
	switch id, isJob := jobID(object); {
	case strings.HasPrefix(object, "printer "):
		return printerModel()
	case isJob:
		j := l.w.committed.job(id)
		first, sub := cmp.Or(l.w.committed.job(j.GetPartOf()), j), l.w.clients.submissionOfJob(id)
		return jobModel(traits{
			unannounced: l.w.clients.jobs[id] == nil, ttl: first.GetTtl() > 0, forRelease: j.GetHoldForRelease() != 0,
			created: j.GetCreated() || j.GetPartOf() != 0, timed: sub != nil && sub.holdUntil() != 0,
		})
	}
	return keyModel()
}

func describeHistory(ops []porcupine.Operation) string {
	var b strings.Builder
	for _, o := range ops {
		answer := "never"
		if o.Return != math.MaxInt64 {
			answer = fmt.Sprintf("%.4f", time.Duration(o.Return).Seconds())
		}
		fmt.Fprintf(&b, "%10.4f to %s: %v: %v\n", time.Duration(o.Call).Seconds(), answer, o.Input, o.Output)
	}
	return b.String()
}
