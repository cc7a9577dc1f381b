package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/integration/testsize"
)

func TestLogSaysWhatWasDeleted(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(api.HeaderKeptSince, "2026-11-10T08:00:00Z")
	}))
	defer server.Close()
	for since, want := range map[string]bool{"2026-11-01": true, "2026-11-12": false} {
		var out, errs bytes.Buffer
		a := &cli.App{Stdout: &out, Stderr: &errs, Getenv: cli.NoEnvironment}
		code := run(t.Context(), a, []string{"log", "--since", since, "--server", server.Listener.Addr().String()})
		if code != 0 || strings.Contains(errs.String(), "only since 2026-11-10 08:00") != want {
			t.Errorf("since %s: exit code %d, %q", since, code, &errs)
		}
	}
}

func TestLogRefusesUnknownType(t *testing.T) {
	s := newSite(t, nil)
	for typed, want := range map[string]string{
		"document_read": "document-read", "read": "document-read", "submit,reprints": "reprint", "Submit": "submit", "nope": "",
	} {
		if said := s.printq("log --type "+typed, ""); !strings.Contains(said, "the nearest type is "+want) || !strings.HasSuffix(said, "exit 2\n") {
			t.Errorf("%s: %s", typed, said)
		}
	}
}

func TestVerifyNamesAbsentServer(t *testing.T) {
	testsize.SkipQuick(t, "waits for a timeout")
	s := newSite(t, nil)
	absent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer absent.Close()
	said := s.printq("log --verify --timeout 3s --server "+absent.URL+","+s.url, "")
	_, others, _ := strings.Cut(said, "--server ")
	if !strings.Contains(said, absent.Listener.Addr().String()+", so nothing") || !strings.HasSuffix(said, "exit 6\n") {
		t.Fatal(said)
	}
	if said := s.must("log --verify --server "+strings.Fields(others)[0], ""); !strings.Contains(said, " lines") {
		t.Error(said)
	}
}
