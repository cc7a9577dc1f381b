// Package durable makes changes to files and directories survive a power loss.
package durable

import (
	"errors"
	"os"
	"path/filepath"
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

// WritePrivate writes a file that only its owner can read, and creates its directory if that is missing. The file appears with
// its whole content or not at all: it is synced under a temporary name that begins with prefix, and then place gives it its name.
// Pass [os.Rename] to replace an existing file, or [os.Link] to fail with [os.ErrExist]. The directory is not synced.
func WritePrivate(path, prefix string, content []byte, place func(from, to string) error) error {
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(dir, prefix) // mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(content)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return place(f.Name(), path)
}
