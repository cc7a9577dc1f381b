package queue

import (
	"math/bits"

	"printq/queue/queuepb"
)

// Traits is a set of facts about a printer that cannot be queried, and can only be observed while it prints. They determine how far the
// printer's counter can be trusted, so the log stores them for later leaders.
type Traits uint32

// The traits. The values are stored.
const (
	// CountsSides means that the page counter counts both sides of a sheet.
	CountsSides Traits = 1 << iota
	// CountsShort means that the page counter lags or counts sheets, so it is only a lower bound for the printed pages.
	CountsShort
	// NoReprint means that a document has told the printer not to repeat a spoiled label (^JZN).
	NoReprint
	// CountsPromptly means that the page counter has included all pages as soon as they had printed.
	CountsPromptly
	// Shared means that the printer has shown pages or labels that printq did not send.
	Shared
	// CountsLate means that the page or label counter has risen after the printer had become idle.
	CountsLate
	// ReportsPages means that a printer without a counter has reported the pages of a job.
	ReportsPages
	// LabelsAddUp means that the label count matched the labels when they were last compared, and LabelsDiffer that it did not.
	LabelsAddUp
	LabelsDiffer
	// CountsPrinted means that the printer counts a label when it prints the label, not when it receives it: the count was once seen to
	// exclude a label that the printer had received.
	CountsPrinted
	// CountsFeeds means that the label count has risen without a label from printq, for example because somebody fed a blank label.
	CountsFeeds
	// CountDistrusted means that the printer is driven without its counter of labels or receipts, which is missing or wrong.
	// Only "printq printer adopt" or a new URI removes this trait.
	CountDistrusted
	// PagesAddUp means that the printer has reported each page of a window, and that its counter included all those pages without
	// delay.
	PagesAddUp
	// AnswersInOrder means that a Star printer has answered the query ESC GS ETX. NeverAnswered means that it has not, so the driver
	// does not rely on that query until the printer answers it. At a label printer, NeverAnswered refers to the query for its speed.
	AnswersInOrder
	NeverAnswered
	// ReceiptsLastAddedUp is what release 0.16 sets instead of ReceiptsAddUp. That release forgets a wrong reading at the next right
	// one, so a driver that finds this trait tests the counter again.
	ReceiptsLastAddedUp
	// ReceiptsAddUp means that a receipt printer's counter has risen by the expected number between two connections, and that no
	// reading has been wrong since.
	ReceiptsAddUp
	// CountsSpoiled means that the label count was too high after labels or ribbon had run out, or the print head was opened.
	CountsSpoiled
	// ReportsSpeed means that a Zebra has reported its print speed, so it may hold a copy of a speed that is still to be restored.
	ReportsSpeed
	// SpeedChanged and DarknessChanged mean that a label printer may have a job's setting instead of its own.
	SpeedChanged
	DarknessChanged
)

// These traits are fields that hold a number. They record a label printer's own settings. Only drivers interpret the numbers.
const (
	SavedLanguage Traits = 0b11 << 21
	SavedSpeed    Traits = 0b11111 << 23
	SavedDarkness Traits = 0b1111 << 28
)

// Get returns the number in a field.
func (t Traits) Get(field Traits) int { return int(t & field >> bits.TrailingZeros32(uint32(field))) }

// With returns a copy of t in which the field is set to n. The caller must make sure that n fits in the field.
func (t Traits) With(field Traits, n int) Traits {
	return t&^field | Traits(n)<<bits.TrailingZeros32(uint32(field))
}

// MayCountOthers reports whether an increase of the counter may be due to another host's job, in which case it confirms nothing. That
// includes a counter that lags, because it may still be counting the other host's pages when printq's job begins.
func (t Traits) MayCountOthers() bool { return t&(Shared|CountsLate) != 0 }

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
