package http

import (
	"encoding/json"
	"fmt"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue/queuepb"
)

func TestTillOptions(t *testing.T) {
	const till = "socket://127.0.0.1?speaks=escpos&status=escpos"
	for _, c := range []struct {
		submit, document string
		want             string // the status, the options and the number of warnings
	}{
		{"till/jobs?cash-drawer=1", "tea", "201 map[cash-drawer:1] 0"},
		{"till/jobs?TmxBuzzerAndDrawer=OpenDrawer2&TmxPaperCut=NoCut", "tea", "201 map[cash-drawer:2 cut:none] 0"},
		{"till/jobs?finishings=none", "tea", "201 map[cut:none finishings:3] 0"},
		{"till/jobs?finishings=none&cut=page", "tea", "201 map[cut:page finishings:3] 0"},
		{"till/jobs?finishings=trim", "tea", "201 map[cut:copy finishings:11] 0"},
		{"till/jobs?finishings=none", "\x1b@tea\n\x1dVB\x00", "201 map[finishings:3] 0"},
		{"till/jobs?cash-drawer=1", "\x1b@tea\n\x1dVB\x00", "201 map[] 1"},
		{"till/jobs?cash-drawer=3", "tea", "400 map[] 0"},
		{"blind/jobs?cash-drawer=1&cut=none", "tea", "201 map[cut:none] 1"},
		{"pool/jobs?cash-drawer=1", "tea", "400 map[] 0"},
		{"pool/jobs?cash-drawer=none", "tea", "201 map[cash-drawer:none] 0"},
	} {
		n := nodetest.New()
		n.SetPrinter("till", &queuepb.PrinterSettings{Devices: []string{till}})
		n.SetPrinter("blind", &queuepb.PrinterSettings{Devices: []string{"socket://127.0.0.2?speaks=escpos"}})
		n.SetPrinter("pool", &queuepb.PrinterSettings{Devices: []string{
			"socket://127.0.0.3?speaks=escpos&status=escpos", "socket://127.0.0.4?speaks=escpos&status=escpos",
		}})
		w := ask(newServer(t, n), "POST", "/v1/printers/"+c.submit, c.document)
		var j api.Job
		_ = json.Unmarshal(w.Body.Bytes(), &j) // a refusal leaves it empty
		if got := fmt.Sprint(w.Code, j.Options, len(j.Warnings)); got != c.want {
			t.Errorf("%s: %s, want %s: %s", c.submit, got, c.want, w.Body)
		}
	}
}

func TestTestPageOpensNoDrawer(t *testing.T) {
	n := nodetest.New()
	n.SetPrinter("till", &queuepb.PrinterSettings{
		Devices: []string{"socket://127.0.0.1?speaks=escpos&status=escpos"}, Defaults: []*queuepb.Option{{Name: "cash-drawer", Value: "1"}},
	})
	s := newServer(t, n)
	if sale := decodeAs[api.Job](t, ask(s, "POST", "/v1/printers/till/jobs", "tea")); sale.Options["cash-drawer"] != "1" {
		t.Errorf("a sale has the options %v", sale.Options)
	}
	if j := decodeAs[api.Job](t, ask(s, "POST", "/v1/printers/till/test", "")); j.ID == 0 || j.Options["cash-drawer"] != "" || len(j.Warnings) > 0 {
		t.Errorf("the test page is %+v", j)
	}
}
