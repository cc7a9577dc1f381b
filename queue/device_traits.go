package queue

import (
	"printq/internal/device/evidence"
	"printq/queue/queuepb"
)

// Traits is a set of facts about a printer that it cannot be asked for, and that show only while it prints. They say how far
// its counter can be trusted, so they must outlast the leader that has seen them.
type Traits uint32

// The traits. The values are stored.
const (
	// CountsSides means that the page counter counts both sides of a sheet.
	CountsSides Traits = 1 << iota
	// CountsShort means that the page counter lags or counts sheets, so it shows only what is out at least.
	CountsShort
	// NoReprint means that a document has told the printer not to repeat a spoiled label (^JZN).
	NoReprint
	// CountsPromptly means that the page counter has shown all pages as soon as they were out.
	CountsPromptly
	// Shared means that the printer has shown pages or labels that printq did not send.
	Shared
	// CountsLate means that the counter of pages or labels has risen after the printer had come to rest.
	CountsLate
	// ReportsPages means that a printer without a counter has reported the pages of a job.
	ReportsPages
	// LabelsAddUp means that the label count matched the labels when they were last compared, and LabelsDiffer that it did not.
	LabelsAddUp
	LabelsDiffer
	// CountsPrinted means that the label count has lacked a label that the printer had received, so it does not count on receipt.
	CountsPrinted
	// CountsFeeds means that the label count has risen without a label from printq, as for a blank one that somebody has fed.
	CountsFeeds
	// CountDistrusted means that the printer is driven without its label count, which is missing or wrong.
	CountDistrusted
	// PagesAddUp means that the printer has reported each page of a window, and that its counter has shown them all at once.
	PagesAddUp
	// AnswersInOrder means that a Star printer has answered ESC GS ETX, and NeverAnswered that it is driven without that query until it does.
	AnswersInOrder
	NeverAnswered
)

// MayCountOthers reports whether a rise of the counter may be another host's paper, so that it confirms nothing. A counter that
// lags may still be catching up with such paper when a job begins.
func (t Traits) MayCountOthers() bool { return t&(Shared|CountsLate) != 0 }

// MayBeSheets reports whether a page counter that has risen while so many two-sided sheets were sent may have counted sheets.
func (t Traits) MayBeSheets(rise uint64, sheets int) bool {
	return t&CountsSides == 0 && evidence.FitsSheets(rise, uint64(sheets))
}

func (d *device) has(trait Traits) bool { return Traits(d.Traits)&trait != 0 }

// reportTraits replaces the traits of a device.
func (t *transition) reportTraits(m *queuepb.Report) error {
	d := t.devices[m.Device]
	if d == nil {
		return refuse("no-device", m.Device)
	}
	if d.Traits != m.GetTraits() {
		d.Traits = m.GetTraits()
		t.deviceChanged(d)
	}
	return nil
}
