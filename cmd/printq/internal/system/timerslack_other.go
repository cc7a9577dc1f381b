//go:build !linux

package system

// SetTimerSlack does nothing.
func SetTimerSlack() {}
