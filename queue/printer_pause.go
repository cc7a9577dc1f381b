package queue

import (
	"cmp"
	"fmt"

	"printq/queue/queuepb"
)

// maxPauseText is how many characters of a pause's reason are kept in the printer's record. The audit log has the full text.
const maxPauseText = 100

// pause pauses or resumes a printer. A paused printer finishes its current job, but begins no other. Pausing it again can change the
// reason.
func (t *transition) pause(name string, pause bool, c *queuepb.Cause) error {
	p := t.printers[name]
	var note *queuepb.Pause
	if pause {
		note = t.pauseNote(c)
	}
	switch {
	case p == nil:
		return refuse("no-printer", name)
	case p.Paused == pause && (note.GetWhy() == "" || note.Why == p.Pause.GetWhy()):
		return nil
	}
	p.Paused, p.Pause = pause, note
	t.touch(p)
	t.reconsider(p)
	t.writePrinterLine(map[bool]string{true: "printer-paused", false: "printer-resumed"}[pause], p, c)
	return nil
}

// resumePrinter ends a pause. If m.Restarted is set, it instead records that a person has restarted a device.
func (t *transition) resumePrinter(m *queuepb.ResumePrinter) error {
	if m.Restarted != 0 {
		return t.confirmRestart(m)
	}
	return t.pause(m.Name, false, m.Cause)
}

func (t *transition) pauseNote(c *queuepb.Cause) *queuepb.Pause {
	by := t.origin.GetBy()
	if t.version < paperVersion || by+c.GetFor()+c.GetWhy() == "" {
		return nil
	}
	short := func(text string) string { return fmt.Sprintf("%.*s", maxPauseText, text) }
	return &queuepb.Pause{By: cmp.Or(t.people.nameOf(by), by), For: short(c.GetFor()), Why: short(c.GetWhy())}
}

// PauseWords returns "paused", followed by who paused the printer and why, if that is known. p may be nil.
func PauseWords(p *queuepb.Pause) string {
	words := append(make([]byte, 0, 256), "paused"...)
	add := func(before, text, after string) {
		if text != "" {
			words = append(append(append(words, before...), text...), after...)
		}
	}
	add(" by ", p.GetBy(), "")
	if p.GetFor() != p.GetBy() {
		add(" for ", p.GetFor(), "")
	}
	add(" (", p.GetWhy(), ")")
	return string(words)
}
