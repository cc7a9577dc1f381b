package main

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
)

// TestControlCharacters: what clients call their jobs and users cannot control a terminal.
func TestControlCharacters(t *testing.T) {
	const evil = "a\u009b2Jb\u202ec\x1b]0;x\ad\ne\u2067"
	f := newFakeServer("a")
	defer f.http.Close()
	job := api.Job{ID: 7, State: "held", Name: evil, User: evil, Waits: evil, InDoubt: &api.Doubt{Why: evil}}
	one, _ := json.Marshal(job)
	f.answer("GET /v1/jobs/7", fakeAnswer{200, "", string(one)})
	f.answer("GET /v1/jobs/7/events", fakeAnswer{200, "", string(one)})
	f.answer("GET /v1/jobs", fakeAnswer{200, "", `{"jobs":[` + string(one) + `]}`})
	f.answer("GET /v1/cluster", fakeAnswer{200, "", "{}"})
	f.answer("GET /v1/printers", fakeAnswer{200, "", "{}"})
	f.answer("POST /v1/jobs/7/cancel", fakeAnswer{409, "", `{"detail":"` + "\u009b" + `2J"}`})

	for _, command := range []string{"jobs", "job show 7", "status", "job cancel 7", "jobs -o json", "jobs -o ndjson", "job show 7 -o json", "job events 7"} {
		var out bytes.Buffer
		a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, StdoutTerminal: true, Getenv: func(string) string { return "" }}
		run(t.Context(), a, append(strings.Fields(command), "--server", f.http.Listener.Addr().String()))
		if i := strings.IndexFunc(out.String(), func(r rune) bool { return r != '\n' && cli.Printable(string(r)) != string(r) }); i >= 0 || out.Len() == 0 {
			t.Errorf("%s prints a control character at %d: %q", command, i, out.String())
		}
		var back api.Job
		if command == "job show 7 -o json" && (json.Unmarshal(out.Bytes(), &back) != nil || back.Name != evil) {
			t.Errorf("%s: the name became %q", command, back.Name)
		}
	}

	var out bytes.Buffer
	a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }}
	run(t.Context(), a, []string{"job", "events", "7", "--server", f.http.Listener.Addr().String()})
	if out.String() != string(one)+"\n" {
		t.Errorf("a file gets %q, want %q", &out, one)
	}
}
