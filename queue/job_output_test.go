package queue

import (
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// gives checks the output of job 1, in its record and in its last usage line.
func (w *world) gives(want string) {
	w.Helper()
	if got := OutputOf(w.job(1)); got != want {
		w.Errorf("output is %q, want %q", got, want)
	}
	for _, l := range w.lines {
		if _, rest, _ := strings.Cut(l, `"output":"`); strings.Contains(l, `"ended":`) {
			if got, _, _ := strings.Cut(rest, `"`); got != want {
				w.Errorf("want output %q in %s", want, l)
			}
			return
		}
	}
	w.Error("the job has not ended")
}

// printingWith returns a world in which a device with that feedback has begun a job of four pages.
func printingWith(t *testing.T, version uint32, uri string, class Class, f Feedback) *world {
	w := newWorldAt(t, version)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{uri}}))
	w.answers(1, &queuepb.Resume{Class: uint32(class), Feedback: uint32(f), Mark: &queuepb.Mark{Closed: true}})
	w.send(submitPages("p", 4, 1, 4))
	return w
}

func TestOutputByDevice(t *testing.T) {
	for name, c := range map[string]struct {
		version       uint32
		uri           string
		class         Class
		feedback      Feedback
		passedOn      bool
		count, output string
	}{
		"tray":             {Version, "tray:/t", Fenced, FeedbackUnknown, false, "confirmed", "confirmed"},
		"head":             {Version, "head://h", Fenced, Confirms, false, "confirmed", "confirmed"},
		"head, blind":      {Version, "head://h", Fenced, NoFeedback, false, "sent", "sent"},
		"old head":         {Version, "head://h", Fenced, FeedbackUnknown, false, "confirmed", ""},
		"counted":          {Version, "socket://h", Counted, FeedbackUnknown, false, "confirmed", "confirmed"},
		"receipts":         {Version, "socket://h", Blind, Confirms, false, "confirmed", "confirmed"},
		"state alone":      {Version, "socket://h", Blind, ReportsState, false, "sent", "sent"},
		"LPD":              {Version, "lpd://h/q", Blind, FeedbackUnknown, false, "sent", "sent"},
		"passed on":        {Version, "tray:/t", Fenced, FeedbackUnknown, true, "sent", "sent"},
		"older, receipts":  {usageVersion, "socket://h", Blind, Confirms, false, "sent", ""},
		"older, head":      {usageVersion, "head://h", Fenced, NoFeedback, false, "confirmed", ""},
		"older, passed on": {usageVersion, "tray:/t", Fenced, FeedbackUnknown, true, "confirmed", ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := printingWith(t, c.version, c.uri, c.class, c.feedback)
			if c.class.announced() {
				w.sends(1, 4)
			}
			d := w.Drive(1)
			w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
				Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Units: 4, OnlySent: c.passedOn,
			}}}))
			w.uses("p sides=4 sheets=4 " + c.count + " completed")
			w.gives(c.output)
		})
	}
}

// The third of four pages is in doubt. The rest is printed at a device that confirms.
func TestOutputAfterDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		version uint32
		first   Feedback
		answer  uint32
		want    string
	}{
		"printed again":        {Version, Confirms, 2, "confirmed"},
		"a person has seen it": {Version, Confirms, 3, "sent"},
		"begun without word":   {Version, NoFeedback, 2, "sent"},
		"begun before":         {usageVersion, Confirms, 2, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := printingWith(t, c.version, "socket://h", Blind, c.first)
			w.sends(1, 3)
			w.answers(1, &queuepb.Resume{Class: uint32(Blind), Feedback: uint32(c.first)})
			if c.version < Version {
				w.raise(Version)
			}
			w.answers(1, &queuepb.Resume{Class: uint32(Blind), Feedback: uint32(Confirms)})
			w.must(resolveJob(1, c.answer, 0))
			w.drain()
			w.finish(1)
			w.gives(c.want)
		})
	}
}

// A printer that has taken a label without its end has nothing left to print, although the label never comes out.
func TestUnfinishedDocumentIsOnlySent(t *testing.T) {
	w := printingWith(t, Version, "socket://h", Counted, FeedbackUnknown)
	d := w.Drive(1)
	w.must(w.tag(&queuepb.Command{Body: &queuepb.Command_Warn{Warn: &queuepb.Warn{
		Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Warnings: []*queuepb.Warning{{Code: "document-unfinished"}},
	}}}))
	w.sends(1, 4)
	w.done(1, 4, false, "")
	w.gives("sent")
}

func TestDriveSaysWhetherABlindDeviceConfirms(t *testing.T) {
	for _, f := range []Feedback{NoFeedback, ReportsState, Confirms} {
		if got := printingWith(t, Version, "socket://h", Blind, f).Drive(1).Confirms; got != (f == Confirms) {
			t.Errorf("feedback %d: %v", f, got)
		}
	}
}
