package queue

import (
	"testing"
	"time"

	"printq/queue/queuepb"
)

// gathering makes a job, and gives it the first of several documents.
func (w *world) gathering(create *queuepb.Command) uint64 {
	w.Helper()
	id := w.must(create)
	c := more(attachTo(id, "first"), 0, false)
	c.GetAttachDocument().Gather = true
	if _, out := w.attachCommand(c, "first"); out.Err != nil {
		w.Fatal(out.Err)
	}
	w.drain()
	return id
}

func TestGatheredJobPrintsWhenItIsComplete(t *testing.T) {
	for name, end := range map[string]func(w *world, id uint64) []uint64{
		"the last document": func(w *world, id uint64) []uint64 { return []uint64{w.addDocument(id, true)} },
		"a close": func(w *world, id uint64) []uint64 {
			w.must(&queuepb.Command{Body: &queuepb.Command_CloseJob{CloseJob: &queuepb.CloseJob{Job: id}}})
			return nil
		},
		"no close":  func(w *world, _ uint64) []uint64 { w.until(w.now.Add(PartWait)); return nil },
		"a release": func(w *world, id uint64) []uint64 { w.must(releaseJob(id)); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			a := w.gathering(createJob("p"))
			b := w.addDocument(a, false)
			w.output(1)
			w.output(1, append([]uint64{a, b}, end(w, a)...)...)
		})
	}
}

// Closing a job ends no other hold.
func TestGatheringKeepsOtherHolds(t *testing.T) {
	w := trays(t)
	timed, held := w.gathering(until(evening, createJob("p"))), w.gathering(createJob("q"))
	w.must(holdJob(held))
	all := []uint64{timed, held, w.addDocument(timed, true), w.addDocument(held, true)}
	w.until(w.now.Add(time.Hour))
	w.allAre(Held, reasonHold, all...)
}

func TestGatheringDoesNotOutlastTheTTL(t *testing.T) {
	w, create := trays(t), createJob("p")
	create.GetCreateJob().Ttl = int64(PartWait)
	w.output(1, w.gathering(create))
}
