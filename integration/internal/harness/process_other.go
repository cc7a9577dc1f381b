//go:build !linux

package harness

import "os/exec"

// KillWithParent does nothing: here processes end only with their standard input.
func KillWithParent(*exec.Cmd) {}
