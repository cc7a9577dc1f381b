//go:build !linux

package reach

// unanswered is only implemented on Linux.
func unanswered(uintptr) bool { return false }
