package sim

import (
	"slices"
	"time"
)

// startNarrowing plays an MTU mismatch at the member that leads at Plan.narrowAt. It lasts as long as the plan.
func (w *World) startNarrowing() {
	if w.plan.narrowAt == 0 {
		return
	}
	w.after(w.plan.narrowAt, func() { w.network.narrow = w.leader() })
	if !slices.ContainsFunc(w.plan.Steps, func(s Step) bool { return s.Kind != Submit }) {
		w.watchProgress()
	}
}

// tooLarge reports whether a frame is lost to the mismatch. Small entries are, too: they wait behind a large one.
func (n *network) tooLarge(from, to *member, kind byte, body []byte) bool {
	return !n.w.healed && (from == n.narrow || to == n.narrow) && (len(body) > 1400 || kind == frameRaft && len(decodeRaft(body).GetEntries()) > 0)
}

// watchProgress checks rule R32 every second: beside one member that half works, each job prints within 30 seconds.
func (w *World) watchProgress() {
	if w.healed {
		return
	}
	w.after(time.Second, w.watchProgress)
	live := map[uint64]bool{}
	for j := range w.committed.state.LiveJobs(0) {
		live[j.Id] = true
	}
	for _, sub := range w.clients.submissions {
		if w.now-sub.submittedAt > 30*time.Second && (sub.loggedJob == 0 || live[sub.loggedJob]) {
			w.violated(14, "%s has not printed within 30 s, although a healthy majority could print it", sub.key)
		}
	}
}
