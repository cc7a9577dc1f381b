package printer

// maxClaims limits how many devices may have their first claim of a term proposed but not yet applied. A new leader needs a claim for
// every device, and each claim is an entry of its own. Thousands of claims at once would delay every job, and would be proposed again
// before they were applied.
const maxClaims = 32

// A claimQueue holds the workers that wait for their turn to claim. Those with something to print go first.
type claimQueue struct {
	urgent, idle []*worker        // in order of arrival; workers that are no longer in the map waiting are skipped
	waiting      map[*worker]bool // the value is true if the worker is in urgent
	claiming     map[*worker]bool // workers that have had their turn, but whose claim the log does not show yet
}

func newClaimQueue() claimQueue {
	return claimQueue{waiting: map[*worker]bool{}, claiming: map[*worker]bool{}}
}

// holds reports whether w has to wait for its turn to claim, and queues w if so. The loop calls it before each step.
func (q *claimQueue) holds(w *worker) bool {
	if !w.core.unclaimed() {
		delete(q.waiting, w)
		delete(q.claiming, w)
		return false
	}
	if q.claiming[w] {
		return false
	}
	switch urgent, waits := q.waiting[w]; {
	case !urgent && w.core.urgent():
		q.urgent, q.waiting[w] = append(q.urgent, w), true
	case !waits:
		q.idle, q.waiting[w] = append(q.idle, w), false
	}
	return true
}

// next returns a worker whose turn has come, or nil.
func (q *claimQueue) next() *worker {
	for _, list := range []*[]*worker{&q.urgent, &q.idle} {
		for len(*list) > 0 && len(q.claiming) < maxClaims {
			w := (*list)[0]
			*list = (*list)[1:]
			if _, waits := q.waiting[w]; waits {
				delete(q.waiting, w)
				q.claiming[w] = true
				return w
			}
		}
	}
	return nil
}

// claimNext steps the workers whose turn has come.
func (l *loop) claimNext() {
	for w := l.claims.next(); w != nil; w = l.claims.next() {
		l.step(w)
	}
}

// expectSite lets a site's agent connect before other agents, if w's device is at that site and has work to do.
func (l *loop) expectSite(w *worker) {
	if w.core.leads && w.core.urgent() && l.siteDisconnected(w) {
		l.options.Sites.Expect(w.core.options.site)
	}
}
