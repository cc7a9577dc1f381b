package ipp

import (
	"slices"
	"testing"

	"github.com/OpenPrinting/goipp"
)

// An attribute is the same whether it is requested alone or with all others.
func TestEachAttributeAlone(t *testing.T) {
	for _, s := range []setup{
		{},
		{devices: "tray:/office", defaults: "sides=two-sided-long-edge"},
		{devices: "head:/office", alias: true},
		{devices: "tray:/office", offers: "media-source=main,manual media-type=labels"},
	} {
		n := s.node(t)
		h := handler(t, n)
		p, _ := n.Printer("office")
		everything := requested{"all": true, "media-col-database": true}
		all := h.printerAttributes(base{host: "h"}, p, everything)
		questions := []string{"printer-description", "job-template", allButCollections}
		for _, a := range everything.of(all...) {
			questions = append(questions, a.Name)
		}
		for _, name := range questions {
			r := requested{name: true}
			same := func(a, b goipp.Attribute) bool {
				return a.Equal(b) || a.Name == b.Name && (a.Name == "printer-up-time" || a.Name == "printer-current-time")
			}
			if got, want := r.of(h.printerAttributes(base{host: "h"}, p, r)...), r.of(all...); !slices.EqualFunc(got, want, same) {
				t.Errorf("%+v: %s gives %v, want %v", s, name, got, want)
			}
		}
	}
}

// destinationAttributes are among those that libcups requests of every printer.
var destinationAttributes = requested{
	"printer-name": true, "printer-state": true, "printer-type": true, "printer-uri-supported": true, "marker-names": true,
}

func TestListingBuildsNoLongLists(t *testing.T) {
	n := setup{devices: "tray:/office"}.node(t)
	p, _ := n.Printer("office")
	for _, g := range handler(t, n).printerAttributes(base{host: "h"}, p, destinationAttributes) {
		if g.name != "printer-description" && len(g.attrs) > 0 || find(g.attrs, "operations-supported") != nil {
			t.Errorf("built %d attributes of group %q", len(g.attrs), g.name)
		}
	}
}
