package consensus

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"printq/queue"
	"printq/queue/queuepb"
)

const testLimit = 3 << 20

func (m *member) measure(free uint64) { m.core.SetDisk(free, testLimit, m.core.applied.Index) }

// burst submits documents all at once, and returns how many were accepted.
func (w *world) burst(via *member, printer string, n, size int) (accepted int) {
	w.t.Helper()
	doc := make([]byte, size)
	var calls []*call
	for range n {
		calls = append(calls, via.propose(submit(printer, "", doc), doc))
	}
	for _, c := range calls {
		w.until("it is answered", func() bool { return c.ended })
		if c.err == nil {
			accepted++
		} else if !errors.Is(c.err, ErrDiskFull) {
			w.t.Fatal(c.err)
		}
	}
	return accepted
}

func TestRoomOfAMajorityCounts(t *testing.T) {
	w, leader, short, roomy := three(t)
	leader.must(setPrinter("q", "tray:/b"), nil)
	leader.measure(1 << 30)
	roomy.measure(1 << 30)
	short.measure(testLimit - 1)
	w.run(statusTicks)
	doc := []byte("d")
	leader.must(submit("p", "key", doc), doc)
	if n := w.burst(roomy, "p", 20, 100<<10); n != 20 {
		t.Fatalf("%d of 20 are accepted while a majority has room", n)
	}
	w.cut = func(from, to uint64) bool { return from == roomy.id || to == roomy.id }
	w.run(2 * linkTicks)
	short.measure(testLimit + 1<<20)
	w.run(statusTicks)
	if n := w.burst(short, "p", 50, 100<<10); n != 10 {
		t.Errorf("%d documents of 100 KiB are accepted with room for 10", n)
	}
	leader.must(submit("q", "", doc), doc)
	if !leader.must(submit("p", "key", doc), doc).Repeated {
		t.Error("a retry makes another job")
	}
}

func TestSmallJobsStayInTheReserve(t *testing.T) {
	w := newWorld(t, 1)
	m := w.leader()
	for i := range 100 {
		m.must(setPrinter(fmt.Sprint("p", i), fmt.Sprint("tray:/", i)), nil)
	}
	w.run(statusTicks)
	m.measure(testLimit - 1)
	accepted := 0
	for i := range 100 {
		accepted += w.burst(m, fmt.Sprint("p", i), 10, 16<<10)
	}
	if bytes := accepted * 16 << 10; bytes < testLimit/6 || bytes > testLimit/3 {
		t.Errorf("%d bytes were accepted into a reserve of %d", bytes, testLimit/3)
	}
}

func TestCanceledDocumentsGoOnlyForSpace(t *testing.T) {
	w := newWorld(t, 1)
	m := w.leader()
	m.must(setPrinter("p", "tray:/a"), nil)
	m.must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}}, nil)
	m.measure(1 << 30)
	w.burst(m, "p", 3, 100)
	m.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 3}}}, nil)
	for _, want := range []queue.Footprint{{Jobs: 2, Bytes: 200, KeptJobs: 1, KeptBytes: 100}, {Jobs: 2, Bytes: 200}} {
		w.run(4 * statusTicks)
		loaded, err := queue.Load(m.core.store.Each)
		if err != nil {
			t.Fatal(err)
		}
		if got := m.core.queue.Footprints(); got["p"] != want || !maps.Equal(got, loaded.Footprints()) {
			t.Errorf("footprints %v, and %v when loaded; want %v", got, loaded.Footprints(), want)
		}
		m.measure(testLimit - 1)
	}
}

// chunks sends those of a new upload until one is refused, and returns how many were accepted.
func (w *world) chunks(m *member, id, printer string, via queue.Via) (n uint32) {
	w.t.Helper()
	for ; n < 100; n++ {
		chunk := &queuepb.Chunk{Upload: []byte(id), N: n, Printer: printer}
		c := m.propose(&queuepb.Command{Via: uint32(via), Body: &queuepb.Command_Chunk{Chunk: chunk}}, make([]byte, 10<<10))
		if w.until("it is answered", func() bool { return c.ended }); errors.Is(c.err, ErrDiskFull) {
			break
		} else if c.err != nil {
			w.t.Fatal(c.err)
		}
	}
	return n
}

func TestUploadsTakeTheirPrintersShare(t *testing.T) {
	w := newWorld(t, 1)
	m := w.leader()
	m.must(setPrinter("p", "tray:/a"), nil)
	m.must(setPrinter("q", "tray:/b"), nil)
	w.run(4 * statusTicks)
	m.measure(testLimit - 1)
	if first, second := w.chunks(m, "a", "p", 0), w.chunks(m, "b", "p", 0); first != 4 || second != 0 {
		t.Errorf("two uploads get %d and %d chunks of 10 KiB, with a share of 64 KiB", first, second)
	}
	if w.burst(m, "p", 1, 100) != 1 {
		t.Error("a refused upload keeps out its printer's labels")
	}
	if n := w.chunks(m, "c", "p", queue.ViaRaw); n < 40 || n > 50 {
		t.Errorf("a raw sender gets %d chunks of 10 KiB, with a reserve of 1 MiB", n)
	}
	if w.burst(m, "q", 1, 100) != 1 {
		t.Error("a raw sender leaves nothing for other printers")
	}
	for range 3 {
		m.must(&queuepb.Command{Body: &queuepb.Command_Chunk{Chunk: &queuepb.Chunk{Upload: []byte("a"), KeepAlive: true}}}, nil)
		w.run(30 * statusTicks)
	}
	if got := m.core.queue.Footprint("p").Bytes; got != 40<<10 {
		t.Errorf("%d bytes are left, want the upload that was kept alive", got)
	}
}

func TestRemovedPrinterIsNamed(t *testing.T) {
	w := newWorld(t, 1)
	m := w.leader()
	m.must(setPrinter("p", "tray:/a"), nil)
	m.must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}}, nil)
	w.burst(m, "p", 1, 200<<10)
	m.must(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}}, nil)
	m.must(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "p"}}}, nil)
	m.measure(testLimit - 1)
	w.run(1)
	if alarms := fmt.Sprint(m.core.Alarms()); !strings.Contains(alarms, "the removed printer p keeps 0.2 MiB") {
		t.Errorf("alarms: %s", alarms)
	}
}

// A port closes a moment after its printer is refused. What arrives in between is stored, unless the disk is nearly full.
func TestRawJobsAtAClosingPortAreStored(t *testing.T) {
	for free, want := range map[uint64]uint32{testLimit * 6 / 10: 1, testLimit * 4 / 10: 0} {
		w := newWorld(t, 1)
		m := w.leader()
		m.must(setPrinter("p", "tray:/a"), nil)
		m.must(setPrinter("q", "tray:/b"), nil)
		w.run(4 * statusTicks)
		m.measure(free)
		for _, printer := range []string{"p", "q"} {
			if got := w.chunks(m, printer, printer, queue.ViaRaw); got != want {
				t.Errorf("%d bytes free: %s gets %d chunks, want %d", free, printer, got, want)
			}
		}
	}
}
