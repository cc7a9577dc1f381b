package http

import (
	"testing"

	"printq/http/nodetest"
	"printq/node"
)

func withPPD(o *Options) {
	o.PPD = func(p *node.PrinterStatus) []byte { return []byte("of " + p.Name) }
}

func TestPPD(t *testing.T) {
	s := newServer(t, nodetest.New("office", "a.ppd"), withPPD)
	for target, want := range map[string]string{
		"/printers/office.ppd": "of office", "/ipp/print/OFFICE.ppd": "of office", "/printers/a.ppd.ppd": "of a.ppd",
	} {
		w := ask(s, "GET", target, "", "If-Modified-Since: Fri, 01 Jan 2100 00:00:00 GMT")
		if w.Code != 200 || w.Body.String() != want || ask(s, "HEAD", target, "").Code != 200 {
			t.Errorf("%s: status %d and %q, want %q", target, w.Code, w.Body, want)
		}
	}
	if w := ask(s, "GET", "/printers/a.ppd", ""); w.Code != 404 {
		t.Errorf("status %d for a printer that does not exist", w.Code)
	}
}
