package winservice

import (
	"bytes"
	"errors"
	"io/fs"
	"os"

	"printq/internal/disk"
)

// CopyProgram installs this program as s.Program, which takes effect when the service next starts.
// If it has replaced a different program, undo puts that program back. Otherwise undo is nil.
func (s *Service) CopyProgram() (undo func() error, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	program, err := os.ReadFile(self)
	if err != nil {
		return nil, err
	}
	installed, err := os.ReadFile(s.Program)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, disk.WritePrivate(s.Program, ".new-", program, disk.Replace)
	case err != nil || bytes.Equal(installed, program):
		return nil, err
	}
	old := s.Program + ".old"
	err = disk.WritePrivate(s.Program, ".new-", program, func(from, _ string) error { return s.swap(from, old) })
	return func() error { return s.swap(old, s.Program+".failed") }, err
}

// swap renames s.Program to out, and in to s.Program. Windows can rename a running program, but cannot overwrite it.
func (s *Service) swap(in, out string) error {
	if err := disk.Replace(s.Program, out); err != nil {
		return err
	}
	if err := disk.Replace(in, s.Program); err != nil {
		return errors.Join(err, disk.Replace(out, s.Program))
	}
	return nil
}
