//go:build !linux && !darwin && !windows

package stream

// unacknowledged is not known on this system.
func unacknowledged(Conn) (n int, known bool, err error) { return 0, false, nil }

// buffersOf is only implemented on Linux.
func buffersOf(Conn) (b buffers, known bool) { return buffers{}, false }
