package queue

import (
	"slices"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// A reprint would take its printer and copies from the record, and a reader its state.
func TestDamagedJobIsNotUsed(t *testing.T) {
	for at, size := 0, 1; at < size; at++ {
		w := setUp(t, nil)
		id := w.submitAs("ann", "x").Job
		w.done(1, 1, false, "")
		w.store.write(w.Drain())
		key := number(id)
		record := slices.Concat(key, w.store[Finished][string(key)])
		size = len(record)
		record[at] ^= 1
		w.store[Finished] = map[string][]byte{string(record[:len(key)]): record[len(key):]}
		if _, err := w.PeekJob(id, w.store); err == nil {
			t.Errorf("a read after damage to byte %d succeeds", at)
		}
		failure := w.failureOf(func() { w.must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: id}}}) })
		if !strings.Contains(failure, "state.db is damaged") {
			t.Fatalf("a reprint after damage to byte %d: Apply returns %q", at, failure)
		}
	}
}
