//go:build unix

package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"
)

// Pause stops the process wherever it is, until Wake. On Linux it waits for all threads to stop: on a busy machine, they can
// answer another request after the signal was sent.
func (p *Process) Pause(*testing.T) {
	p.signal(syscall.SIGSTOP)
	for end := time.Now().Add(10 * time.Second); p.hasActiveThread() && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
}

// hasActiveThread reports whether /proc lists a thread that has neither stopped nor ended.
func (p *Process) hasActiveThread() bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", p.Cmd.Process.Pid)) // a valid pattern
	return slices.ContainsFunc(threads, func(path string) bool {
		status, _ := os.ReadFile(path) // empty if the thread has ended
		return activeState.Match(status)
	})
}

var activeState = regexp.MustCompile(`(?m)^State:\t[RSD]`)

// Wake resumes a paused process.
func (p *Process) Wake() { p.signal(syscall.SIGCONT) }
