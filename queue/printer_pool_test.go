package queue

import (
	"testing"

	"printq/queue/queuepb"
)

// mixedPool returns a pool whose device 1 reads only tspl, and device 2 only zpl.
func mixedPool(t *testing.T, pool string) *world {
	w := blindWorld(t, &queuepb.PrinterSettings{Pool: pool}, 2)
	w.answers(1, &queuepb.Resume{Class: uint32(Blind), Formats: []string{"tspl"}})
	w.answers(2, &queuepb.Resume{Class: uint32(Blind), Formats: []string{"zpl"}})
	return w
}

func (w *world) submitIn(format string) uint64 {
	c := submit("p", 1, 1)
	c.GetSubmit().Intake = &queuepb.Intake{Edition: Edition(Version), Format: format}
	return w.send(c)
}

func TestPoolChoosesByFormat(t *testing.T) {
	for _, pool := range []string{poolBalanced, poolOrdered, poolStandby} {
		w := mixedPool(t, pool)
		for range 8 {
			w.submitIn("zpl")
		}
		w.drain()
		other := w.submitIn("tspl")
		for id := range uint64(8) {
			w.prints(other, id+1)
			w.finish(2)
		}
	}
}

func TestPoolChoosesByLabels(t *testing.T) {
	for _, pool := range []string{poolBalanced, poolOrdered, poolStandby} {
		w := blindWorld(t, &queuepb.PrinterSettings{Pool: pool}, 2)
		w.must(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{Name: "p", Settings: &queuepb.PrinterSettings{
			Pool: pool, Devices: []string{"socket://d1?media=50x25mm", "socket://d2?media=100x150mm"},
		}}}})
		media := func(size string) []*queuepb.Option { return []*queuepb.Option{{Name: "media", Value: size}} }
		submitFor := func(size string) uint64 {
			c := submit("p", 1, 1)
			c.GetSubmit().Intake, c.GetSubmit().Options = &queuepb.Intake{Edition: Edition(Version)}, media(size)
			return w.send(c)
		}
		large, next := submitFor("na_index-4x6_4x6in"), submitFor("na_index-4x6_4x6in")
		w.prints(0, large)
		w.must(&queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: next, Options: media("custom_50x25mm_50x25mm")}}})
		w.prints(next, large)
		w.finish(1)
		w.prints(submitFor("custom_70x70mm_70x70mm"), large) // no device has them
	}
}

func TestJobWaitsBetweenStalledAndReservedDevices(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{}, 2)
	stalled, held, waiting := w.submit("p", 2, 1), w.submit("p", 2, 1), w.submit("p", 2, 1)
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: w.devices[1].Token, StalledJob: &stalled}}}))
	w.sends(2, 1)
	w.done(2, 1, true, "document-damaged")
	if blocker := w.jobs[waiting].waitsFor(); blocker == nil || blocker.Id != held {
		t.Errorf("the job waits for %v", blocker)
	}
	w.StuckJobs()
}

func TestJobWaitsForTheDeviceThatReadsIt(t *testing.T) {
	w := mixedPool(t, poolBalanced)
	w.entry(w.tag(claim(2)))
	w.reports(2, Offline)
	other, _, id := w.submitIn("tspl"), w.submitIn("tspl"), w.submitIn("zpl")
	w.prints(other, 0)
	w.waitsWith(id, "waiting for device socket://d2")
	counts := w.tally(w.printers["p"])
	if told := w.StoppedPrinters(); len(told) != 1 || told[0].Stuck != id || counts.Of(NeedStopped) != 1 {
		t.Errorf("the alarms are %+v, for %v", told, counts.NeedCounts)
	}
}

func TestJobThatNoDeviceReadsIsHeld(t *testing.T) {
	w := mixedPool(t, poolOrdered)
	id, next := w.submitIn("pcl"), w.submitIn("tspl")
	w.done(1, 0, true, "document-format-error")
	if w.prints(next, 0); w.Need(id) != NeedFailed {
		t.Errorf("the job needs %q", w.Need(id))
	}
}

func TestRefusedJobTriesEachDeviceOnce(t *testing.T) {
	w := blindWorld(t, &queuepb.PrinterSettings{Pool: poolStandby}, 2)
	id := w.submit("p", 2, 1)
	for range 2 {
		w.prints(id, 0)
		w.done(1, 0, true, "sides-unsupported")
		w.drain()
		w.prints(0, id)
		w.done(2, 0, true, "sides-unsupported")
		w.is(id, Held, "sides-unsupported")
		w.must(releaseJob(id))
	}
}
