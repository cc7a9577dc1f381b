package queue

import (
	"errors"
	"strings"
	"testing"
	"time"

	"printq/queue/queuepb"
)

func setLog(m *queuepb.SetLog) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetLog{SetLog: m}}
}

// TestGoldenV4Log fixes the lines of a log without job names.
func TestGoldenV4Log(t *testing.T) {
	w := newWorldAt(t, backupVersion)
	w.must(setLog(&queuepb.SetLog{Keep: int64(365 * 24 * time.Hour), Lines: 200_000_000, Cause: &queuepb.Cause{For: "ann", Why: "auditors"}}))
	w.must(setLog(&queuepb.SetLog{JobNames: new(false)}))
	namingSaga(w)
	if all := strings.Join(w.lines, "\n"); strings.Contains(all, "Okafor") {
		t.Errorf("a line has the name:\n%s", all)
	}
	if name := w.job(1).Name; name != "Okafor.pdf" {
		t.Errorf("the job is called %q", name)
	}
	golden(t, w, "testdata/golden-v4-log.ndjson", append([]string{"log-set"}, naming...))
}

// naming are the types of lines that may name a job.
var naming = []string{"submit", "reprint", "create", "part", "job-set", "report", "yield", "doubt"}

func TestLinesNameJobsByDefault(t *testing.T) {
	w := newWorldAt(t, backupVersion)
	w.must(setLog(&queuepb.SetLog{JobNames: new(false)}))
	w.must(setLog(&queuepb.SetLog{JobNames: new(true)}))
	namingSaga(w)
	for _, kind := range naming {
		named := false
		for _, l := range w.lines {
			named = named || strings.Contains(l, `"type":"`+kind+`"`) && strings.Contains(l, "Okafor")
		}
		if !named {
			t.Errorf("no line of type %s has the name", kind)
		}
	}
}

// namingSaga puts a patient's name wherever a client or a device may put it.
func namingSaga(w *world) {
	const name = "Okafor.pdf"
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"ipp://a"}}))
	open := func() { w.answers(1, &queuepb.Resume{Class: uint32(WholeJob)}) }
	open()
	c := submitPages("p", 4, 1, 4)
	c.GetSubmit().Name, c.GetSubmit().Key = name, name
	id := w.send(c)
	decide := func(c *queuepb.Command) {
		if err := w.ruling(c); err != nil {
			w.Fatal(err)
		}
	}
	d := w.Drive(1)
	decide(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: 1, Token: d.Token.message(), Reason: "media-empty", Detail: "load A4 for " + name}}})
	decide(&queuepb.Command{Body: &queuepb.Command_Yield{Yield: &queuepb.Yield{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Reason: "other", Detail: "cannot begin " + name}}})
	open()
	d = w.Drive(1)
	decide(&queuepb.Command{Body: &queuepb.Command_Remote{Remote: &queuepb.Remote{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Id: "7"}}})
	decide(&queuepb.Command{Body: &queuepb.Command_Doubtful{Doubtful: &queuepb.Doubtful{Device: 1, Token: d.Token.message(), Attempt: d.Work.Attempt, Why: "aborted " + name}}})
	w.must(cancelJob(id))
	w.must(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: id, Key: "again " + name}}})

	id = w.must(&queuepb.Command{Body: &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{Printer: "p", Name: name, Key: "created " + name}}})
	w.must(&queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Name: new("new " + name)}}})
	for number := range uint32(2) {
		w.packed([]byte("x"), &queuepb.Command{Payload: 1, Body: &queuepb.Command_AttachDocument{AttachDocument: &queuepb.AttachDocument{
			Job: id, Number: number + 1, Bytes: 1, Sha256: make([]byte, 32),
		}}})
	}
}

func TestSetLog(t *testing.T) {
	w := newWorldAt(t, firstVersion)
	want := LogSettings{Keep: defaultLogKeep, Lines: defaultLogLines, JobNames: true}
	w.raise(ticketVersion)
	if _, err := w.ask(setLog(&queuepb.SetLog{JobNames: new(false)})); !errors.Is(err, ErrVoid) || w.LogSettings() != want {
		t.Errorf("before its cluster version: %v, %+v", err, w.LogSettings())
	}
	w.raise(backupVersion)
	for _, m := range []*queuepb.SetLog{
		{Keep: -1},
		{Keep: int64(minLogKeep - 1)},
		{Keep: int64(MaxLogKeep + 1)},
		{Keep: int64(minLogKeep), Lines: MinLogLines - 1},
		{Lines: MaxLogLines + 1, JobNames: new(false)},
	} {
		if _, err := w.ask(setLog(m)); !errors.Is(err, ErrInvalid) || w.LogSettings() != want {
			t.Errorf("{%v}: %v, %+v", m, err, w.LogSettings())
		}
	}
	lines := len(w.lines)
	if w.must(setLog(&queuepb.SetLog{Lines: defaultLogLines, JobNames: new(true)})); len(w.lines) != lines {
		t.Errorf("nothing has changed: %s", w.lines[lines])
	}
	w.must(setLog(&queuepb.SetLog{Keep: int64(MaxLogKeep), JobNames: new(false)}))
	w.must(setLog(&queuepb.SetLog{Lines: MinLogLines}))
	w.drain()
	loaded, err := Load(w.store.each)
	must(t, err)
	if want = (LogSettings{Keep: MaxLogKeep, Lines: MinLogLines}); loaded.LogSettings() != want {
		t.Errorf("after a restart: %+v, want %+v", loaded.LogSettings(), want)
	}
}
