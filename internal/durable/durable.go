// Package durable makes changes to directories survive a power loss.
package durable

import (
	"errors"
	"os"
	"runtime"
)

// SyncDir makes the names in a directory durable: files that were created, renamed or removed.
//
// It does nothing on Windows, which has no such call. NTFS journals renames in order, but a power loss may undo the last ones.
func SyncDir(path string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
