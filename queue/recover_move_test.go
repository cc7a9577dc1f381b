package queue

import (
	"bytes"
	"testing"

	"printq/queue/queuepb"
)

// A move starts the job over. The line that ends its attempt must still say what that attempt has printed: no other line does.
func TestResumeLineOfAMovedJob(t *testing.T) {
	w := newWorldAt(t, outageVersion)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
	w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"socket://b"}}))
	w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 100})
	id := w.send(submitPages("p", 5, 1, 5))
	if err := w.intends(1, &queuepb.Intent{Units: 4, Counts: true, Counter: 100}); err != nil {
		t.Fatal(err)
	}
	if err := w.sent(1, 1, 4); err != nil {
		t.Fatal(err)
	}
	w.must(moveJob(id, "q", false))
	w.epoch++
	line := w.answers(1, &queuepb.Resume{Class: uint32(Counted), Counts: true, Counter: 104}).Lines[0].JSON
	if !bytes.Contains(line, []byte(`"outcome":"stopped","printed":4,`)) {
		t.Errorf("four pages are out, but the log has %s", line)
	}
}
