package sim

import "testing"

// TestParkedJobs submits jobs while a site's line is down.
func TestParkedJobs(t *testing.T) {
	if ranApart(t) {
		return
	}
	const seeds = 24
	runPlans(t, plansBy(t, seeds, lostLinePlan), seeds, []string{"job is parked"})
}
