//go:build !unix

package wire

// openFiles returns a number without a limit in practice: on Windows, there is none but memory.
func openFiles() int { return 1 << 30 }
