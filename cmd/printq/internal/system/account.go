package system

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
)

// This file lets root prepare files for the user that a service runs as.

// An Account is a user and its primary group.
type Account struct {
	name     string
	uid, gid int
}

// LookupAccount returns the account of a user.
func LookupAccount(name string) (Account, error) {
	u, err := user.Lookup(name)
	if err != nil {
		return Account{}, fmt.Errorf("this host has no user %s", name)
	}
	uid, errUser := strconv.Atoi(u.Uid)
	gid, errGroup := strconv.Atoi(u.Gid)
	return Account{name, uid, gid}, errors.Join(errUser, errGroup)
}

// Name returns the user's name, or its number if it has none.
func (a Account) Name() string { return a.name }

// ID returns the user's number.
func (a Account) ID() int { return a.uid }

// Usable reports whether this process may act as the account.
func (a Account) Usable() bool { return os.Geteuid() == 0 || os.Geteuid() == a.uid }

// MakeDir creates a directory that only the account can open. One that exists stays as it is.
func (a Account) MakeDir(path string) error {
	if err := os.MkdirAll(filepath.Dir(filepath.Clean(path)), 0o755); err != nil {
		return err
	}
	if err := os.Mkdir(path, 0o700); errors.Is(err, fs.ErrExist) {
		return nil
	} else if err != nil {
		return err
	}
	return os.Lchown(path, a.uid, a.gid)
}

// ShareFile replaces a file by one that the account's group can read. An existing file keeps its other permissions, and a
// symbolic link stays one. ShareFile calls before once the new content is on disk, and changes nothing if that fails.
func (a Account) ShareFile(path string, content []byte, before func() error) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	mode := fs.FileMode(0o640)
	if info, err := os.Stat(path); err == nil {
		mode = info.Mode().Perm() | 0o040
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-")
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	defer os.Remove(f.Name())
	_, err = f.Write(content)
	if err := errors.Join(err, f.Chown(-1, a.gid), f.Chmod(mode), f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := before(); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}
