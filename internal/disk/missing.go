package disk

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"syscall"
)

// Missing reports whether an open file was deleted, renamed or replaced, by itself or with a directory. Writes to such a file
// still succeed, but the next process will not find them. Missing returns false if it cannot tell, or if the file is closed.
func Missing(f *os.File) bool {
	if runtime.GOOS == "windows" { // it keeps open files in place
		return false
	}
	named, err := os.Stat(f.Name())
	open, openErr := f.Stat() // second, because the file's owner may close and remove it meanwhile
	switch {
	case openErr != nil:
		return false
	case err != nil:
		return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
	}
	return !os.SameFile(named, open)
}
