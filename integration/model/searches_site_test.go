package model

// inShop returns bounds whose first device is at a site, and has answered its first claim.
func inShop(b bounds) bounds {
	b.site, b.orderly = true, true
	return b
}

// siteSearches are searches with a printer behind an agent.
var siteSearches = []searchCase{
	{"site, cut", inShop(bounds{terms: 2, jobs: short, cuts: 1})},
	{"site, cut, cancel", inShop(bounds{terms: 2, jobs: one, cuts: 1, facts: commands{cancel(1)}})},
	{"site, cut, forced cancel", inShop(bounds{terms: 1, jobs: short, cuts: 1, facts: commands{byForce(cancel(1))}})},
	{"site, cut, move", inShop(bounds{terms: 1, printers: pair, jobs: one, cuts: 1, facts: commands{move(1, "q")}})},
	{"site, cut, forced move", inShop(bounds{terms: 1, printers: pair, jobs: one, cuts: 1, facts: commands{force(1, "q")}})},
	{"site, absent, pool", inShop(bounds{terms: 1, printers: pool, jobs: one, cuts: 1, absence: true})},
	{"site, absent, expires", inShop(bounds{terms: 1, jobs: urgent, cuts: 1, absence: true, facts: commands{expire(1)}})},
	{"site, restart", inShop(bounds{terms: 2, printers: again, jobs: short, kills: 1})},
	{"site, restart, cancel", inShop(bounds{terms: 1, jobs: short, kills: 1, facts: commands{cancel(1)}})},
	{"site, restart, move", inShop(bounds{terms: 1, printers: pair, jobs: one, kills: 1, facts: commands{move(1, "q")}})},
	{"site, restart, hold", inShop(bounds{terms: 1, jobs: three, kills: 1, facts: commands{hold(1), release(1)}})},
	{"site, a damaged document", inShop(bounds{terms: 2, jobs: three, damaged: 1})},
	{"site, renewed", inShop(bounds{terms: 2, jobs: short, renewals: 1})},
	{"site, renewed, cut, cancel", inShop(bounds{terms: 1, jobs: one, renewals: 1, cuts: 1, facts: commands{cancel(1)}})},
	{"site, rolled back", inShop(bounds{terms: 2, jobs: single, rollbacks: 1})},
	{"site, rolled back, cancel", inShop(bounds{terms: 1, jobs: short, rollbacks: 1, facts: commands{cancel(1)}})},
	{"site, rolled back, move", inShop(bounds{terms: 1, printers: pair, jobs: one, rollbacks: 1, facts: commands{move(1, "q")}})},
	{"larger: site, cut, restart, cancel", inShop(bounds{terms: 2, jobs: short, cuts: 1, kills: 1, facts: commands{cancel(1)}})},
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
