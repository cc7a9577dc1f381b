package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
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
