//go:build !linux

package render

import "os/exec"

func startUnprivileged(c *exec.Cmd) error { return c.Start() }
