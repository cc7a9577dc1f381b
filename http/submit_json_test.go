package http

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/submit"
)

func TestSubmitJSON(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n)
	auth, large := "Authorization: Bearer "+ann(n), strings.Repeat("\x00\xff", 200_000)
	for want, body := range map[string]string{
		"Grüße\n": `{"text":"Grüße\n","name":"n","copies":2,"hold":true,"options":{"media":"A4"}}`,
		large:     `{"content":"` + base64.StdEncoding.EncodeToString([]byte(large)) + `","name":"n","copies":2,"hold":true,"options":{"media":"A4"}}`,
	} {
		w := ask(s, "POST", "/v1/printers/p/jobs:json", body, auth)
		job := decodeAs[api.Job](t, w)
		if w.Code != 201 || job.Name != "n" || job.Copies != 2 || job.State != "held" || job.Options["media"] == "" {
			t.Fatalf("%d: %s", w.Code, w.Body)
		}
		if got := ask(s, "GET", fmt.Sprintf("/v1/jobs/%d/document", job.ID), "", auth).Body.String(); got != want {
			t.Errorf("the document is %.20q, want %.20q", got, want)
		}
	}
	for body, want := range map[string]string{
		``: "EOF", `{}`: "one of two ways", `{"text":"a","content":"YQ=="}`: "one of two ways", `{"content":"%PDF"}`: "base64",
		`{"content":{}}`: "content", `{"text":"a","copys":2}`: "copys", `{"text":"a","copies":0}`: "copies must be", `{"text":"a"}}`: "more after",
		`{"text":"a","options":{"wait":"1s"}}`: "unknown parameter", `{"text":"` + strings.Repeat("a", submit.MaxJSONSubmit): "as it is",
	} {
		w := ask(s, "POST", "/v1/printers/p/jobs:json", body)
		if p := decodeAs[api.Problem](t, w); w.Code/100 != 4 || !strings.Contains(p.Detail, want) {
			t.Errorf("%.40s: %d %s, want %q", body, w.Code, p.Detail, want)
		}
	}
	if held := s.submit.Arriving.Swap(submit.MaxArriving); held != 0 {
		t.Errorf("%d bytes are still counted", held)
	}
	if w := ask(s, "POST", "/v1/printers/p/jobs:json", `{"text":"a"}`); w.Code != 503 {
		t.Errorf("without memory: %d %s", w.Code, w.Body)
	}
}

func TestStringifiedBodies(t *testing.T) {
	const asJSON, asText, fetch, other = "Content-Type: application/json", "Content-Type: text/plain", "Sec-Fetch-Mode: cors", "X: y"
	const refused = ""
	n := nodetest.New("p")
	s := newServer(t, n)
	auth := "Authorization: Bearer " + ann(n)
	for _, c := range []struct{ query, body, contentType, client, want string }{
		{"", `{}`, asJSON, other, refused},
		{"format=application/pdf", `{}`, asJSON, fetch, refused},
		{"", `{}`, asText, fetch, refused},
		{"", `{"0":37,"1":80}`, asJSON, fetch, refused},
		{"", `{"type":"Buffer","data":[37]}`, asJSON, fetch, refused},
		{"", `{"name":"a\"b","copies":2,"file":{}}`, asJSON, fetch, refused},
		{"options[media]=A4", `"one\ntwo"`, asJSON, fetch, "one\ntwo"},
		{"format=application/json", `{}`, asJSON, fetch, `{}`},
		{"format=application/json", `"a"`, asJSON, fetch, `"a"`},
		{"", `"a"`, asText, fetch, `"a"`},
		{"", "\"a\"\n", asJSON, other, "\"a\"\n"},
		{"", `{"file":"a"}`, asJSON, other, `{"file":"a"}`},
		{"format=application/json", `{"content":"YQ=="}`, asJSON, fetch, `{"content":"YQ=="}`},
	} {
		w := ask(s, "POST", "/v1/printers/p/jobs?"+c.query, c.body, c.contentType, c.client, auth)
		if c.want == refused {
			if w.Code != 400 || !strings.Contains(w.Body.String(), "JSON.stringify") {
				t.Errorf("%+v: %d %s", c, w.Code, w.Body)
			}
		} else if got := ask(s, "GET", w.Header().Get("Location")+"/document", "", auth).Body.String(); got != c.want {
			t.Errorf("%+v: %d %s prints %q", c, w.Code, w.Body, got)
		}
	}
}
