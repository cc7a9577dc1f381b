package printer

import (
	"testing"

	"printq/queue"
)

type expectingSites struct {
	fakeSites
	expected string
}

func (s *expectingSites) Expect(site string) { s.expected += site }

func TestOnlySitesWithWorkAreExpected(t *testing.T) {
	sites := new(expectingSites)
	sites.down.Store(true)
	l := &loop{Driver: &Driver{options: Options{Sites: sites}}}
	for _, site := range []string{"idle", "busy"} {
		w := &worker{core: NewCore(1, 1)}
		w.core.Lead(1, queue.Drive{URI: "socket://127.0.0.1?site=" + site, Wanted: site == "busy"})
		l.expectSite(w)
	}
	expect(t, sites.expected, "busy")
}
