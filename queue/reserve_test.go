package queue

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// blindWorld returns a world of the newest version whose printer p has so many blind devices.
func blindWorld(t *testing.T, settings *queuepb.PrinterSettings, devices uint64) *world {
	w := newWorld(t)
	w.blindPrinter(settings, devices)
	return w
}

func (w *world) blindPrinter(settings *queuepb.PrinterSettings, devices uint64) {
	for i := range devices {
		settings.Devices = append(settings.Devices, fmt.Sprint("socket://d", i+1))
	}
	w.must(setPrinter("p", settings))
	for i := range devices {
		w.answers(i+1, &queuepb.Resume{Class: uint32(Blind)})
	}
}

// sends announces the units up to one, and records those before it.
func (w *world) sends(device uint64, unit uint32) {
	w.Helper()
	if err := errors.Join(w.intends(device, &queuepb.Intent{Units: unit}), w.sent(device, unit-1, unit-1)); err != nil {
		w.Fatal(err)
	}
}

// breakAt loses the connection while a unit is sent, restarts the member, and returns the id of the doubt.
func (w *world) breakAt(device uint64, unit uint32) uint64 {
	w.Helper()
	job := w.Drive(device).Work.Job
	w.sends(device, unit)
	w.answers(device, &queuepb.Resume{Class: uint32(Blind)})
	w.drain()
	return w.job(job).InDoubt.Id
}

func (w *world) finish(device uint64) {
	w.Helper()
	k := w.Drive(device).Work
	w.sends(device, uint32(k.Units*k.Copies))
	w.done(device, uint32(k.Units*k.Copies), false, "")
}

// prints checks which job each device has; 0: none.
func (w *world) prints(jobs ...uint64) {
	w.Helper()
	check(w, w.State)
	for i, want := range jobs {
		if got := w.Device(uint64(i + 1)).Job; got != want {
			w.Fatalf("device %d has job %d, want %d", i+1, got, want)
		}
	}
}

func urgent(units uint32) *queuepb.Command {
	c := submit("p", units, 1)
	c.GetSubmit().Priority = 100
	return c
}

func pauseP() *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}}
}

func resumeP() *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: "p"}}}
}

func TestInterruptedJobKeepsItsDevice(t *testing.T) {
	for name, interrupt := range map[string]func(*world){
		"in doubt":               func(w *world) { w.breakAt(1, 2) },
		"in doubt at page 1":     func(w *world) { w.breakAt(1, 1) },
		"a page cannot be drawn": func(w *world) { w.sends(1, 3); w.done(1, 2, true, "page-too-slow") },
		"a hold ends in doubt": func(w *world) {
			w.sends(1, 2)
			w.must(holdJob(1))
			w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		},
		"the second attempt fails at once": func(w *world) {
			w.must(resolveJob(1, 2, w.breakAt(1, 2)))
			w.done(1, 2, true, "renderer-broken")
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
			a, b := w.submit("p", 4, 1), w.send(urgent(2))
			interrupt(w)
			w.prints(0)
			if says := w.Waits(b); w.job(b).WaitsFor != a || !strings.Contains(says, "waiting for job 1") || w.Printer("p").Reason != Reserved {
				t.Errorf("job 2 waits for %d and says %q; the printer says %q", w.job(b).WaitsFor, says, w.Printer("p").Reason)
			}
			w.must(pauseP())
			w.must(resolveJob(a, 1, 0))
			w.must(reorder(a, b))
			w.must(setJob(a, func(m *queuepb.SetJob) { m.Priority = new(uint32(1)) }))
			w.prints(0)
			w.drain()
			w.must(resumeP())
			w.prints(a)
			w.finish(1)
			w.prints(b)
			if inside := w.job(a).Inside; inside != nil {
				t.Errorf("inside: %v", inside)
			}
		})
	}
}

func TestWhichJobsBlock(t *testing.T) {
	for _, c := range []struct {
		policy               string
		units, copies, pages uint32
		next                 uint64
	}{
		{"wait", 1, 1, 1, 2},
		{"wait", 1, 1, 0, 2},
		{"hold", 4, 1, 4, 2},
		{"wait", 1, 2, 1, 0},
		{"wait", 1, 1, 3, 0},
		{"wait", 2, 1, 2, 0},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			w := blindWorld(t, &queuepb.PrinterSettings{InDoubt: c.policy}, 1)
			w.send(submitPages("p", c.units, c.copies, c.pages))
			w.submit("p", 1, 1)
			w.breakAt(1, 1)
			w.prints(c.next)
		})
	}
	t.Run("a failure before the first page", func(t *testing.T) {
		w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
		w.submit("p", 4, 1)
		w.submit("p", 1, 1)
		w.done(1, 0, true, "document-damaged")
		w.prints(2)
	})
}

func TestPeopleFreeTheDevice(t *testing.T) {
	for name, asks := range map[string][]*queuepb.Command{
		"step aside": {stepAside(1, 0)},
		"cancel":     {cancelJob(1)},
		"done":       {allCameOut()},
		"hold":       {pauseP(), resolveJob(1, 2, 0), holdJob(1), resumeP()},
		"move":       {setPrinter("q", nil), pauseP(), resolveJob(1, 2, 0), moveJob(1, "q", false), resumeP()},
		"setting":    {setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://d1"}, InDoubt: "hold"})},
	} {
		t.Run(name, func(t *testing.T) {
			w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
			w.submit("p", 4, 1)
			w.submit("p", 2, 1)
			w.breakAt(1, 2)
			if _, err := w.ask(setPrinter("p", nil)); !errors.Is(err, ErrState) {
				t.Errorf("remove the reserved device: %v", err)
			}
			for _, c := range asks {
				w.must(c)
			}
			w.prints(2)
		})
	}
}

func TestPoolGoesOnBesideAReservedDevice(t *testing.T) {
	for _, pool := range []string{"balanced", "ordered", "standby"} {
		t.Run(pool, func(t *testing.T) {
			w := blindWorld(t, &queuepb.PrinterSettings{Pool: pool}, 2)
			a := w.submit("p", 4, 1)
			w.breakAt(1, 2)
			b := w.submit("p", 4, 1)
			w.prints(0, b)
			w.breakAt(2, 2)
			w.must(resolveJob(a, 2, 0))
			w.finish(1)
			w.must(resolveJob(b, 2, 0))
			w.prints(0, b)
			must(t, w.yields(2)) // the device that has its first pages is switched off
			w.prints(0, 0)
			w.must(stepAside(b, 0))
			w.prints(b, 0)
		})
	}
}

func TestInside(t *testing.T) {
	for _, c := range []struct {
		others  int
		printed uint32
		want    int
		more    bool
	}{{0, 2, 0, false}, {2, 2, 2, false}, {2, 0, 0, false}, {2, 4, 0, false}, {maxInside, 2, maxInside, false}, {maxInside + 1, 2, maxInside, true}} {
		w := blindWorld(t, &queuepb.PrinterSettings{}, 1)
		w.submit("p", 1, 1)
		w.finish(1)
		a := w.submit("p", 4, 1)
		w.must(stepAside(a, w.breakAt(1, 4)))
		w.submit("p", 1, 1)
		w.done(1, 0, true, "document-damaged") // leaves no paper
		var others []uint64
		for range c.others {
			others = append(others, w.submit("p", 1, 1))
			w.finish(1)
		}
		if got := w.job(a).Inside; !slices.Equal(got, others[:min(c.others, maxInside)]) {
			t.Errorf("%+v: before the answer, inside is %v", c, got)
		}
		w.must(resolveJob(a, c.printed, 0))
		if j := w.job(a); !slices.Equal(j.Inside, others[:c.want]) || j.MoreInside != c.more {
			t.Errorf("%+v: inside is %v, more: %v", c, j.Inside, j.MoreInside)
		}
	}
}

func TestDefaultPolicy(t *testing.T) {
	for steps, want := range map[string]string{ // "-" sets the printer without a policy
		"-": "hold", "- raise -": "hold", "reprint raise -": "hold", "- raise wait -": "wait",
		"raise -": "wait", "raise - -": "wait", "raise hold -": "hold", "raise skip -": "wait",
	} {
		w := newWorldAt(t, firstVersion)
		for step := range strings.FieldsSeq(steps) {
			if step == "raise" {
				w.raise(Version)
				continue
			}
			w.must(setPrinter("p", &queuepb.PrinterSettings{InDoubt: strings.Trim(step, "-")}))
			w.drain()
		}
		if got := w.Settings("p").InDoubt; got != want {
			t.Errorf("%s: in_doubt is %s, want %s", steps, got, want)
		}
	}
}

func TestRawQLInDoubtBlocks(t *testing.T) {
	for version, next := range map[uint32]uint64{ownerVersion - 1: 2, ownerVersion: 0} {
		w := newWorldAt(t, version)
		w.blindPrinter(&queuepb.PrinterSettings{InDoubt: policyWait}, 1)
		c := submit("p", 1, 1)
		c.GetSubmit().Intake = &queuepb.Intake{Edition: Edition(version), Warnings: []*queuepb.Warning{{Code: "document-brother-raster"}}}
		w.send(c)
		w.send(submit("p", 1, 1))
		w.breakAt(1, 1)
		w.prints(next)
	}
}
