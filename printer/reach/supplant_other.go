//go:build !linux

package reach

import "io"

// Supplant returns nil, because only Linux can hide a connection.
func Supplant(io.Closer) (restore func()) { return nil }
