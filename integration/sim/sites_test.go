package sim

import "testing"

// siteSeeds are run without -seeds. They are enough for everything in siteRequired to occur.
const siteSeeds = 70

func siteRequired() (all []string) {
	for k := lastKind + 1; k < lastSiteKind; k++ {
		all = append(all, "site: "+k.String())
	}
	for _, what := range []string{
		"unit on paper, head", "unit on paper, spooler", "address is in use in another network, too",
		"join repeated", "refused, site-code-used", "refused, site-code-expired", "refused, no-site-code", "tunnel refused",
		"line site-absent", "line site-back", "line site-cloned", "line site-rolled-back", "job waits for an absent site",
		"lost on a cut line", "delayed on a slow line", "tunnel ends under an operation", "old leader's page arrives after its term",
		"agent dies in the middle of a unit", "doubt after a crash or a rollback", "doubt after a lost store",
		"job was canceled while it waits for a tunnel", "job has expired while it waits for a tunnel",
		"idle device reconnects", "waiting device is woken", "first unit is stopped before it leaves",
	} {
		all = append(all, "site: "+what)
	}
	return all
}

// TestSites runs plans in which most devices are at sites, beside all other faults and features.
func TestSites(t *testing.T) {
	if ranApart(t) {
		return
	}
	runPlans(t, plans(t, siteSeeds, Reconnect), siteSeeds, siteRequired())
}
