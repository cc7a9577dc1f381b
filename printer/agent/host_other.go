//go:build !windows

package agent

import (
	"os"
	"strings"
)

// eraseOnClose is a flag of os.OpenFile that only Windows has.
const eraseOnClose = 0

// hostBoot returns a text that changes when this host restarts, or "" if the system does not provide one.
func hostBoot() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return strings.TrimSpace(string(id))
}
