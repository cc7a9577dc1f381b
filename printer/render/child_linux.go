package render

import (
	"fmt"
	"os/exec"
	"runtime"

	"golang.org/x/sys/unix"
)

// startUnprivileged starts a process without the ambient capabilities of this one. They belong to a thread, and matter only to
// the programs that it starts, so the thread need not get them back.
func startUnprivileged(c *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0)
	if err != nil && err != unix.EINVAL { // EINVAL: the kernel has no ambient capabilities
		return fmt.Errorf("drop capabilities: %w", err)
	}
	return c.Start()
}
