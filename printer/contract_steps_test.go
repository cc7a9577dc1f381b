package printer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file has the steps of the scenarios in contract_test.go.

// submitSheets submits a unit for each of the numbers from first to last: labels if the printer takes them, or else text.
func (x *route) submitSheets(first, last int, ttl time.Duration) {
	m := &queuepb.Submit{
		Printer: "p", Format: document.Text, Units: uint32(last - first + 1), Copies: 1, Ttl: int64(ttl),
		Intake: &queuepb.Intake{Edition: queue.Edition(queue.Version)},
	}
	sheet, data := "sheet%d\n\f", ""
	if m.Pages = m.Units; x.options.HostStatus {
		m.Format, sheet = document.ZPL, "^XA^FDsheet%d^FS^XZ"
	}
	for n := first; n <= last; n++ {
		data += fmt.Sprintf(sheet, n)
	}
	x.submitDocument(m, data)
}

func (x *route) release() {
	x.fact(&queuepb.Command{Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: 1}}})
}

func (x *route) moveToSpare(force bool) {
	x.printer("q", spareURI)
	x.fact(&queuepb.Command{Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: 1, Printer: "q", Force: force}}})
}

func (x *route) redirectToSpare() {
	x.printer("q", spareURI)
	x.fact(&queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: &queuepb.RedirectPrinter{Name: "p", To: "q"}}})
}

func (x *route) addStandby() {
	x.fact(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: "p", Settings: &queuepb.PrinterSettings{Devices: []string{x.uri, spareURI}, Pool: "standby"},
	}}})
}

// restart restarts the agent, if there is one, and begins a new term.
func (x *route) restart() {
	if x.way != direct {
		x.server.Load().Close()
		x.startAgent()
	}
	x.lead()
	time.Sleep(time.Second)
}

// shown returns what a person is told: the state of each job with its reason, and the alarms with the reason of the device.
func (x *route) shown() string {
	x.mu.Lock()
	defer x.mu.Unlock()
	var words []string
	for id := range x.state.LastJob() {
		j, _ := x.state.Job(id+1, x.records)
		state := queue.JobState(j.State)
		word := state.String()
		switch {
		case j.InDoubt != nil:
			word += fmt.Sprintf(" (doubt to %d: %s)", cmp.Or(j.InDoubt.Last, j.Units), j.InDoubt.Why)
		case state == queue.Completed:
			word = queue.OutputOf(j)
		case state == queue.Held, state == queue.Aborted:
			word += " (" + j.Reason + ")"
		}
		words = append(words, word)
	}
	words = slices.Compact(words)
	for _, a := range append(x.state.Alarms("p"), x.state.Alarms("q")...) {
		words = append(words, strings.TrimSpace(fmt.Sprint("ALARM ", a.Need, " ", x.state.Drive(1).Reason)))
	}
	return strings.Join(words, ", ")
}

// shows waits a minute, and checks what is shown. The word "done" stands for the best that the printer can say of a completed job.
func (x *route) shows(want string) {
	x.t.Helper()
	time.Sleep(time.Minute)
	done := "confirmed"
	if x.options.PJL == withoutPJL.PJL && !x.options.CountLabels {
		done = "sent"
	}
	if got, want := x.shown(), strings.ReplaceAll(want, "done", done); got != want {
		x.t.Errorf("got %q, want %q", got, want)
	}
}

var sheetNumber = regexp.MustCompile(`sheet\d+`)

// wantSheets checks the number of sheets at the printer and at the spare. Together, they must be whole and count up from 1.
func (x *route) wantSheets(here, spare int) {
	x.t.Helper()
	a, b := x.zebra.Pages(), x.spare.zebra.Pages()
	if len(a) != here || len(b) != spare {
		x.t.Errorf("%d sheets and %d at the spare, want %d and %d", len(a), len(b), here, spare)
	}
	for i, p := range slices.Concat(a, b) {
		if p.Torn || !slices.Equal(sheetNumber.FindAllString(string(p.Data), -1), []string{fmt.Sprint("sheet", i+1)}) {
			x.t.Fatalf("sheet %d is %q, torn: %v", i+1, p.Data, p.Torn)
		}
	}
}

// atMost checks that the printer has stopped early, and returns the number of its sheets.
func (x *route) atMost(sheets int) int {
	x.t.Helper()
	n := len(x.zebra.Pages())
	if n > sheets {
		x.t.Errorf("%d sheets, want at most %d", n, sheets)
	}
	return n
}

// awaitSheets returns when so many are out.
func (x *route) awaitSheets(n int) {
	x.t.Helper()
	for began := time.Now(); len(x.zebra.Pages()) < n; time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > 10*time.Minute {
			x.t.Fatalf("%d of %d sheets: %s", len(x.zebra.Pages()), n, x.shown())
		}
	}
}
