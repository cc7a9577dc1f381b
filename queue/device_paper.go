package queue

import (
	"cmp"
	"slices"

	"printq/queue/queuepb"
)

// This file records jams, spoiled labels and interrupted documents at a device, because a later attempt or leader must know of them.

// Jammed is the reason of a device in which paper is stuck.
const Jammed = "media-jam"

// noteJam stops trusting the page counter for the sheets that were in flight during a jam. A printer may count a sheet when it leaves
// the input tray, so the count may include the jammed sheets.
func (t *transition) noteJam(d *device) {
	if t.version >= paperVersion && d.Reason == Jammed && d.Batch == nil && d.job != nil && d.Intended > d.job.Printed {
		d.Counts = false
	}
	if d.Reason == Jammed && len(d.Ahead) > 0 && d.Ahead[0].Batch == nil {
		d.Due = 0
	}
}

// SpoilsReceiptCount reports whether a receipt printer that waits for this reason may cut without a receipt, as some printers do when
// their cover closes. Offline is exempt, because a new leader often waits for the old leader's connection to end.
func SpoilsReceiptCount(reason string) bool { return Blocking(reason) && reason != Offline }

// noteReceiptStop forgets the counter's reading for the receipt in flight if the printer has stopped (R39).
func (d *device) noteReceiptStop() {
	if d.Batch.GetReceipts() && SpoilsReceiptCount(d.Reason) {
		d.Batch, d.Counts = nil, false
	}
}

// SpoilsLabel reports whether a printer that stops for this reason repeats its current label, and may count it twice.
func SpoilsLabel(reason string) bool {
	return reason == "cover-open" || reason == "media-empty" || reason == "marker-supply-empty" || reason == Jammed
}

// noteSpoiled keeps a later leader from confirming labels that were in flight when the printer stopped for a SpoilsLabel reason. A
// label that was counted twice could hide that somebody canceled another label at the printer's panel. The outcome for the labels in
// flight depends on the case:
//   - A single unit counts as only sent.
//   - Several units count as only sent after a planned handover (from dailyVersion on), and are in doubt after a failure.
//   - After a timeout, which may hide such a stop, all units count as only sent.
func (t *transition) noteSpoiled(d *device) {
	ahead := len(d.Ahead) > 0 && d.Ahead[0].Batch != nil
	switch {
	case t.version < paperVersion, !ahead && d.Batch == nil, d.Batch.GetReceipts():
	case SpoilsLabel(d.Reason) && (ahead || d.Intended > d.Base+1):
		if d.Spoiled = t.version >= dailyVersion; !d.Spoiled || !d.Resumed { // in the remaining case, revokeClaim drops the count later
			d.dropSpoiledCount()
		}
	case SpoilsLabel(d.Reason), d.Reason == "timed-out":
		d.SpoiledUnit = d.Intended
		for _, j := range d.ahead {
			t.noteOnlySent(j, true)
		}
	}
}

// dropSpoiledCount discards the label count that was recorded for the labels in flight, because it may include a label twice. It keeps
// the count if the leader has announced a planned handover of leadership, so that the next leader can still use it.
func (d *device) dropSpoiledCount() {
	if !d.HandedOver {
		d.Due, d.Counts = 0, false
	}
}

// reportHandover records that the leader is about to hand over leadership as planned, while labels are in flight.
func (t *transition) reportHandover(d *device) {
	if d.Resumed && d.hasUnitsInFlight() {
		d.HandedOver = true
		t.deviceChanged(d)
	}
}

// batchOf returns Work.Batch for labels that were announced when the printer's label count had the value counter.
func (s *State) batchOf(d *device, counter uint64, b *queuepb.LabelBatch) *Batch {
	return &Batch{
		Counter: counter, Labels: int(b.Labels), BootID: b.BootId, Receipts: b.Receipts,
		WantsHandover: !d.HandedOver && !b.Receipts, Repeats: d.handedOverAtFault(),
	}
}

// handedOverAtFault reports whether leadership was handed over as planned while a fault, such as the end of a roll, held up labels.
func (d *device) handedOverAtFault() bool {
	spoiled := d.Spoiled || d.job != nil && d.SpoiledUnit > d.job.Printed
	return d.HandedOver && spoiled
}

// noteCounted is noteUnwatched for pages that the device's counter shows. A planned handover during a roll change gives no reason to
// suspect a loss, so it adds no warning, unless the counter is known to include more than the job's labels.
func (t *transition) noteCounted(d *device, j *job, unwatched bool) {
	countsMore := d.has(CountsFeeds) || Traits(d.Traits).MayCountOthers()
	if t.version >= adoptionVersion && d.handedOverAtFault() && !countsMore {
		t.noteOnlySent(j, unwatched)
		return
	}
	t.noteUnwatched(j, unwatched)
}

// maxFill is the maximum number of filler bytes that a driver appends to a document that ends inside an image. It must be at least
// ending.MaxFill.
const maxFill = 1 << 20

const formatUnknown = "application/octet-stream"

func (d *device) clearTorn() {
	d.Torn = false
	d.TornBytes = 0
	d.TornFormat = ""
	d.AwaitsRestart = 0
}

// noteTorn is called when an attempt ends. It records whether the attempt may have left part of a receipt on the roll, or part of a
// page or label in the printer.
func (t *transition) noteTorn(d *device, a *queuepb.Attempt) {
	switch {
	case t.version < paperVersion:
	case a.Outcome == reasonInDoubt:
		d.Torn, d.TornBytes = true, max(d.TornBytes, d.tornBytes(t.version))
		if t.version >= ownerVersion && !d.job.isCheck() {
			d.TornFormat = d.tornFormat(a)
			t.noteRestartNeeded(d)
		}
		t.shareTorn(d)
	case t.version >= ownerVersion && d.job.isCheck() && a.Outcome != "completed":
		d.Torn, d.TornBytes = true, max(d.TornBytes, d.mostLacking())
	case a.Printed > a.From:
		wholeLabels := t.version >= ownerVersion && d.lists(formatQL) // resetting a Brother QL needlessly could erase labels that it holds
		d.clearTorn()
		d.Torn = a.Printed%d.job.Units != 0 && a.Outcome != outcomeContinued && !wholeLabels
	}
}

// tornFormat returns Work.TornFormat after an attempt in doubt.
func (d *device) tornFormat(a *queuepb.Attempt) string {
	format := d.job.Format
	if d.job.isRawQL() {
		format = formatQL
	}
	if a.Printed == a.From && d.TornFormat != "" && d.TornFormat != format { // the printer may still expect the rest of the earlier job
		return formatUnknown
	}
	return format
}

// tornBytes returns Work.TornBytes after an attempt in doubt.
func (d *device) tornBytes(version uint32) uint64 {
	switch j := d.job; {
	case j.Format == formatUnknown && version >= ownerVersion && d.lists(formatZPL) && !d.listsFilled():
		return uint64(j.Bytes)
	case j.Format == formatUnknown, isReceiptFormat(j.Format, version) && slices.ContainsFunc(j.Warnings, unfinished):
		return uint64(j.Bytes) + maxFill
	case isReceiptFormat(j.Format, version):
		return j.longestCommand()
	case version >= ownerVersion:
		return d.mostLacking()
	}
	return 0
}

// noteLabelBytes records the size of a rendered label, in case the attempt ends inside its image.
func (t *transition) noteLabelBytes(d *device, size uint64) {
	if a := d.job.attempt(); size > a.LabelBytes {
		a.LabelBytes = size
		t.deviceChanged(d)
		t.touch(d.job)
	}
}

// mostLacking returns the maximum number of bytes that the printer may still expect if the current page or label is cut off inside a
// command. The result is at least 1, which tells the driver that the attempt may have ended inside a unit.
func (d *device) mostLacking() uint64 {
	const pcl, pclXL = "application/vnd.hp-pcl", "application/vnd.hp-pclxl"
	const largeLabel = 512 << 10 // 4 by 11 inches at 300 dpi
	most := max(1, d.job.attempt().GetLabelBytes())
	binary := d.job.Format == pcl || d.job.Format == pclXL || isLabelFormat(d.job.Format, d.job.Edition)
	if binary || d.lists(pclXL) { // rendered PCL XL can contain a document's JPEG in one piece
		most = max(most, d.job.longestCommand())
	}
	// The size of a rendered label may be unrecorded in two cases: a check may try a language other than the device's first, and an
	// older job may have begun before the upgrade to ownerVersion.
	unrecorded := d.job.isCheck() || d.job.Edition < LayersEdition
	if unrecorded && slices.ContainsFunc(d.Formats, rendersBinaryImage) && !rendersBinaryImage(d.job.Format) {
		most = max(most, largeLabel)
	}
	return most
}

// longestCommand returns the length of the document's longest printer command, or the document's size if that length is unknown.
func (j *job) longestCommand() uint64 { return cmp.Or(uint64(j.LongestCommand), j.Bytes) }

// listsFilled reports whether the device supports a language for which recovery must allow for maxFill filler bytes.
func (d *device) listsFilled() bool {
	return slices.ContainsFunc([]string{formatReceipt, formatStar, formatStarPRNT, formatQL}, d.lists)
}
