//go:build !linux

package ldaptest

import "os/exec"

func killWithParent(*exec.Cmd) {}
