package tsc

import "printq/printer/codec/dialect"

// In peel-off mode, the printer stops after each label until somebody takes that label. The status does not say how many labels are left,
// so printq counts the stops. If it misses one, the window ends only when the last label has been taken.

// A peelCount is a lower bound on the labels that the printer has presented since it last had nothing to print.
type peelCount struct {
	labels  int64
	faulted bool // the printer has reported a fault, after which it may present a blank or spoiled label
}

// note compares two consecutive answers.
func (c *peelCount) note(before, now dialect.State) {
	c.faulted = c.faulted || now.Fault.Reason != ""
	if now.LabelOut && !before.Stopped() {
		c.labels++
	}
}

// lastLabelWaits reports whether the window's last label has printed, and waits to be taken. It returns false while the marker is still
// to be checked, because a stopped printer may not answer that query.
func (p *conversation) lastLabelWaits() bool {
	count, _ := p.sentLabels()
	moreToSend := p.file != nil && p.file.printing.Size > 0
	if !p.State.LabelOut || count == 0 || moreToSend || p.awaitsMarker() {
		return false
	}
	_, certain := p.tracker().Prints()
	return certain && !p.peel.faulted && p.peel.labels >= count
}
