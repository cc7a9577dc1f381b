package http

import (
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
)

func TestAlmostRightSubmits(t *testing.T) {
	const (
		asText, asForm = "Content-Type: text/plain;charset=UTF-8", "Content-Type: application/x-www-form-urlencoded"
		asJSON, asGzip = "Content-Type: application/json", "Content-Encoding: gzip"
		label, gzipped = "^XA^FDx^FS^XZ", "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03"
		noWarning      = ""
	)
	n := nodetest.New("p")
	s := newServer(t, n)
	auth := "Authorization: Bearer " + ann(n)
	for name, device := range map[string]string{"zebra": "socket://a.invalid?speaks=zpl", "till": "socket://b.invalid?speaks=escpos", "cups": "ipp://c.invalid/p"} {
		if w := ask(s, "PUT", "/v1/printers/"+name, `{"device":"`+device+`"}`, auth); w.Code/100 != 2 {
			t.Fatalf("%s: %d %s", name, w.Code, w.Body)
		}
	}
	for _, c := range []struct {
		path, header, body string
		status             int
		cure               string
	}{
		{"zebra/jobs", asText, `{"content":"XlhBXlha"}`, 415, "jobs:json"},
		{"zebra/jobs", asText, `{ "name": "a", "options": {"media": "4x6in"}, "text": "Hello" }`, 415, "jobs:json"},
		{"zebra/jobs", asJSON, `{"content":"XlhBXlha"}`, 415, "jobs:json"},
		{"zebra/jobs?format=text/plain", asText, `{"content":"XlhBXlha"}`, 201, noWarning},
		{"zebra/jobs", asText, `{"order":1042}`, 201, noWarning},
		{"zebra/jobs", asForm, "copies=2&file=%5EXA%5EXZ", 415, "multipart/form-data"},
		{"zebra/jobs", asForm, "file=a line of a settings file\n", 201, noWarning},
		{"zebra/jobs", "Content-Type: text/uri-list", "https://a.invalid/label.pdf", 415, "does not fetch"},
		{"zebra/jobs", asText, "https://a.invalid/label.pdf", 201, noWarning},

		{"p/jobs", asGzip, gzipped, 415, "uncompressed"},
		{"p/jobs:json", asGzip, gzipped, 415, "uncompressed"},
		{"p/jobs:batch", asGzip, gzipped, 415, "uncompressed"},
		{"p/jobs", "Content-Encoding: br", label, 415, "uncompressed"},
		{"p/jobs", asGzip, label, 201, noWarning},
		{"p/jobs", "Content-Encoding: UTF-8", label, 201, noWarning},
		{"cups/jobs", asGzip, gzipped, 201, noWarning},

		{"till/jobs:json", asJSON, `{"text":"\u001b@5 \u00d5\n\u001dV\u0000"}`, 201, noWarning},
		{"till/jobs:json", asJSON, `{"text":"\u001b@\u001bJ\u00f0 5\n\u001dV\u0000"}`, 415, "base64"},
		{"till/jobs:json", asJSON, `{"text":"\u001bp\u0000\u0019\u00fa"}`, 201, noWarning},
		{"till/jobs", asJSON, `"\u001b@\u001bt\u00135 \u00d5\n\u001dV\u0000"`, 201, "base64"},
		{"till/jobs:json", asJSON, `{"text":"\u001b@5 EUR\n\u001dV\u0000"}`, 201, noWarning},
		{"till/jobs:json", asJSON, `{"text":"Müller\n"}`, 201, noWarning},
		{"zebra/jobs:json", asJSON, `{"text":"^XA^CI28^FDMüller\u001d^FS^XZ"}`, 201, noWarning},

		{"p/jobs", "Idempotency-Key: M\xfcller-1", label, 400, "ASCII"},
		{"p/jobs", "Idempotency-Key: Müller-1", label, 201, noWarning},
	} {
		w := ask(s, "POST", "/v1/printers/"+c.path, c.body, c.header, auth)
		var said string
		if w.Code != 201 {
			said = decodeAs[api.Problem](t, w).Detail
		} else {
			for _, warning := range decodeAs[api.Job](t, w).Warnings {
				if warning.Code == "document-binary-as-text" {
					said += warning.Message
				}
			}
		}
		if w.Code != c.status || !strings.Contains(said, c.cure) || c.cure == noWarning && said != "" {
			t.Errorf("%s, %s, %q: %d %q, want %d %q", c.path, c.header, c.body, w.Code, said, c.status, c.cure)
		}
	}
}

func TestKeyWithPrefix(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	for i, c := range []struct {
		headers []string
		job     uint64
	}{
		{[]string{"X-Idempotency-Key: a"}, 1},
		{[]string{"X-Idempotency-Key: a"}, 1},
		{[]string{"Idempotency-Key: a"}, 1},
		{[]string{"Idempotency-Key: b", "X-Idempotency-Key: a"}, 2},
	} {
		if job := decodeAs[api.Job](t, ask(s, "POST", "/v1/printers/p/jobs", "x", c.headers...)); job.ID != c.job {
			t.Errorf("request %d, with %q, gets job %d, want %d", i+1, c.headers, job.ID, c.job)
		}
	}
}
