//go:build !unix

package harness

import "testing"

// Pause skips the test, because this system cannot pause a process.
func (p *Process) Pause(t *testing.T) { t.Skip("no process can be paused on this system") }

// Wake resumes a paused process.
func (p *Process) Wake() {}
