package model

// inShop returns bounds whose first device is at a site, and has answered its first claim.
func inShop(b bounds) bounds {
	b.site, b.orderly = true, true
	return b
}

// siteSearches are searches with a printer behind an agent.
var siteSearches = []searchCase{
	{"site, cut", inShop(bounds{terms: 2, jobs: one, cuts: 1})},
	{"site, cut, cancel", inShop(bounds{terms: 2, jobs: single[:1], cuts: 1, facts: commands{cancel(1)}})},
	{"site, cut, forced cancel", inShop(bounds{terms: 1, jobs: single, cuts: 1, facts: commands{byForce(cancel(1))}})},
	{"site, cut, move", inShop(bounds{terms: 1, printers: pair, jobs: one, cuts: 1, facts: commands{move(1, "q")}})},
	{"site, cut, forced move", inShop(bounds{terms: 1, printers: pair, jobs: single[:1], cuts: 1, facts: commands{force(1, "q")}})},
	{"site, absent, pool", inShop(bounds{terms: 1, printers: pool, jobs: one, cuts: 1, absence: true})},
	{"site, absent, expires", inShop(bounds{terms: 1, jobs: urgent, cuts: 1, absence: true, facts: commands{expire(1)}})},
	{"site, restart", inShop(bounds{terms: 2, printers: again, jobs: one, kills: 1})},
	{"site, restart, cancel", inShop(bounds{terms: 1, jobs: short, kills: 1, facts: commands{cancel(1)}})},
	{"site, restart, move", inShop(bounds{terms: 1, printers: pair, jobs: one, kills: 1, facts: commands{move(1, "q")}})},
	{"site, restart, hold", inShop(bounds{terms: 1, jobs: three, kills: 1, facts: commands{hold(1), release(1)}})},
	{"site, a damaged document", inShop(bounds{terms: 2, jobs: three, damaged: 1})},
	{"site, printer off", inShop(bounds{terms: 2, jobs: one, lost: 1})},
	{"site, renewed", inShop(bounds{terms: 2, jobs: short, renewals: 1})},
	{"site, renewed, cut, cancel", inShop(bounds{terms: 1, jobs: one, renewals: 1, cuts: 1, facts: commands{cancel(1)}})},
	{"site, rolled back", inShop(bounds{terms: 2, jobs: single, rollbacks: 1})},
	{"site, rolled back, cancel", inShop(bounds{terms: 1, jobs: short, rollbacks: 1, facts: commands{cancel(1)}})},
	{"site, rolled back, move", inShop(bounds{terms: 1, printers: pair, jobs: one, rollbacks: 1, facts: commands{move(1, "q")}})},
	{"larger: site, cut, restart, cancel", inShop(bounds{terms: 1, jobs: short, cuts: 1, kills: 1, facts: commands{cancel(1)}})},
	{"larger: site, cut, move", inShop(bounds{terms: 2, printers: pair, jobs: one, cuts: 1, facts: commands{move(1, "q")}})},
	{"larger: site, cut twice, hold", inShop(bounds{terms: 1, jobs: short, cuts: 2, facts: commands{hold(1), release(1)}})},
	{"larger: site, renewed, move", inShop(bounds{terms: 2, printers: pair, jobs: one, renewals: 1, facts: commands{move(1, "q")}})},
	{"larger: site, rolled back, cut", inShop(bounds{terms: 2, jobs: short, rollbacks: 1, cuts: 1})},
}

var siteBugs = []plantedBug{
	{"site: a unit on a cut line counts as unsent", cutIsUnsent, []string{"R9", "inv 8"}, inShop(bounds{terms: 1, jobs: one, cuts: 1, facts: commands{cancel(1)}})},
	{"site: a unit is sent before that is saved", savesLate, falseRecord, inShop(bounds{terms: 1, jobs: one, kills: 1})},
	{"site: a close does not wait for the printer", answersEarly, []string{"R9", "inv 8"}, inShop(bounds{terms: 1, jobs: one, facts: commands{cancel(1)}})},
	{"site: a claim outlasts a restart", staysOpen, falseRecord, inShop(bounds{terms: 1, jobs: single, rollbacks: 1})},
	{"site: the log forgets how far the agent was", noReached, falseRecord, inShop(bounds{terms: 1, jobs: single, rollbacks: 1})},
	{"site: a copy that has all recorded units: not promised", none, falseRecord, inShop(bounds{terms: 1, jobs: one, rollbacks: 1, anyRollback: true})},
}

// inRun returns bounds with an agent that takes units ahead. The defaults are a window of two, and a job of three units.
func inRun(b bounds) bounds {
	if b.jobs == nil {
		b.jobs = three
	}
	if b.window == 0 {
		b.window = 2
	}
	return inShop(b)
}

var four = commands{submit(2, 2)}

// runSearches are searches with a window at the agent (R37).
var runSearches = []searchCase{
	{"site window, failover", inRun(bounds{terms: 2})},
	{"site window, lapse", inRun(bounds{terms: 1, jobs: four, lapses: 1})},
	{"site window, cut, cancel", inRun(bounds{terms: 1, jobs: one, cuts: 1, facts: commands{cancel(1)}})},
	{"site window, hold", inRun(bounds{terms: 1, facts: commands{hold(1), release(1)}})},
	{"site window, forced cancel", inRun(bounds{terms: 1, jobs: short, facts: commands{byForce(cancel(1))}})},
	{"site window, move", inRun(bounds{terms: 1, printers: pair, facts: commands{move(1, "q")}})},
	{"site window, expires", inRun(bounds{terms: 1, jobs: urgent, facts: commands{runsEmpty(1), expire(1)}})},
	{"site window, pool", inRun(bounds{terms: 1, printers: pool, facts: commands{runsEmpty(1)}})},
	{"site window, a damaged document", inRun(bounds{terms: 1, damaged: 1})},
	{"site window, restart, reprint", inRun(bounds{terms: 1, printers: again, kills: 1, slides: true})},
	{"site window, restart, skip", inRun(bounds{terms: 1, printers: skips, jobs: four, kills: 1})},
	{"site window, restart, answer", inRun(bounds{terms: 1, kills: 1, facts: commands{resolvePrinted(1, 2)}})},
	{"site window, renewed", inRun(bounds{terms: 1, renewals: 1})},
	{"site window, rolled back", inRun(bounds{terms: 1, jobs: one, rollbacks: 1})},
	{"larger: site window, failover, cancel", inRun(bounds{terms: 2, facts: commands{cancel(1)}})},
	{"larger: site window, failover, cut", inRun(bounds{terms: 2, cuts: 1})},
	{"larger: site window, failover, restart", inRun(bounds{terms: 2, printers: again, kills: 1, slides: true})},
	{"larger: site window, restart, hold", inRun(bounds{terms: 1, window: 3, kills: 1, facts: commands{hold(1), release(1)}})},
	{"larger: site window, restarted twice", inRun(bounds{terms: 1, printers: again, kills: 2})},
	{"larger: site window, forced move", inRun(bounds{terms: 1, printers: pair, jobs: one, cuts: 1, facts: commands{force(1, "q")}})},
	{"larger: site window, rolled back, cancel", inRun(bounds{terms: 1, rollbacks: 1, facts: commands{cancel(1)}})},
}

var runBugs = []plantedBug{
	{"site window: only its first unit is saved", savesFirstOnly, falseRecord, inRun(bounds{terms: 1, kills: 1})},
	{"site window: what is sent counts as out", sentIsOut, falseRecord, inRun(bounds{terms: 1})},
	{"site window: it goes on after dropped units", takesGap, falseRecord, inRun(bounds{terms: 1, lapses: 1})},
	{"site window: a stop leaves one unit in doubt", stopDoubtsOne, falseRecord, inRun(bounds{terms: 1, facts: commands{hold(1)}})},
}

// following returns bounds in which jobs follow each other at an agent. The default is two jobs of one sheet.
func following(b bounds) bounds {
	if b.jobs == nil {
		b.jobs = single
	}
	b.window, b.ahead = len(b.jobs), max(b.ahead, 1)
	return inShop(b)
}

// followSearches are searches with jobs ahead at the agent (R36).
var followSearches = []searchCase{
	{"site ahead, failover", following(bounds{terms: 2})},
	{"site ahead, three jobs, skipped", following(bounds{terms: 1, jobs: triple, ahead: 2, drops: 1})},
	{"site ahead, a longer job", following(bounds{terms: 1, jobs: commands{pdf(1, 1), uncounted(pdf(2, 1))}})},
	{"site ahead, cut", following(bounds{terms: 1, cuts: 1})},
	{"site ahead, refused", following(bounds{terms: 1, lost: 1})},
	{"site ahead, a damaged document", following(bounds{terms: 1, damaged: 1})},
	{"site ahead, cancel", following(bounds{terms: 1, facts: commands{cancel(1), cancel(2)}})},
	{"site ahead, hold", following(bounds{terms: 1, facts: commands{hold(2), release(2)}})},
	{"site ahead, forced cancel", following(bounds{terms: 1, facts: commands{byForce(cancel(1)), byForce(cancel(2))}})},
	{"site ahead, move", following(bounds{terms: 1, printers: pair, facts: commands{move(1, "q")}})},
	{"site ahead, restart", following(bounds{terms: 1, kills: 1, slides: true})},
	{"site ahead, renewed", following(bounds{terms: 1, renewals: 1})},
	{"site ahead, rolled back", following(bounds{terms: 1, rollbacks: 1})},
	{"site ahead, pool", following(bounds{terms: 1, printers: pool, jobs: triple, facts: commands{runsEmpty(1)}})},
	{"site ahead, sheets, failover", following(bounds{terms: 2, jobs: mixed})},
	{"site ahead, sheets, skipped", following(bounds{terms: 1, jobs: pairs, drops: 1, facts: commands{resolvePrinted(1, 1)}})},
	{"site ahead, sheets, cancel", following(bounds{terms: 1, jobs: pairs, facts: commands{cancel(1)}})},
	{"site ahead, sheets, restart", following(bounds{terms: 1, jobs: pairs, kills: 1})},
	{"larger: site ahead, sheets, cut", following(bounds{terms: 1, jobs: pairs, cuts: 1})},
	{"larger: site ahead, sheets, hold", following(bounds{terms: 1, jobs: pairs, facts: commands{hold(2), release(2)}})},
	{"larger: site ahead, sheets, rolled back", following(bounds{terms: 1, jobs: pairs, rollbacks: 1})},
	{"larger: site ahead, restart, hold", following(bounds{terms: 1, kills: 1, slides: true, facts: commands{hold(2), release(2)}})},
	{"larger: site ahead, lag", following(bounds{terms: 1, lag: true, facts: commands{byForce(cancel(1))}})},
	{"larger: site ahead, doubled", following(bounds{terms: 1, duplicated: 1, reclaims: 1})},
	{"larger: site ahead, failover, cancel", following(bounds{terms: 2, facts: commands{cancel(1)}})},
	{"larger: site ahead, failover, forced cancel", following(bounds{terms: 2, facts: commands{byForce(cancel(1))}})},
	{"larger: site ahead, cut, cancel", following(bounds{terms: 1, cuts: 1, facts: commands{cancel(2)}})},
	{"larger: site ahead, cut, forced cancel", following(bounds{terms: 1, cuts: 1, facts: commands{byForce(cancel(1)), byForce(cancel(2))}})},
	{"larger: site ahead, three jobs, restart", following(bounds{terms: 1, jobs: triple, ahead: 2, kills: 1, facts: commands{cancel(2)}})},
	{"larger: site ahead, three jobs, rolled back", following(bounds{terms: 1, jobs: triple, ahead: 2, rollbacks: 1})},
}

var followBugs = []plantedBug{
	{"site ahead: a follower is not saved", savesFirstOnly, falseRecord, following(bounds{terms: 1, kills: 1})},
	{"site ahead: a later mark confirms a job", markConfirms, falseRecord, following(bounds{terms: 1, drops: 1})},
}
