package consensus

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/queue"
	"printq/queue/queuepb"
)

const testBudget = 1 << 20

// flood submits labels until none is accepted.
func (w *world) flood(via *member, printer string) {
	w.t.Helper()
	for w.burst(via, printer, 100, 1) > 0 {
		if used := via.core.queue.Memory(); used > testBudget {
			w.t.Fatalf("jobs take %d bytes of memory", used)
		}
	}
}

func (w *world) outcome(via *member, cmd *queuepb.Command, payload []byte) error {
	w.t.Helper()
	c := via.propose(cmd, payload)
	w.until("it is answered", func() bool { return c.ended })
	return c.err
}

func (m *member) addPaused(printer string) {
	m.must(setPrinter(printer, "tray:/"+printer), nil)
	m.must(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: printer}}}, nil)
}

func cancelOf(job uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}}
}

func TestSmallestMemoryCounts(t *testing.T) {
	w, leader, small, roomy := three(t)
	leader.addPaused("p")
	leader.addPaused("q")
	leader.core.SetMemory(1 << 30)
	roomy.core.SetMemory(1 << 30)
	small.core.SetMemory(testBudget)
	w.run(4 * statusTicks)
	w.cut = func(from, to uint64) bool { return from == small.id || to == small.id }
	w.run(2 * linkTicks)
	doc := []byte("d")
	leader.must(submit("p", "key", doc), doc)
	ended := leader.must(submit("p", "", doc), doc).Job
	leader.must(cancelOf(ended), nil)
	w.flood(roomy, "p")
	if used := leader.core.queue.Memory(); used < testBudget*3/4 {
		t.Errorf("jobs are refused at %d bytes", used)
	}
	for name, err := range map[string]error{
		"submit":  w.outcome(roomy, submit("p", "", doc), doc),
		"create":  w.outcome(leader, &queuepb.Command{Body: &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{Printer: "p"}}}, nil),
		"reprint": w.outcome(roomy, &queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: ended}}}, nil),
	} {
		if !errors.Is(err, ErrLowMemory) || !strings.Contains(err.Error(), fmt.Sprint("on member ", small.id)) || !strings.Contains(err.Error(), "--printer p") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if p, q := w.chunks(leader, "a", "p", 0), w.chunks(leader, "b", "q", 0); p != 0 || q != 100 {
		t.Errorf("uploads get %d chunks at the flooded printer, and %d at the other", p, q)
	}
	if !leader.must(submit("p", "key", doc), doc).Repeated {
		t.Error("a retry makes another job")
	}
	w.run(statusTicks)
	if e, ok := errors.AsType[*RationedError](roomy.core.Hindrance()); !ok || e.Spares("p") || !e.Spares("q") {
		t.Errorf("hindrance: %v", roomy.core.Hindrance())
	}
	leader.core.SetMemory(testBudget / 8) // a minority with far too little
	for range 120 {
		leader.must(cancelOf(leader.must(submit("q", "", doc), doc).Job), nil)
	}
}

func TestEveryFloodStaysInTheBudget(t *testing.T) {
	testsize.SkipQuick(t, "it makes thousands of jobs")
	doc := []byte("d")
	for name, change := range map[string]func(cmd *queuepb.Command, i int){
		"held":   func(cmd *queuepb.Command, _ int) { cmd.GetSubmit().Hold = true },
		"raw":    func(cmd *queuepb.Command, _ int) { cmd.Via = uint32(queue.ViaRaw) },
		"LPD":    func(cmd *queuepb.Command, _ int) { cmd.Via = uint32(queue.ViaLPD) },
		"spread": func(cmd *queuepb.Command, i int) { cmd.GetSubmit().Printer = fmt.Sprint("p", i%20) },
		"ended":  func(cmd *queuepb.Command, i int) { cmd.GetSubmit().Key = fmt.Sprintf("%0250d", i) },
		"keys":   func(cmd *queuepb.Command, i int) { cmd.GetSubmit().Key = fmt.Sprintf("%0250d", i) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			m := w.leader()
			for i := range 21 {
				m.addPaused(fmt.Sprint("p", i))
			}
			if name == "keys" { // they outlive their jobs
				brief := setPrinter("p0", "tray:/p0")
				settings := brief.GetSetPrinter().Settings
				settings.Keep, settings.Retention = 1, 1
				m.must(brief, nil)
			}
			m.core.SetMemory(testBudget)
			w.run(4 * statusTicks)
			for i := range 2400 {
				if name == "keys" && i%200 == 0 {
					w.run(2 * statusTicks)
				}
				cmd := submit("p0", "", doc)
				change(cmd, i)
				if err := w.outcome(m, cmd, doc); err != nil && !errors.Is(err, ErrLowMemory) {
					t.Fatal(err)
				} else if key := cmd.GetSubmit().Key; err == nil && key != "" {
					job, _ := m.core.queue.JobOfKey("", key, m.core.View())
					m.must(cancelOf(job), nil)
				}
			}
			for range 3 {
				m.must(submit("p20", "", doc), doc)
			}
			w.run(statusTicks)
			s := m.core.queue
			if used := s.Memory(); used < testBudget*3/4 || used > testBudget {
				t.Errorf("jobs take %d bytes", used)
			}
			if alarms := fmt.Sprint(m.core.Alarms()); !strings.Contains(alarms, "memory is low on member 1") || !strings.Contains(alarms, "printer p") {
				t.Errorf("alarms: %s", alarms)
			}
			loaded, err := queue.Load(m.core.store.Each)
			if err != nil || loaded.Memory() != s.Memory() || !maps.Equal(loaded.MemoryFootprints(), s.MemoryFootprints()) {
				t.Errorf("the estimates differ after a restart: %v", err)
			}
		})
	}
}
