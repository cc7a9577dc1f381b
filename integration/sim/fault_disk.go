package sim

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
)

// injectDisk arms a fault of the disk. The process ends when it meets the fault.
func (m *member) injectDisk(s Step) bool {
	if m.diskFault != "" {
		return false
	}
	switch s.Kind {
	case PowerAt:
		m.diskFault = "power"
		m.disk.PowerOffAt(1 + s.B%12)
	case FailSync:
		m.diskFault = "sync"
		m.disk.FailSync(1 + s.B%4)
	case FillDisk:
		m.diskFault = "full"
		disk := m.disk
		disk.SetCapacity(disk.Used() + int64(s.B%2000))
		m.w.after(s.For, func() {
			disk.SetCapacity(0)
			if m.diskFault == "full" {
				m.diskFault = ""
			}
		})
	}
	return true
}

// flipBit flips a bit in a file that was synced long ago. It spares the last batch of the log, where damage cannot be
// told from a torn write: see docs/internals/testing.md.
func (m *member) flipBit() bool {
	if !m.w.canLose(m) {
		return false
	}
	files := m.disk.Files()
	names := sealed(files)
	if len(names) == 0 {
		return false
	}
	name := names[m.w.random.IntN(len(names))]
	m.corrupted = true
	offset := m.w.random.Int64N(int64(len(files[name])))
	for _, doc := range m.w.clients.waitingDocuments() {
		for _, n := range names {
			if at := bytes.Index(files[n], doc); at >= 0 && !m.w.oneIn(4) {
				name, offset = n, int64(at) // in a document that is still to be printed
			}
		}
	}
	m.w.trace.logf(m.w.now, "m%d: a bit of %s flips at offset %d", m.id, name, offset)
	return m.disk.Flip(name, offset, uint(m.w.random.IntN(8))) == nil
}

// sealed returns the files that are no longer written: the carries, and all segments but the newest.
func sealed(files map[string][]byte) []string {
	var segments, names []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		switch filepath.Ext(name) {
		case ".seg":
			segments = append(segments, name)
		case ".carry":
			names = append(names, name)
		}
	}
	if len(segments) > 0 {
		segments = segments[:len(segments)-1]
	}
	return append(segments, names...)
}
