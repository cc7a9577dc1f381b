//go:build !linux

package wait

import "time"

// suspended is only implemented on Linux.
func suspended() (d time.Duration, known bool) { return 0, false }
