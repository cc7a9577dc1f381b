package wait

import (
	"time"

	"golang.org/x/sys/unix"
)

// suspended returns how long the computer has slept since it started, if that is known.
func suspended() (d time.Duration, known bool) {
	var all, awake unix.Timespec
	known = unix.ClockGettime(unix.CLOCK_BOOTTIME, &all) == nil && unix.ClockGettime(unix.CLOCK_MONOTONIC, &awake) == nil
	return time.Duration(all.Nano() - awake.Nano()), known
}
