package queue

import (
	"errors"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

func conditionalSet(m *queuepb.SetPrinter, uri string) *queuepb.Command {
	m.Name, m.Settings = "p", &queuepb.PrinterSettings{Devices: []string{uri}}
	return &queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: m}}
}

// Conditions in the log name tags, so a later program has to compute the same ones.
func TestTagIsFixed(t *testing.T) {
	p := &Printer{
		Settings:    &queuepb.PrinterSettings{Devices: []string{"tray:/p"}, InDoubt: "wait", Ttl: 5, Defaults: []*queuepb.Option{{Name: "n", Value: "v"}}},
		Description: &queuepb.PrinterDescription{Info: "i", Location: "l", Message: "is no setting"}, Networks: []string{"10.0.0.0/8"}, Paused: true,
	}
	if got, want := TagOf(p), "044ce609e1875d03671038e7"; got != want {
		t.Errorf("the tag is %s, want %s", got, want)
	}
}

func TestConditionsInOneEntry(t *testing.T) {
	w := newWorldAt(t, fleetVersion)
	w.must(conditionalSet(&queuepb.SetPrinter{}, "tray:/p"))
	read := &queuepb.Precondition{Tags: []string{TagOf(w.Printer("p"))}}
	w.entry(
		conditionalSet(&queuepb.SetPrinter{Condition: read, Info: new("first")}, "tray:/p"),
		conditionalSet(&queuepb.SetPrinter{Condition: read, Info: new("second")}, "tray:/other"),
		&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: "p", Condition: read}}},
	)
	if p := w.Printer("p"); p == nil || p.Description.GetInfo() != "first" || p.Settings.Devices[0] != "tray:/p" {
		t.Errorf("the printer is {%v}", p)
	}
}

func TestConfigureChangesAllOrNothing(t *testing.T) {
	w := newWorldAt(t, fleetVersion)
	w.must(conditionalSet(&queuepb.SetPrinter{}, "tray:/p"))
	before := TagOf(w.Printer("p"))
	for _, c := range []*queuepb.Command{
		conditionalSet(&queuepb.SetPrinter{Networks: &queuepb.Networks{Prefixes: []string{"10.0.0.0/8", "10.0.0.1/8"}}}, "tray:/other"),
		conditionalSet(&queuepb.SetPrinter{Location: new(strings.Repeat("x", MaxText+1))}, "tray:/other"),
		conditionalSet(&queuepb.SetPrinter{Info: new("i")}, "no URI"),
	} {
		if _, err := w.ask(c); !errors.Is(err, ErrInvalid) || TagOf(w.Printer("p")) != before {
			t.Errorf("%v, and the printer is {%v}", err, w.Printer("p"))
		}
	}
}

func TestConditionsNeedTheirVersion(t *testing.T) {
	w := newWorldAt(t, backupVersion)
	c := conditionalSet(&queuepb.SetPrinter{Condition: &queuepb.Precondition{Exists: true}, Info: new("i")}, "tray:/p")
	if VersionOf(c) != fleetVersion {
		t.Errorf("the command needs version %d", VersionOf(c))
	}
	if w.must(c); w.Printer("p").Description != nil {
		t.Errorf("an older member would not have described the printer: {%v}", w.Printer("p"))
	}
}
