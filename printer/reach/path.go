package reach

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// CheckFile returns ErrForbidden if devices may not use the file at an absolute path. It does not look at the disk.
func (p *Policy) CheckFile(path string) error {
	_, err := p.allowed(path, p.o.Paths)
	return err
}

// CheckTray returns ErrForbidden if a tray may not be in the directory at an absolute path. It does not look at the
// disk.
func (p *Policy) CheckTray(path string) error {
	_, err := p.allowed(path, p.trays())
	return err
}

func (p *Policy) trays() []string {
	if p.o.Trays == "" {
		return p.o.Paths
	}
	return append(slices.Clip(p.o.Paths), p.o.Trays)
}

// allowed returns which of the named paths the path is at or below.
func (p *Policy) allowed(path string, named []string) (string, error) {
	if p.unlimited {
		return path, nil
	}
	path = filepath.Clean(path)
	if p.o.Private != "" && below(path, p.o.Private) {
		return "", p.forbid("%s is in the data directory of printq itself: use another place", path)
	}
	for _, n := range named {
		if below(path, n) {
			return filepath.Clean(n), nil
		}
	}
	if p.o.Agent && runtime.GOOS == "windows" {
		// The advice is not a command, because a new list would replace the ports that other printers use.
		return "", p.forbid("add %q to device-path in site.toml (or --device-path), list the other ports in use too, and restart the agent",
			strings.TrimPrefix(filepath.ToSlash(path), "/"))
	}
	others := ""
	switch {
	case p.o.Agent:
		others = ". That setting replaces the default, so list the other ports in use too"
	case p.o.Trays != "":
		others = ". That setting replaces the default, so list the folders of your trays too"
	}
	return "", p.forbid("allow its path with %s --device-path %s (device-path in the configuration file)%s", p.Command(), path, others)
}

// below reports whether a path is dir or in it, as far as the names tell.
func below(path, dir string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}

// Stat is os.Stat for an allowed path.
func (p *Policy) Stat(path string) (info fs.FileInfo, err error) {
	err = p.at(path, func(root *os.Root, name string) error {
		info, err = root.Stat(name)
		return err
	})
	return info, err
}

// OpenFile is os.OpenFile for an allowed path. No symbolic link can lead it out of the named paths, even one that is made
// in the same moment.
func (p *Policy) OpenFile(path string, flag int, perm fs.FileMode) (f *os.File, err error) {
	err = p.at(path, func(root *os.Root, name string) error {
		f, err = root.OpenFile(name, flag, perm)
		return err
	})
	return f, err
}

// at calls use with a root and the path's name in it.
func (p *Policy) at(path string, use func(root *os.Root, name string) error) error {
	named, err := p.allowed(path, p.o.Paths)
	if err != nil {
		return err
	}
	if real, err := filepath.EvalSymlinks(filepath.Clean(path)); err == nil && !below(real, named) {
		// The links in /dev/serial lead to other allowed paths. The target is opened as if it had been asked for.
		if other, err := p.allowed(real, p.o.Paths); err == nil {
			path, named = real, other
		}
	}
	if p.leadsToPrivate(path) {
		return p.forbid("%s leads into the data directory of printq itself: use another place", path)
	}
	dir := named
	if path = filepath.Clean(path); path == named {
		// The administrator named this very file, such as /dev/label-printer, which may be a symbolic link.
		if path, err = resolve(path); err != nil {
			return err
		}
		dir = filepath.Dir(path)
	}
	name, err := filepath.Rel(dir, path)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return use(root, name)
}

// leadsToPrivate reports whether a path is in the data directory under another name, such as a link or PROGRA~3 on Windows.
func (p *Policy) leadsToPrivate(path string) bool {
	if p.o.Private == "" {
		return false
	}
	real, err := resolve(filepath.Clean(path))
	private, errPrivate := filepath.EvalSymlinks(p.o.Private)
	return err == nil && errPrivate == nil && below(real, private)
}

// OpenTray creates the directory of a tray if it does not exist, and opens it. No symbolic link can lead out of the result, even one
// that is made later.
func (p *Policy) OpenTray(path string) (*os.Root, error) {
	named, err := p.allowed(path, p.trays())
	if err != nil {
		return nil, err
	}
	name, err := filepath.Rel(named, filepath.Clean(path))
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(named, 0o700); err != nil {
		return nil, err
	}
	top, err := os.OpenRoot(named)
	if err != nil {
		return nil, err
	}
	defer top.Close()
	if err := top.MkdirAll(name, 0o700); err != nil {
		return nil, err
	}
	tray, err := top.OpenRoot(name)
	if err != nil {
		return nil, err
	}
	if real, err := filepath.EvalSymlinks(path); err != nil || p.leadsToPrivate(real) || !isAt(tray, real) {
		_ = tray.Close()
		return nil, fmt.Errorf("%w: a symbolic link leads from %s to another place", ErrForbidden, path)
	}
	return tray, nil
}

// isAt reports whether a path names an open directory.
func isAt(dir *os.Root, path string) bool {
	opened, err := dir.Stat(".")
	named, errNamed := os.Stat(path)
	return err == nil && errNamed == nil && os.SameFile(opened, named)
}

// resolve returns a path without symbolic links. The last element need not exist.
func resolve(path string) (string, error) {
	real, err := filepath.EvalSymlinks(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return real, err
	}
	dir, err := filepath.EvalSymlinks(filepath.Dir(path))
	return filepath.Join(dir, filepath.Base(path)), err
}

// ReadFile returns the content of an allowed file of at most limit bytes.
func (p *Policy) ReadFile(path string, limit int) ([]byte, error) {
	info, err := p.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > int64(limit) {
		return nil, fmt.Errorf("%s must be a file of at most %d bytes", path, limit)
	}
	var content []byte
	err = p.at(path, func(root *os.Root, name string) error {
		content, err = root.ReadFile(name)
		return err
	})
	return content, err
}
