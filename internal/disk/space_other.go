//go:build !unix

package disk

import "errors"

// Free is not supported on this system.
func Free(string) (uint64, error) { return 0, errors.ErrUnsupported }

// SameFileSystem reports whether two paths are known to be on one file system.
func SameFileSystem(_, _ string) bool { return false }
