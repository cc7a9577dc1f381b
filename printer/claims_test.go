package printer

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
)

// A new leader claims a few devices at a time, each once. A device whose job arrives before or during that does not wait for the others.
func TestClaimsInTurn(t *testing.T) {
	const n = 10 * maxClaims
	drive(t, n, func(l *fakeLog, d []*fakeDevice) {
		settle()
		claims := func() (devices []uint64) {
			l.mu.Lock()
			defer l.mu.Unlock()
			for _, c := range l.decided {
				if c.GetClaim() != nil && c.Term == l.term {
					devices = append(devices, c.GetClaim().Device)
				}
			}
			return devices
		}
		l.lose()
		l.submit(fmt.Sprint("p", n-1), "a\f")
		l.lead()
		synctest.Wait()
		if first := claims(); len(first) != maxClaims || first[0] != n {
			t.Fatalf("the first claims are %v, want %d, beginning with device %d", first, maxClaims, n)
		}
		late := uint64(n - 1) // a device that still waits: the order of the idle ones is random
		for first := claims(); slices.Contains(first, late); {
			late--
		}
		l.submit(fmt.Sprint("p", late-1), "b\f")
		settle()
		all := claims()
		if at := slices.Index(all, late); at != maxClaims {
			t.Errorf("a device with a new job got claim %d, want %d", at+1, maxClaims+1)
		}
		if len(all) != n || len(slices.Compact(slices.Sorted(slices.Values(all)))) != n {
			t.Errorf("%d claims for %d devices, want one for each", len(all), n)
		}
		expect(t, d[n-1].paper.String()+d[late-1].paper.String(), "a\fa\fb\fb\f")
	})
}
