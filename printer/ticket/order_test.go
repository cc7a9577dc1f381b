package ticket

import (
	"strings"
	"testing"

	"printq/printer/document"
)

func TestSpellingsOfOrder(t *testing.T) {
	for typed, want := range map[string]string{
		"collate":                             Collate + "=" + Collated,
		"Collate=True":                        Collate + "=" + Collated,
		"collate=false":                       Collate + "=" + Uncollated,
		"sheet-collate=uncollated":            Collate + "=" + Uncollated,
		"OutputOrder=Reverse":                 "page-delivery=reverse-order",
		"page-delivery=reverse-order-face-up": "page-delivery=reverse-order",
		"page-delivery=system-specified":      "page-delivery=same-order",
		"number-up-layout=tbrl":               NumberUpLayout + "=tobottom-toleft",
		"booklet":                             "imposition-template=booklet",
		"booklet=off":                         "imposition-template=none",
		"imposition-template=signature":       "imposition-template=booklet",
	} {
		o := Options{}
		name, value, _ := strings.Cut(typed, "=")
		err := o.Set(name, value)
		if name, value, _ = strings.Cut(want, "="); err != nil || len(o) != 1 || o[name] != value {
			t.Errorf("%s gives %v, %v; want %s", typed, o, err, want)
		}
	}
}

// A printer is not asked to order pages, even if it could.
func TestWhoOrders(t *testing.T) {
	willing := Device{Reads: []string{document.PDF, document.PWG, document.PCL}, Renders: true, Spools: true, Carries: func(_, _, _ string) bool { return true }}
	pdf, pwg := Document{Format: document.PDF, Edition: 2, Separable: true}, Document{Format: document.PWG, Edition: 2, Separable: true}
	for _, c := range []struct {
		doc         Document
		name, value string
		beside      Options
		route       Route
		actor       Actor
	}{
		{pdf, PageDelivery, "reverse-order", Options{Sides: "two-sided-long-edge"}, PassThrough, Printq},
		{pdf, Booklet, "booklet", Options{}, Render, Printq},
		{pdf, NumberUpLayout, "totop-toleft", Options{NumberUp: "4"}, PassThrough, Printer},
		{pdf, Collate, Uncollated, Options{Finishings: "4"}, PassThrough, Nobody},
		{pwg, Collate, Uncollated, Options{}, PassThrough, Printq},
		{pwg, Collate, Uncollated, Options{Sides: "two-sided-long-edge"}, Render, Printq},
		{pwg, PageSet, "odd", Options{NumberUp: "2"}, Render, Printq},
		{Document{Format: document.PCL, Edition: 2}, PageDelivery, "reverse-order", Options{}, PassThrough, Nobody},
		{Document{Format: document.PDF, Edition: 1, Separable: true}, PageDelivery, "reverse-order", Options{}, PassThrough, Nobody},
	} {
		c.beside[c.name] = c.value
		if a := Assign(c.beside, c.doc, willing); a.Route != c.route || a.By[c.name] != c.actor {
			t.Errorf("%+v, %v: %+v; want route %d and actor %d", c.doc, c.beside, a, c.route, c.actor)
		}
	}
}

// The prolog of pdftops can always turn on duplex. Its setup says whether it does.
func TestDuplexOfPdftops(t *testing.T) {
	const prolog = "%!PS-Adobe-3.0\n/pdfSetup {\n  { /Duplex true def } if\n} def\n"
	for setup, want := range map[string]int{"false pdfSetup": 0, "true pdfSetup": 1, "false pdfSetup <</Duplex false>> setpagedevice": 1} {
		if got := Overrides(Options{Sides: "one-sided"}, document.PostScript, []byte(prolog+setup)); len(got) != want {
			t.Errorf("%s: %v", setup, got)
		}
	}
}
