package queue

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

func (w *world) observe(c *Condition) {
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Observe{Observe: &queuepb.Observe{Device: 1, Condition: c}}}))
}

func toner(level int32, reasons ...string) *Condition {
	return &Condition{Source: "ipp", Reasons: reasons, Detail: "it says so", Supplies: []*Supply{{Name: "Black", Type: "toner", Level: level}}}
}

func TestGoldenV5Conditions(t *testing.T) {
	w := setUpAt(t, firstVersion, nil)
	w.observe(toner(90)) // unknown to this version
	w.raise(fleetVersion)
	w.observe(toner(80))
	w.observe(toner(5, "media-empty", "toner-low-warning"))
	w.observe(toner(0, "media-empty", "toner-low-warning"))
	w.observe(toner(0, strings.Repeat("x", MaxConditionText+1)))
	before := w.Device(1)
	if w.drain(); !proto.Equal(w.Device(1), before) || before.Condition.Supplies[0].Level != 0 {
		t.Errorf("%v, and after a reload %v", before, w.Device(1))
	}
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	w.observe(nil)
	golden(t, w, "testdata/golden-v5-conditions.ndjson", []string{"condition", "void"})
}

func TestConditionIsShownButRulesIgnoreIt(t *testing.T) {
	w := setUpAt(t, fleetVersion, nil)
	w.observe(toner(5, "media-empty", "toner-low-warning"))
	if d := w.Device(1); d.Reason != "media-empty" || d.Detail != "it says so" || w.PrinterCounts().Stopped != 1 || w.Drive(1).Reason != "" {
		t.Errorf("idle: %v, %+v", d, w.PrinterCounts())
	}
	id := w.submit("p", 1, 1)
	if d := w.Device(1); d.Job != id || d.Reason != "toner-low-warning" || w.PrinterCounts().Processing != 1 {
		t.Errorf("with a job: %v, %+v", d, w.PrinterCounts())
	}
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a?poll=off"}}))
	if c := w.Device(1).Condition; c != nil {
		t.Errorf("after a change of the URI: %v", c)
	}
}
