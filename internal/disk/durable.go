package disk

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"time"
)

// This file makes changes to files and directories survive a power loss.

// SyncDir makes the names in a directory durable: files that were created, renamed or removed.
//
// On Windows it works on NTFS. It reports no errors there, because network shares and other file systems may not support it.
func SyncDir(path string) error {
	if err := syncDir(path); runtime.GOOS != "windows" {
		return err
	}
	return nil
}

// SyncName makes the path of a new file durable, including any new directories in it. It skips directories that cannot be synced.
func SyncName(path string) {
	for dir := filepath.Dir(path); dir != path; path, dir = dir, filepath.Dir(dir) {
		_ = syncDir(dir)
		if runtime.GOOS == "windows" { // which includes the parents
			return
		}
	}
}

// Replace is os.Rename followed by SyncName. On Windows, it waits up to two seconds for a program that has either file open,
// such as a virus scanner.
func Replace(from, to string) error {
	err := os.Rename(from, to)
	for pause := time.Millisecond; mayBeOpen(err) && pause < 2*time.Second; pause *= 2 {
		time.Sleep(pause)
		err = os.Rename(from, to)
	}
	if err == nil {
		SyncName(to)
	}
	return err
}

// WritePrivate writes a file that only its owner can read, and creates its directory if that is missing. The file appears with
// its whole content or not at all: it is synced under a temporary name that begins with prefix, and then place gives it its name.
// Pass [os.Rename] to replace an existing file, or [os.Link] to fail with [os.ErrExist]. Only [Replace] also syncs the name.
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
