package walk

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"printq/http/api"
)

// resolve lets somebody answer a job's doubt. Most people count.
func (w *walk) resolve(j api.Job) {
	w.readLog()
	switch careless := one(w, false, false, false, false, true); {
	case j.InDoubt == nil:
	case careless || !w.countable(j):
		w.guess(j)
	default:
		w.count(j)
	}
}

// guess answers a doubt without a look at the paper: whatever the answer, it is a person's decision.
func (w *walk) guess(j api.Job) {
	answer := api.Resolve{Doubt: j.InDoubt.ID}
	next := min(j.Printed+1, j.Units*j.Copies)
	switch w.random.IntN(5) {
	case 0:
		answer.Done = true
	case 1, 2:
		answer.ReprintFrom = &next
	default:
		answer.Printed = &next
	}
	if w.act(j, "resolve", answer) {
		w.history.jobs[j.ID].guessed = true
	}
}

// countable reports whether the paper shows how far a job has come. It does not if pieces may be doubled or missing already,
// or if an IPP printer or a print head may still put out more at any time.
func (w *walk) countable(j api.Job) bool {
	past := w.history.jobs[j.ID]
	return !past.guessed && !past.repeats && !past.omits && !slices.ContainsFunc(past.attempts, func(a *attempt) bool {
		d := w.device(w.history.devices[a.device])
		return d.jet == nil || d.head != nil
	})
}

// count answers a doubt truthfully, and reports whether it did. As the manual says, the person waits until the printer has paper
// and has stopped.
func (w *walk) count(j api.Job) bool {
	past := w.history.jobs[j.ID]
	d := w.device(w.history.devices[past.attempts[len(past.attempts)-1].device])
	if d.state == empty {
		w.mend(d)
	}
	if d.state == "" && !d.rests() {
		return false
	}
	out := 0
	for _, d := range w.devices {
		out += len(w.output(d).of(past.document))
	}
	w.note("a person reads %q", j.Waits)
	id, answer := reply(j.Waits, out-len(past.discarded), one(w, "reprint", "skip"))
	if !w.act(api.Job{ID: id}, "resolve", answer) {
		w.history.fail(past, "unanswerable", "%q does not take the true answer %v", j.Waits, answer)
		past.guessed = true
		return false
	}
	w.taken["counted"]++
	if answer["partial"] != nil {
		past.settleBatch(out, answer["partial"] == "skip")
	}
	return true
}

var command = regexp.MustCompile(`run printq job resolve (\d+) --doubt (\d+) --([a-z-]+) N`)

// reply returns the request that a person makes who knows only a question's words and the number of pieces on the table. choice is
// what the person prefers for an unfinished batch. The id is 0 if the question has no command.
func reply(question string, pieces int, choice string) (id uint64, answer map[string]any) {
	m := command.FindStringSubmatch(question)
	if m == nil {
		return 0, nil
	}
	id, _ = strconv.ParseUint(m[1], 10, 64)
	doubt, _ := strconv.ParseUint(m[2], 10, 64)
	answer = map[string]any{"doubt": doubt, strings.ReplaceAll(m[3], "-", "_"): pieces}
	if strings.Contains(question, "--partial "+choice) {
		answer["partial"] = choice
	}
	return id, answer
}

// settleBatch notes what a person has chosen for the last batch, if that is unfinished after so many pieces have come out: to do
// without its rest, or to throw it away.
func (d *document) settleBatch(out int, skip bool) {
	all, n := d.pieces(d.units()), out-len(d.discarded)+len(d.waived)
	if n >= len(all) || all[n].serial <= 1 {
		return
	}
	batch, there := d.batch(all[n].page), all[n].serial-1
	if skip {
		d.waived = append(d.waived, batch[there:]...)
	} else {
		d.discarded = append(d.discarded, batch[:there]...)
	}
}
