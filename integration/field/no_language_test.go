package field

import (
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/printer/render/rendertest"
)

// Nobody is told to save a PDF as a PDF.
func TestRefusalOfPrinterWithoutRendering(t *testing.T) {
	s := newSite(t)
	p := emulator.NewIPP(emulator.IPPOptions{Formats: []string{"text/plain"}})
	t.Cleanup(func() { _ = p.Close() })
	uri, err := p.Start()
	if err != nil {
		t.Fatal(err)
	}
	q := s.add(t, "old", api.PrinterSettings{Device: uri})
	j, err := q.submit([]byte("now its formats are known\n"), "", "")
	if err != nil {
		t.Fatal(err)
	}
	s.settled(t, j.ID)
	_, err = q.submit(rendertest.Coded(1), "", "")
	if err == nil || strings.Contains(err.Error(), "as a PDF") || !strings.Contains(err.Error(), "socket://HOST?speaks=") {
		t.Errorf("the answer is %v", err)
	}
}
