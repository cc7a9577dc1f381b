package queue

import (
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

func (w *world) submitSale(printer string) uint64 {
	c := submit(printer, 2, 1)
	c.GetSubmit().Intake = &queuepb.Intake{Edition: Edition(w.Version()), Options: []*queuepb.Option{{Name: optionDrawer, Value: "2"}}}
	return w.send(c)
}

// whilePaused submits a sale that waits until something has happened.
func whilePaused(event func(w *world, id uint64)) func(*world) uint64 {
	return func(w *world) uint64 {
		w.must(pauseP())
		id := w.submitSale("p")
		event(w, id)
		w.must(resumeP())
		return id
	}
}

func TestPulse(t *testing.T) {
	other := setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/q"}})
	for name, c := range map[string]struct {
		begin   func(*world) uint64 // leaves a job at device 1
		pulses  bool
		warning string
	}{
		"ordinary": {func(w *world) uint64 { return w.submitSale("p") }, true, ""},
		"alias":    {func(w *world) uint64 { w.must(aliasOf("a", "p")); return w.submitSale("a") }, true, ""},
		"waits":    {whilePaused(func(w *world, _ uint64) { w.now = w.now.Add(29 * time.Second) }), true, ""},
		"late":     {whilePaused(func(w *world, _ uint64) { w.now = w.now.Add(31 * time.Second) }), false, "was not opened: the receipt did not print within 30s"},
		"held":     {whilePaused(func(w *world, id uint64) { w.must(holdJob(id)); w.must(releaseJob(id)) }), false, "was not opened: the job was held"},
		"moved": {func(w *world) uint64 {
			w.must(other)
			id := w.submitSale("q")
			w.must(moveJob(id, "p", false))
			return id
		}, false, "was not opened: the job was moved"},
		"redirected": {func(w *world) uint64 {
			w.must(other)
			w.must(redirectTo("q", "p"))
			return w.submitSale("q")
		}, false, "was not opened: the job was redirected"},
		"pool": {func(w *world) uint64 {
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a", "tray:/b"}}))
			return w.submitSale("p")
		}, false, "was not opened: the printer is a pool"},
		"agent restarted": {func(w *world) uint64 {
			id := w.submitSale("p")
			w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
			return id
		}, true, ""},
		"failover": {func(w *world) uint64 {
			id := w.submitSale("p")
			w.epoch++
			w.entry()
			w.takeOver(1, &queuepb.Mark{Closed: true}, "e1")
			return id
		}, true, ""},
		"failover after the receipt has begun": {func(w *world) uint64 {
			id := w.submitSale("p")
			attempt := w.Drive(1).Work.Attempt
			w.epoch++
			w.entry()
			w.takeOver(1, &queuepb.Mark{Attempt: attempt}, "e1")
			return id
		}, false, "may not have opened: the job was interrupted"},
		"late at the device": {func(w *world) uint64 {
			id := w.submitSale("p")
			w.now = w.now.Add(time.Minute)
			w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/q"}}))
			return id
		}, false, "was not opened: the receipt did not print within 30s"},
		"reprint": {func(w *world) uint64 {
			id := w.submitSale("p")
			w.done(1, 2, false, "")
			return w.must(reprintJob(id, 0))
		}, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := setUp(t, nil)
			id := c.begin(w)
			w.prints(id)
			drawer, by := w.Drive(1).Work.Pulse()
			if (drawer == 2) != c.pulses || c.pulses && by.UnixNano() != w.job(id).Submitted.Time+int64(30*time.Second) {
				t.Errorf("drawer %d may open until %v", drawer, by)
			}
			work := w.Drive(1).Work
			work.ShiftDeadlines(time.Hour)
			if got, shifted := work.Pulse(); got != drawer || c.pulses && shifted.Sub(by) != time.Hour {
				t.Errorf("after a shift of one hour, drawer %d may open until %v", got, shifted)
			}
			if len(work.Options) != len(w.job(id).Options) {
				t.Errorf("the driver gets options that the job does not have: %v", work.Options)
			}
			w.printed(1, 1)
			if drawer, _ := w.Drive(1).Work.Pulse(); drawer != 0 {
				t.Error("the drawer may open after the first page")
			}
			w.now = w.now.Add(time.Hour) // the rest may take long
			w.done(1, 2, false, "")
			j := w.job(id)
			var got string
			for _, warning := range j.Warnings {
				got += strings.TrimPrefix(warning.Message, "the cash drawer ")
			}
			if got != c.warning || OptionValue(ReportedOptions(j), optionDrawer) != "2" {
				t.Errorf("the job has the options %v and the warning %q, want %q", ReportedOptions(j), got, c.warning)
			}
		})
	}
}

// The roll ends with the first receipt, after the pulse, and is changed a minute later.
func TestPulseBeforeALateReceipt(t *testing.T) {
	for _, units := range []uint32{1, 2} {
		w := setUp(t, nil)
		id := w.submitSale("p")
		w.now = w.now.Add(time.Minute)
		w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/q"}}))
		d := w.Drive(1)
		if units == 1 {
			w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
				Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: 1, Pulsed: true,
			}}}))
		}
		w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
			Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: 2, Pulsed: units == 2,
		}}}))
		if j := w.job(id); JobState(j.State) != Completed || len(j.Warnings) > 0 {
			t.Errorf("%d units at first: the job is %v, with the warnings %v", units, JobState(j.State), j.Warnings)
		}
	}
}

// An attempt that has sent nothing keeps the pulse for the next attempt. An attempt in doubt does not.
func TestPulseInASecondAttempt(t *testing.T) {
	for _, sent := range []bool{false, true} {
		w := newWorld(t)
		w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}, InDoubt: "reprint"}))
		w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		id := w.submitSale("p")
		if sent {
			must(t, w.intends(1, &queuepb.Intent{Units: 1}))
		} else {
			must(t, w.yields(1))
		}
		w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
		j := w.job(id)
		if drawer, _ := w.Drive(1).Work.Pulse(); len(j.Attempts) != 2 || (drawer == 0) != sent || hasWarning(j, "option-ignored") != sent {
			t.Errorf("sent %v: drawer %d may open in attempt %d, and the warnings are %v", sent, drawer, len(j.Attempts), j.Warnings)
		}
	}
}

// A new claim keeps the pulse exactly if the log or the previous claim's driver knows that nothing was sent.
func TestPulseAfterANewClaim(t *testing.T) {
	const interrupted = "the cash drawer may not have opened: the job was interrupted"
	for name, c := range map[string]struct {
		version                         uint32
		newLeader, announced, untouched bool
		warning                         string
	}{
		"new leader":              {version: adoptionVersion, newLeader: true},
		"new leader, announced":   {version: adoptionVersion, newLeader: true, announced: true, warning: interrupted},
		"new leader, old version": {version: dailyVersion, newLeader: true, warning: interrupted},
		"untouched":               {version: adoptionVersion, announced: true, untouched: true},
		"untouched, old version":  {version: dailyVersion, announced: true, untouched: true, warning: interrupted},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorldAt(t, c.version)
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}, InDoubt: "reprint"}))
			w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
			id := w.submitSale("p")
			answer := &queuepb.Resume{Class: uint32(Blind)}
			if c.announced {
				must(t, w.intends(1, &queuepb.Intent{Units: 1}))
			}
			if c.untouched {
				answer.Before, answer.Clear = w.Drive(1).Token.message(), true
			}
			if c.newLeader {
				w.epoch++
				w.entry()
			}
			w.answers(1, answer)
			if drawer, _ := w.Drive(1).Work.Pulse(); (drawer == 2) != (c.warning == "") {
				t.Errorf("drawer %d may open", drawer)
			}
			must(t, w.intends(1, &queuepb.Intent{Units: 2}))
			w.done(1, 2, false, "")
			if got := drawerWarning(w.job(id)); got != c.warning {
				t.Errorf("the warning is %q, want %q", got, c.warning)
			}
		})
	}
}

func drawerWarning(j *Job) string {
	for _, w := range j.Warnings {
		if w.Option == optionDrawer {
			return w.Message
		}
	}
	return ""
}

// The warning is definite only if nothing was sent, or if the driver has reported the receipt without a pulse.
func TestWarningOfAMissedPulse(t *testing.T) {
	for name, c := range map[string]struct {
		announced bool
		units     uint32
		failure   string
		want      string
	}{
		"printed late":         {true, 2, "", "was not opened"},
		"failed before intent": {false, 0, "document-damaged", "was not opened"},
		"failed after intent":  {true, 0, "document-damaged", "may not have opened"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"socket://a"}}))
			w.answers(1, &queuepb.Resume{Class: uint32(Blind)})
			id := w.submitSale("p")
			w.now = w.now.Add(time.Minute)
			w.must(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{"tray:/q"}}))
			if c.announced {
				must(t, w.intends(1, &queuepb.Intent{Units: 2}))
			}
			w.done(1, c.units, c.failure != "", c.failure)
			if got := drawerWarning(w.job(id)); !strings.Contains(got, c.want) {
				t.Errorf("the warning is %q, want %q", got, c.want)
			}
		})
	}
}

func TestNoPulseBeforeItsVersion(t *testing.T) {
	w := setUpAt(t, dailyVersion-1, nil)
	w.submitSale("p")
	if drawer, _ := w.Drive(1).Work.Pulse(); drawer != 0 {
		t.Error("the drawer may open")
	}
}

func TestPulseOfSeveralDocuments(t *testing.T) {
	drawer := []*queuepb.Option{{Name: optionDrawer, Value: "2"}}
	holdBriefly := func(w *world, id uint64, options []*queuepb.Option) {
		w.must(&queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{
			Job: id, Hold: new(true), HoldUntil: w.now.Add(time.Second).UnixNano(), Options: options,
		}}})
		w.until(w.now.Add(2 * time.Second))
	}
	for name, c := range map[string]struct {
		event  func(w *world, id uint64)
		pulses bool
	}{
		"closed":        {func(w *world, id uint64) { w.addDocument(id, true) }, true},
		"never closed":  {func(w *world, _ uint64) { w.until(w.now.Add(PartWait)) }, true},
		"held":          {func(w *world, id uint64) { w.must(holdJob(id)); w.must(releaseJob(id)) }, false},
		"timed hold":    {func(w *world, id uint64) { holdBriefly(w, id, nil) }, false},
		"set in a hold": {func(w *world, id uint64) { w.must(holdJob(id)); holdBriefly(w, id, drawer) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := trays(t)
			id := w.must(createJob("p"))
			for i, body := range []string{"first", "second"} {
				attach := more(attachTo(id, body), uint32(i+1), false)
				m := attach.GetAttachDocument()
				m.Gather, m.Intake = true, &queuepb.Intake{Edition: Edition(w.Version()), Options: drawer}
				if _, out := w.attachCommand(attach, body); out.Err != nil {
					t.Fatal(out.Err)
				}
				w.drain()
			}
			c.event(w, id)
			w.prints(id)
			for w.Drive(1).Work != nil {
				k := w.Drive(1).Work
				if got, _ := k.Pulse(); (got == 2) != (c.pulses && k.Job == id) {
					t.Errorf("job %d may open drawer %d", k.Job, got)
				}
				w.printsOne(1)
			}
			if got := w.job(id).Warnings; (len(got) == 0) != c.pulses {
				t.Errorf("the warnings are %v", got)
			}
		})
	}
}
