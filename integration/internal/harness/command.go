package harness

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"
)

// An Outcome is the result of a printq command.
type Outcome struct {
	Code           int
	Stdout, Stderr string
}

// Command runs printq. If it does not end before ctx it is killed, and the exit code is -1.
func Command(ctx context.Context, t *testing.T, args ...string) Outcome {
	t.Helper()
	needProcesses(t)
	cmd := exec.CommandContext(ctx, Program(), args...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	// Processes with --exit-with-stdin end with this pipe.
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	defer stdin.Close()
	err = cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("run printq %q: %v", args, err)
	}
	return Outcome{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}

// Run runs a command in the launcher's thread, and waits for its end.
func (n Launcher) Run(cmd *exec.Cmd) Outcome {
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := n.Do(cmd.Start); err != nil {
		return Outcome{Code: -1, Stderr: err.Error()}
	}
	_ = cmd.Wait() // the exit code tells
	return Outcome{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}

// WantFailure checks that a command failed with that exit code, and printed a single line with the given words.
func WantFailure(t *testing.T, out Outcome, code int, words ...string) {
	t.Helper()
	if out.Code != code {
		t.Errorf("exit code %d, not %d", out.Code, code)
	}
	var lines []string
	for line := range strings.Lines(out.Stderr) {
		if !strings.HasPrefix(line, "time=") { // log output
			lines = append(lines, line)
		}
	}
	if len(lines) != 1 || !strings.HasPrefix(lines[0], "printq: ") {
		t.Fatalf("want one line of error output, got:\n%s", out.Stderr)
	}
	for _, word := range words {
		if !strings.Contains(lines[0], word) {
			t.Errorf("the message does not contain %q: %s", word, lines[0])
		}
	}
	if out.Stdout != "" {
		t.Errorf("unexpected standard output: %q", out.Stdout)
	}
	t.Log(strings.TrimSpace(lines[0]))
}
