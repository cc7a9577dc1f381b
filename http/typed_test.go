package http

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/api"
	"printq/http/nodetest"
	"printq/printer/ticket"
)

func TestPrinterNameInAnotherCase(t *testing.T) {
	s := newServer(t, nodetest.New("Office", "lab", "LAB"))
	for _, step := range []struct {
		method, target, body string
		status               int
		says                 string
	}{
		{"POST", "/v1/printers/OFFICE/jobs", "x", 201, `"printer":"Office"`},
		{"POST", "/v1/printers/LAB/jobs", "x", 201, `"printer":"LAB"`},
		{"POST", "/v1/printers/Lab/jobs", "x", 404, "Lab"},
		{"GET", "/v1/jobs?printer=office", "", 200, `"id":1`},
		{"GET", "/v1/log?printer=office", "", 200, `"submit"`},
		{"POST", "/v1/jobs/2/move", `{"printer":"office"}`, 200, `"printer":"Office"`},
		{"POST", "/v1/jobs/1/cancel", "", 200, ""},
		{"POST", "/v1/jobs/1/reprint", `{"printer":"office"}`, 201, `"printer":"Office"`},
		{"POST", "/v1/printers/office/pause", "", 200, `"name":"Office"`},
		{"DELETE", "/v1/printers/office", "", 404, "to remove Office"},
		{"PUT", "/v1/printers/Office", `{"device":"tray:/old"}`, 200, ""},
		{"PUT", "/v1/printers/office", `{"device":"tray:/new"}`, 200, "name-alike"},
		{"GET", "/v1/printers/Office", "", 200, `"device":"tray:/old"`},
	} {
		if w := ask(s, step.method, step.target, step.body); w.Code != step.status || !strings.Contains(w.Body.String(), step.says) {
			t.Errorf("%s %s: %d %s", step.method, step.target, w.Code, w.Body)
		}
	}
}

func TestRightsGoByTheRealName(t *testing.T) {
	n := nodetest.New("Office", "lab", "LAB", "stores")
	token := decodeAs[api.AccessToken](t, ask(newServer(t, n), "POST", "/v1/tokens", `{"name":"ann","roles":["submit:OFFICE","submit:lab"]}`))
	gate, err := access.New(access.Options{Node: n, Trial: true})
	if err != nil {
		t.Fatal(err)
	}
	s := newServer(t, n, func(o *Options) { o.Access = gate })
	for printer, status := range map[string]int{"office": 201, "lab": 201, "LAB": 403, "Stores": 403} {
		if w := ask(s, "POST", "/v1/printers/"+printer+"/jobs", "x", "Authorization: Bearer "+token.Token); w.Code != status {
			t.Errorf("%s: %d %s", printer, w.Code, w.Body)
		}
	}
}

func TestKeepAndRetention(t *testing.T) {
	s := newServer(t, nodetest.New())
	for _, c := range []struct {
		settings, keep, retention string
		warnings                  int
	}{
		{`"keep":"7d"`, "168h0m0s", "168h0m0s", 0},
		{`"keep":"1w","retention":"1d"`, "168h0m0s", "24h0m0s", 1},
		{`"retention":"10m"`, "1h0m0s", "10m0s", 0},
		{`"keep":"None"`, "1ns", "24h0m0s", 0},
		{`"keep":"0"`, "1h0m0s", "24h0m0s", 0},
	} {
		w := ask(s, "PUT", "/v1/printers/p", `{"device":"tray:/p",`+c.settings+`}`)
		if p := decodeAs[api.Printer](t, w); p.Keep != c.keep || p.Retention != c.retention || len(p.Warnings) != c.warnings {
			t.Errorf("%s: %s", c.settings, w.Body)
		}
	}
}

func TestDefaultsInSavedJSON(t *testing.T) {
	s := newServer(t, nodetest.New())
	const body = "{\"device\":\"tray:/p\",\r\"defaults\":{\"PageSize\":\"Letter\"}}\r\n"
	for _, saved := range []string{body, "\ufeff" + body, "\xff\xfe" + strings.Join(strings.Split(body, ""), "\x00") + "\x00"} {
		w := ask(s, "PUT", "/v1/printers/p", saved)
		if w.Code != 200 || !maps.Equal(decodeAs[api.Printer](t, w).Defaults, map[string]string{"media": "na_letter_8.5x11in"}) {
			t.Errorf("%q: %s", saved, w.Body)
		}
	}
	w := ask(s, "PUT", "/v1/printers/p", `{"device":"tray:/p","defaults":{"media":"Leter"}}`)
	if w.Code != 400 || !strings.Contains(w.Body.String(), "media must be") {
		t.Errorf("a misspelled paper: %d %s", w.Code, w.Body)
	}
}

func TestOptionsAreDocumented(t *testing.T) {
	documented := resolveRef(openapiDocument(t), object{"$ref": "#/components/parameters/options/schema/properties"})
	for _, o := range ticket.Table {
		want := o.Help + ": " + o.Takes
		if got, _ := documented[o.Name].(object); got["description"] != want {
			t.Errorf("openapi.json needs this line in the parameter options:\n"+`%q: {"type": "string", "description": %q},`, o.Name, want)
		}
	}
	if names := slices.Sorted(maps.Keys(documented)); !slices.Equal(names, ticket.Names()) {
		t.Errorf("documented options: %q", names)
	}
}
