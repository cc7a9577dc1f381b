package walk

import (
	"context"
	"slices"
	"strings"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// This file has the sequences that single steps would seldom make.

// awaitPaper waits until a device is in the middle of the piece after its next n. It gives up soon: a job may go elsewhere, or wait.
func (w *walk) awaitPaper(d *device, n int) {
	ctx, cancel := context.WithTimeout(w.ctx, 10*pageTime)
	defer cancel()
	before := len(d.Pages())
	_, _ = d.Wait(ctx, func(paper []emulator.Page) bool { return len(paper) >= before+n })
	harness.Sleep(w.ctx, pageTime/2)
}

// callOff breaks a printer before or during a job, and takes the job away.
func (w *walk) callOff() {
	d, printer := w.working()
	if d == nil {
		return
	}
	state, early := one(w, off, empty, empty, empty), one(w, false, false, true)
	if early {
		w.spoil(d, state)
	}
	w.submit(printer)
	if !early {
		w.awaitPaper(d, 1)
		w.spoil(d, state)
	}
	harness.Sleep(w.ctx, 3*pageTime)
	w.end(w.jobAt(d), one(w, "cancel", "hold", "move"), one(w, false, true, true))
}

// midJob gives an idle printer a new policy and a job, and does something when some pieces are out.
func (w *walk) midJob(do func(*device)) {
	idle := func(s api.Device) bool { return s.Job == 0 && w.device(s.URI).state == "" }
	p := w.somePrinter(func(p api.Printer) bool {
		return p.AliasOf == "" && takesJobs(p) && slices.ContainsFunc(p.Status, idle)
	})
	if p.Name == "" {
		return
	}
	d := w.device(only(p.Status, idle)[0].URI)
	w.swap(p, nil)
	w.submit(p.Name)
	w.awaitPaper(d, one(w, 1, 2, 3))
	do(d)
}

func takesJobs(p api.Printer) bool { return !p.Paused && p.RedirectTo == "" && len(p.NeedsPerson) == 0 }

func (w *walk) flicker(d *device) {
	w.spoil(d, off)
	w.mend(d)
}

// submitFatal sends a label at which every printer drops its connection, under in_doubt=reprint.
func (w *walk) submitFatal() {
	if p := w.somePrinter(func(p api.Printer) bool { return family(p.Name) == "labels" && p.InDoubt == "reprint" }); p.Name != "" {
		w.send(w.newDocument(fatal, 1), p.Name, "80", 0)
	}
}

// blackout lets a job wait at a printer that is off, and takes the quorum away until its time to live is over. The printer is back first.
func (w *walk) blackout() {
	w.revive()
	d, printer := w.working()
	if d == nil {
		return
	}
	w.spoil(d, off)
	last := w.someDocument(printer)
	w.send(last, printer, "80", shortTTL)
	down := w.Others(one(w, append(w.Others(w.Leader(w.ctx)), nil)...))
	w.note("%d members are killed, among them the leader", len(down))
	w.Kill(down...)
	const skew = 100 * time.Millisecond // the log's time is corrected by estimates of the members' clocks
	harness.Sleep(w.ctx, time.Until(last.deadline)+2*skew)
	now := time.Now().Add(-skew)
	for _, doc := range w.documents {
		if !doc.deadline.IsZero() && doc.deadline.Before(now) && doc.expired.IsZero() {
			doc.expired = now
		}
	}
	w.restore(d)
	w.Start(down...)
	w.Ready(w.ctx, w.Members...)
	w.avoid(nil)
}

const (
	largeQuantity = 40
	// fewLabels is how many labels of a quantity may still come out when its job is stopped.
	fewLabels = 10
)

// stopBatch cancels or holds a large quantity while it prints, at a printer that works.
func (w *walk) stopBatch() {
	p := w.somePrinter(func(p api.Printer) bool { return family(p.Name) == "labels" && takesJobs(p) })
	if p.Name == "" {
		return
	}
	doc := w.newDocument("doc", 1)
	doc.quantities, doc.numbered = []int{largeQuantity}, one(w, false, false, true)
	w.readLog()
	term := w.history.term
	j := w.send(doc, p.Name, "100", 0)
	d := w.awaitFirst(doc)
	if d == nil {
		w.end(j, "cancel", false)
		return
	}
	w.end(j, one(w, "cancel", "cancel", "hold"), one(w, false, false, true))
	more := w.runOut(d, doc)
	w.readLog()
	if past := w.history.jobs[j.ID]; w.history.term == term { // else the connection may have ended with its leader
		past.overrun = more
		w.taken["stopped-batch"]++
	}
}

// awaitFirst returns the device at which a document begins to come out, or nil if it does not soon.
func (w *walk) awaitFirst(doc *document) *device {
	for range 30 {
		harness.Sleep(w.ctx, pageTime)
		for _, d := range w.devices {
			if d.state == "" && strings.Contains(d.received.String(), doc.Page(1)) && len(w.output(d).of(doc)) > 0 {
				return d
			}
		}
	}
	return nil
}

// runOut waits until a printer has stopped printing a document, and returns the number of labels until then. Each of the first few
// takes twice as long as the one before, so that they outlast the delays of an overloaded machine.
func (w *walk) runOut(d *device, doc *document) int {
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	for n := range fewLabels {
		d.DuringPage(n+1, func() { harness.Sleep(ctx, pageTime<<n) })
	}
	before := len(w.output(d).sheets)
	since := func() output { return output{sheets: w.output(d).sheets[before:]} }
	harness.Until(ctx, w.T, "the batch ends", func() bool {
		return d.jet.Idle() || slices.ContainsFunc(since().sheets, func(s sheet) bool { return s.document != doc })
	})
	return len(since().of(doc))
}
