package model

import "printq/queue"

// spooling returns bounds for a whole-job device with a window of three. The default is two jobs of one sheet.
func spooling(b bounds) bounds {
	b.window, b.orderly, b.ahead = 3, true, max(b.ahead, 1)
	if b.printers == nil {
		b.printers = whole
	}
	if b.jobs == nil {
		b.jobs = single
	}
	return b
}

// spoolerAheadSearches are searches with several jobs in one whole-job device (R36).
var spoolerAheadSearches = []searchCase{
	{"spooler ahead, aborted", spooling(bounds{terms: 1, aborts: 1})},
	{"spooler ahead, forgotten", spooling(bounds{terms: 1, wipes: 1})},
	{"spooler ahead, lost", spooling(bounds{terms: 1, lost: 1})},
	{"spooler ahead, a damaged document", spooling(bounds{terms: 1, damaged: 1})},
	{"spooler ahead, claimed again", spooling(bounds{terms: 1, reclaims: 1})},
	{"spooler ahead, cancel", spooling(bounds{terms: 1, facts: commands{cancel(1), cancel(2)}})},
	{"spooler ahead, forced cancel", spooling(bounds{terms: 1, facts: commands{byForce(cancel(1)), byForce(cancel(2))}})},
	{"spooler ahead, a PDF", spooling(bounds{terms: 1, jobs: commands{pdf(1, 1), uncounted(pdf(2, 1))}})},
	{"spooler ahead, two terms", spooling(bounds{terms: 2})},
	{"spooler ahead, sheets, aborted", spooling(bounds{terms: 1, jobs: mixed, aborts: 1, facts: commands{resolvePrinted(1, 1), release(1)}})},
	{"larger: spooler ahead, sheets, two terms", spooling(bounds{terms: 2, jobs: pairs, aborts: 1})},
	{"larger: spooler ahead, lag", spooling(bounds{terms: 1, lag: true, aborts: 1})},
	{"larger: spooler ahead, doubled", spooling(bounds{terms: 1, duplicated: 1, aborts: 1})},
	{"larger: spooler ahead, two terms, aborted", spooling(bounds{terms: 2, aborts: 2})},
	{"larger: spooler ahead, forced cancel", spooling(bounds{terms: 2, facts: commands{byForce(cancel(1)), byForce(cancel(2))}})},
	{"larger: spooler ahead, three jobs", spooling(bounds{terms: 1, jobs: triple, ahead: 2})},
	{"larger: spooler ahead, aborted, cancel", spooling(bounds{terms: 1, aborts: 1, facts: commands{cancel(2)}})},
	{"larger: spooler ahead, move", spooling(bounds{terms: 1, printers: pairOf(queue.WholeJob), facts: commands{move(1, "q")}})},
}
