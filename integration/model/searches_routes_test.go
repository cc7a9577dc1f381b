package model

import (
	"cmp"

	"printq/queue"
	"printq/queue/queuepb"
)

func redirect(printer, to string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: &queuepb.RedirectPrinter{Name: printer, To: to}}}
}

var (
	blindAndAlias = []layout{{name: "p", trays: []int{0}, class: queue.Blind}, {name: "q", aliasOf: "p"}}
	blindPair     = []layout{{name: "p", trays: []int{0}, class: queue.Blind}, {name: "q", trays: []int{1}, class: queue.Blind}}
	wholePair     = []layout{{name: "p", trays: []int{0}, class: queue.WholeJob}, {name: "q", trays: []int{1}, class: queue.WholeJob}}
	thereAndBack  = commands{redirect("p", "q"), redirect("p", "")}
)

// routeSearches are searches with an alias or a redirect.
var routeSearches = []searchCase{
	{"alias, unmixed", bounds{
		terms: 1, printers: blindAndAlias, jobs: commands{submitTo("q", 2, 1), submit(1, 1)}, exclusive: true, window: 1, lost: 1,
		facts: commands{resolvePrinted(1, 1)},
	}},
	{"redirect and back", bounds{terms: 2, printers: pair, jobs: one, facts: thereAndBack, skipSpent: true}},
	{"redirect and back, blind", bounds{terms: 1, printers: blindPair, jobs: one, facts: thereAndBack, exclusive: true, window: 1, lost: 1}},
	{"redirect, whole-job", bounds{terms: 1, printers: wholePair, jobs: one, facts: commands{redirect("p", "q")}, exclusive: true}},
}

// host returns the printer at the end of a printer's route.
func (n *node) host(name string) string {
	for _, p := range n.printers {
		if next := cmp.Or(p.RedirectTo, p.Settings.GetAliasOf()); p.Name == name && next != "" {
			return n.host(next)
		}
	}
	return name
}
