package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/internal/disk"
	"printq/internal/wait"
	"printq/node/backup"
)

// replaceBackup puts what write writes in the place of a file, by one rename after a sync.
func replaceBackup(file string, write func(io.Writer) error) error {
	if err := checkReplaceable(file); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(file), "."+filepath.Base(file)+".*.partial")
	if err != nil {
		return fmt.Errorf("write to the folder of %s: %w", file, errors.Unwrap(err))
	}
	defer os.Remove(f.Name())
	if err = write(&steadyFile{f: f}); err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), file); err != nil {
		return err
	}
	_ = disk.SyncDir(filepath.Dir(file)) // not every system can sync a directory
	return nil
}

// A steadyFile syncs as it is written. One sync of gigabytes would hold up a member on the same disk for seconds.
type steadyFile struct {
	f        *os.File
	unsynced int
}

func (s *steadyFile) Write(p []byte) (int, error) {
	n, err := s.f.Write(p)
	if s.unsynced += n; err == nil && s.unsynced >= 16<<20 {
		s.unsynced, err = 0, s.f.Sync()
	}
	return n, err
}

// checkRoom refuses a backup that does not fit in a folder. If server is a data directory on the same disk, the member's reserve must
// stay free as well.
func checkRoom(folder string, size int64, server string, reserve int64) error {
	free, _ := disk.Free(folder)
	needs := "the backup takes about " + disk.FormatSize(size)
	// A small backup must be possible when space is low already.
	if disk.SameFileSystem(folder, server) && size > reserve/20 {
		size += reserve
		needs += ", and the member on this disk needs " + disk.FormatSize(reserve) + " for new jobs"
	}
	if free > 0 && uint64(size) > free { // some network file systems always report 0
		return fmt.Errorf("%s: free %s in %s, or save the backup to another disk", needs, disk.FormatSize(size-int64(free)), folder)
	}
	return nil
}

// checkReplaceable refuses a file that is neither missing, empty nor a backup, such as the key that was meant for -R.
func checkReplaceable(file string) error {
	info, err := os.Stat(file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return cli.Usage("%s is not a regular file: name one, or - for standard output", file)
	}
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := backup.Open(f, nil); errors.Is(err, backup.ErrFormat) && info.Size() > 0 {
		return cli.Usage("%s exists, and is not a backup: name another file", file)
	}
	return nil
}

func identityFlag(c *cobra.Command, files *[]string) {
	c.Flags().StringArrayVarP(files, "identity", "i", nil, "decrypt with the age secret key in `FILE`; repeatable")
}

// readBackup opens a backup, which - reads from standard input, and shows progress while read takes it.
func readBackup(ctx context.Context, a *cli.App, file string, keyFiles []string, read func(*backup.Reader) error) error {
	var identities []age.Identity
	for _, keyFile := range keyFiles {
		saved, err := os.ReadFile(keyFile)
		if err != nil {
			return cli.Usage("--identity: %v", err)
		}
		found, err := backup.Identities(saved)
		if err != nil {
			return cli.Usage("--identity %s: %v", keyFile, err)
		}
		identities = append(identities, found...)
	}
	in, size := a.Stdin, int64(0)
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return err
		}
		defer f.Close()
		if info, err := f.Stat(); err == nil {
			size = info.Size()
		}
		in = f
	}
	bar := a.NewBar(file, size)
	defer bar.Done()
	r, err := backup.Open(wait.Reader(ctx, bar.Reader(in)), identities) // so that Ctrl-C ends a long read
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	err = read(r)
	if r.Err() != nil {
		return fmt.Errorf("%s: %w", file, r.Err())
	}
	return err
}
