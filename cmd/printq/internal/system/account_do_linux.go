package system

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// Do calls f while the whole process has the account's effective user and group. New files then belong to the account, and
// a link that the account has placed cannot lead root elsewhere.
func (a Account) Do(f func() error) (err error) {
	uid, gid := os.Geteuid(), os.Getegid()
	if uid == a.uid {
		return f()
	}
	if groups, err := syscall.Getgroups(); err == nil && syscall.Setgroups(nil) == nil { // a user namespace may forbid it
		defer syscall.Setgroups(groups)
	}
	defer func() { err = errors.Join(err, syscall.Seteuid(uid), syscall.Setegid(gid)) }()
	if err := errors.Join(syscall.Setegid(a.gid), syscall.Seteuid(a.uid)); err != nil {
		return fmt.Errorf("become user %s: %w", a.name, err)
	}
	if err = f(); errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: the directory must belong to user %s", err, a.name)
	}
	return err
}
