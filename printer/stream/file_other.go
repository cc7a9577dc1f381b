//go:build !linux

package stream

import "os"

const openFlags = 0

// lineStatus is only known on Linux.
func lineStatus(*os.File) (reason, detail string) { return "", "" }

// pending is only known on Linux.
func (*file) pending() (int, error) { return 0, nil }
