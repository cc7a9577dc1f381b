package sim

import "time"

const (
	readerSentAway = "reader sent away"
	// readerPatience is how long a running member may keep a committed line from its readers without telling them.
	readerPatience = 10 * time.Second
	readerInterval = 250 * time.Millisecond
)

// A reader follows the log at a member.
type reader struct {
	seq    uint64        // of its last line
	waited time.Duration // since the next one was committed
	away   bool
	// A restart of the member ends the stream.
	incarnation uint64
}

// watchReaders checks rule R34 with a reader at each member. A loop that stands still is noticed outside the core, so that time
// does not count.
func (w *World) watchReaders(readers map[uint64]reader) {
	w.after(readerInterval, func() { w.watchReaders(readers) })
	for _, m := range w.members {
		r := readers[m.id]
		switch away := m.up && m.core.LeftBehind() != nil; {
		case away || !m.up || m.incarnation != r.incarnation || m.publishedSeq != r.seq || r.seq >= uint64(len(w.committed.lines)):
			if away && !r.away {
				w.counts.add(readerSentAway)
			}
			r = reader{seq: m.publishedSeq, incarnation: m.incarnation, away: away}
		case !m.paused && w.now >= m.stalledUntil:
			r.waited += readerInterval
		}
		if readers[m.id] = r; r.waited > readerPatience {
			w.violated(0, "a reader at member %d is left behind in silence at line %d", m.id, r.seq)
		}
	}
}
