package queue

import (
	"cmp"
	"slices"
	"time"
)

// A finished is the summary of an ended job that stays in memory. The full record is in the store.
type finished struct {
	id       uint64
	ended    int64
	printer  string // a name, as the printer may have been removed
	printsAt string
	document []Extent // nil once it is released
	sum      uint64   // what its record adds to the digest
	bytes    int64    // see ownBytes
	// These fields have small types, so that the struct stays within 112 bytes.
	names [3]uint16           // the nameHash of the user, the owner and the owner's name
	keys  [2][keyDepth]uint16 // the keyHashes of its key, and of its original's
	state uint8               // a JobState
}

// finishedOf returns the summary of an ended job. It does not set document and sum.
func finishedOf(j *Job) *finished {
	return &finished{
		id: j.Id, ended: j.Ended, printer: j.Printer, printsAt: j.PrintsAt, bytes: ownBytes(j), state: uint8(j.State),
		names: [...]uint16{nameHash(j.User), nameHash(cmp.Or(j.Owner, j.User)), nameHash(cmp.Or(j.OwnerName, j.User))},
		keys:  [...][keyDepth]uint16{keyHashes(j.Key), keyHashes(cmp.Or(j.OfKey, j.Key))},
	}
}

func (f *finished) canceled() bool { return JobState(f.state) == Canceled }

func (f *finished) number() uint64 { return f.id }

// A history holds the finished jobs in the order in which they ended.
type history struct {
	byID      map[uint64]*finished
	byAge     fifo[*finished]
	canceled  fifo[*finished]   // the canceled jobs whose documents are kept
	byPrinter []*printerHistory // by name
	ids       endedIndex
}

// A printerHistory holds the finished jobs of one printer, whose settings say how long they are kept.
type printerHistory struct {
	printer   string
	jobs      fifo[*finished]
	documents fifo[*finished] // the jobs whose documents are kept
	// kept is the number of jobs in the field documents, and keptBytes is the total size of their documents.
	kept, keptBytes int64
	// count is the number of elements in the field jobs. keyMemory is the memory, in bytes, of the idempotency keys of the printer's
	// ended jobs.
	// A key may outlive its job.
	count, keyMemory int64
}

func (h *history) find(printer string) (int, bool) {
	return slices.BinarySearchFunc(h.byPrinter, printer, func(p *printerHistory, name string) int { return cmp.Compare(p.printer, name) })
}

func (h *history) of(printer string) *printerHistory {
	i, found := h.find(printer)
	if !found {
		h.byPrinter = slices.Insert(h.byPrinter, i, &printerHistory{printer: printer})
	}
	return h.byPrinter[i]
}

func (h *history) add(f *finished) {
	h.byID[f.id] = f
	h.byAge.push(f)
	h.ids.add(f)
	p := h.of(f.printer)
	p.jobs.push(f)
	p.count++
	if f.document != nil {
		p.documents.push(f)
		p.kept, p.keptBytes = p.kept+1, p.keptBytes+f.bytes
		if f.canceled() {
			h.canceled.push(f)
		}
	}
}

// releaseDocument forgets the document of a job and returns it.
func (h *history) releaseDocument(f *finished) []Extent {
	document := f.document
	if document != nil {
		f.document = nil
		p := h.of(f.printer)
		p.documents.remove(f.id)
		p.kept, p.keptBytes = p.kept-1, p.keptBytes-f.bytes
		if f.canceled() {
			h.canceled.remove(f.id)
		}
	}
	return document
}

func (h *history) remove(f *finished) {
	delete(h.byID, f.id)
	h.byAge.remove(f.id)
	h.ids.remove(f)
	p := h.of(f.printer)
	p.jobs.remove(f.id)
	p.count--
}

// keep returns how long a printer keeps the document of an ended job, in nanoseconds. A removed printer has the default.
func (s *State) keep(printer string) int64 {
	return orDefault(s.printers[printer].settings().GetKeep(), DefaultKeep)
}

func (s *State) retention(printer string) int64 {
	usual := DefaultRetain
	if s.version >= ticketVersion { // deleting a job also deletes its document, so keep the job at least as long
		usual = max(usual, time.Duration(s.keep(printer)))
	}
	return orDefault(s.printers[printer].settings().GetRetention(), usual)
}

func orDefault(nanoseconds int64, d time.Duration) int64 {
	if nanoseconds == 0 {
		return int64(d)
	}
	return nanoseconds
}

// elapsed reports whether a period that began at start is over by the log's time. The parameter lasts is the period's length in
// nanoseconds.
func (s *State) elapsed(start, lasts int64) bool { return s.time-start >= lasts }
