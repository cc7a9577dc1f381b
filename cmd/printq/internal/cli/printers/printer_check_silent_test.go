package printers

import (
	"encoding/json"
	"strings"
	"testing"

	"printq/http/api"
)

func TestSilentEpsonIsAdvisedOfSecurePrintingFirst(t *testing.T) {
	var p api.Printer
	if err := json.Unmarshal([]byte(`{"name":"till","devices":["socket://192.0.2.7?status=escpos"],"status":[{"uri":"socket://192.0.2.7?status=escpos"}]}`), &p); err != nil {
		t.Fatal(err)
	}
	advice := silentAdvice(&p, "")
	if before, _, found := strings.Cut(advice, "Take them out"); !found || !strings.Contains(before, "Secure Printing") {
		t.Errorf("got %q", advice)
	}
}
