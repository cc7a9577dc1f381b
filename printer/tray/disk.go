package tray

import (
	"errors"
	"fmt"
	"io"
	"os"

	"printq/internal/disk"
)

// A syncer makes durable what was written. Tests replace it to cut the power.
type syncer struct {
	sync    func(*os.File) error   // a file's content
	syncDir func(dir string) error // the names in a directory
	rewrite func(f *os.File, from, to int64) error
}

var osDisk = syncer{(*os.File).Sync, disk.SyncDir, rewrite}

// rewrite writes a part of a file again, in place, and makes it durable. A sync alone is not enough after one that
// failed: the kernel then takes the data for written.
func rewrite(f *os.File, from, to int64) error {
	w, err := os.OpenFile(f.Name(), os.O_WRONLY, 0) // f appends
	if err != nil {
		return err
	}
	defer w.Close()
	was, err := f.Stat()
	now, err2 := w.Stat()
	switch {
	case err != nil || err2 != nil:
		return errors.Join(err, err2)
	case !os.SameFile(was, now):
		return fmt.Errorf("%s was replaced by another file", f.Name())
	}
	if _, err := io.Copy(io.NewOffsetWriter(w, from), io.NewSectionReader(f, from, to-from)); err != nil {
		return err
	}
	return w.Sync()
}
