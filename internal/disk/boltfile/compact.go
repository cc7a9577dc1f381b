package boltfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"

	"printq/internal/disk"
)

// compactBytes is how much Compact copies in one transaction.
const compactBytes = 16 << 20

// Compact replaces a closed file by a copy that has only its live data. After a crash, the path has either of the two.
func Compact(path string) error {
	temp := path + ".tmp"
	_ = os.Remove(temp) // a crash may have left it
	defer os.Remove(temp)
	from, err := open(path, bbolt.Options{ReadOnly: true})
	if err != nil {
		return err
	}
	to, err := open(temp, bbolt.Options{NoFreelistSync: true, NoGrowSync: true})
	if err == nil {
		err = Guard(path, func() error { return bbolt.Compact(to.DB, from.DB, compactBytes) })
		err = errors.Join(err, to.file.Sync(), to.Close())
	}
	if err := errors.Join(err, from.Close()); err != nil {
		return fmt.Errorf("compact %q: %w", path, err)
	}
	if err := os.Rename(temp, path); err != nil {
		return err
	}
	return disk.SyncDir(filepath.Dir(path))
}
