//go:build unix

package harness

import (
	"syscall"
	"testing"
)

// Pause stops the process wherever it is, until Wake.
func (p *Process) Pause(*testing.T) { p.signal(syscall.SIGSTOP) }

// Wake resumes a paused process.
func (p *Process) Wake() { p.signal(syscall.SIGCONT) }
