//go:build !unix

package space

import "errors"

// Free is not supported on this system.
func Free(string) (uint64, error) { return 0, errors.ErrUnsupported }

// Shared reports whether two paths are known to be on one file system.
func Shared(_, _ string) bool { return false }
