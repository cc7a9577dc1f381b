package sim

import "testing"

// siteSeeds are run without -seeds. They are enough for everything in siteRequired to occur.
const siteSeeds = 72

var siteRequired = []string{}

// TestSites runs plans in which most devices are at sites, beside all other faults and features.
func TestSites(t *testing.T) { runPlans(t, plans(t, siteSeeds, Reconnect), siteSeeds, siteRequired) }
