package harness

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Missing skips a test that cannot run on this machine, or fails it if the environment variable is "required".
func Missing(t *testing.T, variable, why string) {
	t.Helper()
	if os.Getenv(variable) == "required" {
		t.Fatal(why)
	}
	t.Skip(why)
}

// CUPSMissing skips the test because a part of CUPS is not installed, or fails it if PRINTQ_CUPS=required.
func CUPSMissing(t *testing.T, what string) {
	t.Helper()
	Missing(t, "PRINTQ_CUPS", what+" is not installed (Debian: cups-daemon, cups-client, cups-filters)")
}

// LookPath finds a program, also in /usr/sbin.
func LookPath(name string) (string, bool) {
	for _, dir := range append(filepath.SplitList(os.Getenv("PATH")), "/usr/sbin", "/sbin") {
		path := filepath.Join(dir, name)
		if info, err := os.Stat(path); err == nil && !info.IsDir() {
			return path, true
		}
	}
	return "", false
}

// TypePassword runs a command in a terminal of its own, and types a password when it asks for one.
func TypePassword(ctx context.Context, command, password string) (said string, err error) {
	r := exec.CommandContext(ctx, "script", "-qec", command, "/dev/null")
	in, err := r.StdinPipe()
	if err != nil {
		return "", err
	}
	out, err := r.StdoutPipe()
	if err != nil {
		return "", err
	}
	if err := r.Start(); err != nil {
		return "", err
	}
	var all bytes.Buffer
	part := make([]byte, 1024)
	for typed := false; ; {
		n, err := out.Read(part)
		all.Write(part[:n])
		if !typed && strings.Contains(all.String(), "?") {
			typed = true
			_, _ = io.WriteString(in, password+"\n")
		}
		if err != nil {
			break
		}
	}
	return all.String(), r.Wait()
}

// CUPSBinaries is the folder of the backends and filters of CUPS.
const CUPSBinaries = "/usr/lib/cups"
