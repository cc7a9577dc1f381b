package jobs

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
)

func TestPreviewIsPrivate(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o022))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(api.Preview{PNG: []byte("picture")})
	}))
	defer server.Close()
	dir := t.TempDir()
	letter, picture := filepath.Join(dir, "letter.txt"), filepath.Join(dir, "letter.png")
	if err := os.WriteFile(letter, []byte("Dear Ann"), 0o600); err != nil {
		t.Fatal(err)
	}
	a := &cli.App{Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }}
	a.Flags.Register(new(cobra.Command), func(string) string { return server.URL })
	for _, file := range []string{"new", "overwritten"} {
		if err := renderFile(t.Context(), a, letter, &renderFlags{page: 1, printer: "office", file: picture}); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(picture)
		if err != nil {
			t.Fatal(err)
		}
		if mode := info.Mode().Perm(); mode != 0o600 {
			t.Errorf("the %s preview has mode %#o, want 0600", file, mode)
		}
		if err := os.Chmod(picture, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
