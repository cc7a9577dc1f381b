package stream

import "time"

// The system keeps delivering what it was given, even after this process has ended or lost its leadership. That saves a single
// page from being torn (see tcp_window.go). But the rest of a long document could then print after the next leader has canceled it,
// and a printer without status would not show that. So such a document is written only as fast as the printer accepts it.

// paces reports whether the current unit is such a document.
// Before cluster version 14 it is not, because the log cannot record which reset a torn document needs.
func (s *sending) paces() bool {
	j, receipts := &s.w.Job, s.ending.Receipt
	switch {
	case !s.d.socket, s.asked, s.answers(), !j.KeepsTorn:
		return false
	case receipts != nil && receipts.Cuts() > 1:
		return true
	case receipts != nil && receipts.Known() && receipts.Receipts() <= 1:
		return false
	case s.tracker != nil && s.prints() > s.printsBefore && !s.severalPrints: // one label or batch
		return false
	}
	return j.Units == 1 && !s.oneSheet()
}

// writePaced is like write. If p belongs to a paced unit, it writes only what the printer's TCP window has room for.
func (s *sending) writePaced(number int, p []byte) (int, error) {
	if number == 0 || !s.paces() {
		return s.write(p)
	}
	b, known := buffersOf(s.conn)
	if s.maxWindow = max(s.maxWindow, b.window); !known || s.maxWindow == 0 { // the system does not report the window
		return s.write(p)
	}
	// One byte goes beyond a closed window, so that the system keeps asking the printer for room.
	if room := max(b.window, 1) - b.unacknowledged; room > 0 {
		return s.write(p[:min(len(p), room)])
	}
	time.Sleep(min(max(time.Since(s.lastWrite)/4, 100*time.Microsecond), writeSlice/2))
	return 0, nil
}
