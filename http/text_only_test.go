package http

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/printer/render/rendertest"
	"printq/queue/queuepb"
)

func TestTextOnlyOption(t *testing.T) {
	const (
		note = "Note: \x1bp022 no salt\n"
		text = "201 text/plain map[text-only:true] "
	)
	pdf := string(rendertest.PDF("9 9 50 20 re f"))
	pjl := func(setting string) string {
		return "\x1b%-12345X@PJL SET " + setting + "\n@PJL ENTER LANGUAGE=PDF\n" + pdf
	}
	for _, c := range []struct {
		submit, document string
		want             string // the status, the format, the options and the number of warnings
	}{
		{"till/jobs", note, "201 text/plain map[] 0"},
		{"till/jobs?text-only=true", note, text + "0"},
		{"raw/jobs?text-only=true", note, text + "0"},
		{"notes/jobs", note, text + "0"},
		{"notes/jobs", "\x10\x14\x01\x00\x01", text + "0"},
		{"notes/jobs", strings.Repeat("tea\n", 1<<16) + "\x1bp022\x1dV\x00", text + "0"},
		{"notes/jobs", "Order 1\nNote: " + pdf, text + "0"},
		{"notes/jobs?format=application/vnd.escpos", note, text + "0"},
		{"notes/jobs?format=application/vnd.cups-raw", note, text + "1"},
		{"notes/jobs?raw=true", note, text + "1"},
		{"notes/jobs?raw=true&text-only=false", note, "201 application/vnd.escpos map[raw:true text-only:false] 0"},
		{"notes/jobs?cash-drawer=1", note, "201 text/plain map[cash-drawer:1 text-only:true] 0"},
		{"notes/jobs", pdf, "201 application/pdf map[text-only:true] 0"},
		{"notes/jobs", pjl("CASHDRAWER=1"), "201 application/pdf map[text-only:true] 0"},
		{"till/jobs", pjl("TEXTONLY=ON"), "201 application/pdf map[] 1"},
		{"notes/jobs", "\x1b@\x1dv0" + strings.Repeat("\x01\xff", 1000), "415  map[] 0"},
	} {
		n := nodetest.New()
		for name, defaults := range map[string][]*queuepb.Option{
			"till": nil, "notes": {{Name: "text-only", Value: "true"}}, "raw": {{Name: "raw", Value: "true"}},
		} {
			n.SetPrinter(name, &queuepb.PrinterSettings{Devices: []string{"socket://" + name + ".example?speaks=escpos&status=escpos"}, Defaults: defaults})
		}
		w := ask(newServer(t, n), "POST", "/v1/printers/"+c.submit, c.document)
		var j api.Job
		_ = json.Unmarshal(w.Body.Bytes(), &j) // a refusal leaves it empty
		if got := fmt.Sprintf("%d %s %v %d", w.Code, j.Format, j.Options, len(j.Warnings)); got != c.want {
			t.Errorf("%s with %.30q: %s, want %s: %s", c.submit, c.document, got, c.want, w.Body)
		}
	}
}
