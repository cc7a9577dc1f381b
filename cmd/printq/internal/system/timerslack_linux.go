package system

import (
	"os"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// This file lets the kernel wake this process up to a millisecond late.
//
// Go's runtime asks to be woken every 20 us while threads wait for syncs. Without the slack a member costs 1.15 to 1.23
// times the CPU, at 0.87 to 1.08 of the rate. Delete this package once the service manager sets TimerSlackNSec.

const slack = time.Millisecond

// marker in the environment says that the program has already re-executed itself.
const marker = "PRINTQ_TIMER_SLACK_SET"

// SetTimerSlack sets the slack and re-executes the program: threads inherit the slack, and Go starts some before main. If the
// system does not allow it, the program goes on without.
func SetTimerSlack() {
	if os.Getenv(marker) != "" {
		_ = os.Unsetenv(marker)
		return
	}
	program, err := os.Executable()
	if err != nil {
		return
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(slack.Nanoseconds()), 0, 0, 0) != nil {
		return
	}
	_ = syscall.Exec(program, os.Args, append(os.Environ(), marker+"=1")) // returns only if it fails
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 0, 0, 0, 0)
}
