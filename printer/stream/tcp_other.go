//go:build !linux && !darwin

package stream

// unacknowledged is only known on Linux and macOS.
func unacknowledged(Conn) (n int, known bool, err error) { return 0, false, nil }

// buffersOf is only implemented on Linux.
func buffersOf(Conn) (b buffers, known bool) { return buffers{}, false }
