//go:build unix

package printer

import (
	"os"
	"syscall"
)

// samePort reports whether two files are nodes of one character device.
func samePort(a, b os.FileInfo) bool {
	return a.Mode()&b.Mode()&os.ModeCharDevice != 0 && a.Sys().(*syscall.Stat_t).Rdev == b.Sys().(*syscall.Stat_t).Rdev
}
