package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// syncDir flushes a directory and its parents ([MS-FSA], "Server Requests Flushing Cached Data"). That needs write access.
func syncDir(path string) error {
	d, err := os.OpenFile(path, os.O_WRONLY|windows.O_FILE_FLAG_BACKUP_SEMANTICS, 0)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// mayBeOpen reports whether a rename may have failed because another program has one of the files open.
func mayBeOpen(err error) bool {
	return errors.Is(err, windows.ERROR_SHARING_VIOLATION) || errors.Is(err, windows.ERROR_ACCESS_DENIED)
}
