package harness

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Delay makes a system call of a process take longer: on the given files, or else on all. That lasts until the test ends or calls stop.
func (n Launcher) Delay(ctx context.Context, t *testing.T, of *Process, call string, by time.Duration, files ...string) (stop func()) {
	t.Helper()
	strace, ok := LookPath("strace")
	if !ok {
		Missing(t, "PRINTQ_NETWORK", "strace is not installed")
	}
	args := []string{"-f", "-p", fmt.Sprint(of.Cmd.Process.Pid), "-o", os.DevNull, "-e", call, "-e", fmt.Sprintf("inject=%s:delay_enter=%dms", call, by.Milliseconds())}
	for _, file := range files {
		args = append(args, "-P", file)
	}
	output := filepath.Join(t.TempDir(), "strace")
	p, err := n.Start(strace, output, args...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	Until(ctx, t, "strace has attached", func() bool {
		if !p.Running() {
			Missing(t, "PRINTQ_NETWORK", TailOf(output, 3))
		}
		b, _ := os.ReadFile(output) // Start has made it
		return bytes.Contains(b, []byte("attached"))
	})
	return p.Kill
}
