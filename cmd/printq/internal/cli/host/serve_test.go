package host

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// Whoever can read the cluster's secret on a member's machine administers the cluster.
func TestWarnOfReaders(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("files have no mode there")
	}
	private, open := filepath.Join(t.TempDir(), "private"), filepath.Join(t.TempDir(), "open")
	if err := errors.Join(os.WriteFile(private, nil, 0o600), os.WriteFile(open, nil, 0o600), os.Chmod(open, 0o644)); err != nil {
		t.Fatal(err)
	}
	var said bytes.Buffer
	warnOfReaders(slog.New(slog.NewTextHandler(&said, nil)), "", private, open)
	if strings.Count(said.String(), "\n") != 1 || !strings.Contains(said.String(), open) {
		t.Errorf("%q", said.String())
	}
}
