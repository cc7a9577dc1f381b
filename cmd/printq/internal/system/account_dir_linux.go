package system

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
)

func statOf(info fs.FileInfo) *syscall.Stat_t { return info.Sys().(*syscall.Stat_t) }

// OwnerOf returns the user for whom root writes a directory. ok is false if this process is not root's, or if the directory is
// missing or root's own.
func OwnerOf(dir string) (_ Account, ok bool) {
	info, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 || !info.IsDir() || statOf(info).Uid == 0 {
		return Account{}, false
	}
	uid := int(statOf(info).Uid)
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		if a, err := LookupAccount(u.Username); err == nil {
			return a, true
		}
	}
	return Account{strconv.Itoa(uid), uid, int(statOf(info).Gid)}, true // as with a container's volume
}

// CheckLinks refuses a path on which a user's symbolic link would lead root to what is not that user's.
func CheckLinks(path string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	return checkLinks(path, 40) // as many as Linux follows
}

func checkLinks(path string, depth int) error {
	for p := filepath.Clean(path); depth > 0 && p != filepath.Dir(p); p = filepath.Dir(p) {
		link, err := os.Lstat(p)
		if err != nil || link.Mode()&fs.ModeSymlink == 0 {
			continue
		}
		if uid := statOf(link).Uid; uid != 0 {
			if target, err := os.Stat(p); err != nil || statOf(target).Uid != uid {
				return fmt.Errorf("%s is a link of user %d to a place that this user does not own: name that place itself", p, uid)
			}
		}
		next, err := os.Readlink(p)
		if err == nil && !filepath.IsAbs(next) {
			var parent string
			parent, err = filepath.EvalSymlinks(filepath.Dir(p))
			next = filepath.Join(parent, next)
		}
		if err == nil {
			err = checkLinks(next, depth-1)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// DoIn is Do for work in a directory, whose path f gets. If the account cannot reach it, as below /root, it becomes the working
// directory meanwhile.
func (a Account) DoIn(dir string, f func(dir string) error) (err error) {
	if errors.Is(a.Do(func() error { _, err := os.Stat(dir); return err }), fs.ErrPermission) {
		var here *os.File
		if here, err = os.Open("."); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, here.Chdir(), here.Close()) }()
		if err := os.Chdir(dir); err != nil {
			return err
		}
		dir = "."
	}
	return a.Do(func() error { return f(dir) })
}

// HasFolders reports whether a directory is known to contain another. It needs no right to open it.
func HasFolders(dir string) bool {
	info, err := os.Stat(dir)
	return err == nil && statOf(info).Nlink > 2
}
