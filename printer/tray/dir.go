package tray

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// makeDirs creates directories of the tray if they do not exist, and makes their names durable.
func (d disk) makeDirs(dir string, subs ...string) error {
	made := false
	for _, sub := range subs {
		path := filepath.Join(dir, sub)
		if info, err := os.Lstat(path); err == nil && info.IsDir() {
			continue
		} else if err == nil {
			return fmt.Errorf("%s must be a directory and no symbolic link: remove it", path)
		}
		if err := os.MkdirAll(path, 0o700); err != nil {
			return err
		}
		made = true
	}
	if !made {
		return nil
	}
	return errors.Join(d.syncDir(dir), d.syncDir(filepath.Dir(dir)))
}

// identity returns the content of DIR/id and creates the file if it does not exist. Processes that do so at the
// same time get the same identity.
func (d disk) identity(dir string) (string, error) {
	path := filepath.Join(dir, "id")
	b, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		if err := d.makeIdentity(dir, path); err != nil {
			return "", err
		}
		b, err = os.ReadFile(path)
	}
	if err != nil {
		return "", err
	}
	id := strings.TrimSpace(string(b))
	if id == "" {
		return "", fmt.Errorf("%s is empty", path)
	}
	return id, nil
}

func (d disk) makeIdentity(dir, path string) error {
	temp, err := os.CreateTemp(dir, ".id-")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	_, err = temp.WriteString(rand.Text() + "\n")
	if err := errors.Join(err, d.sync(temp), temp.Close()); err != nil {
		return err
	}
	// Link, because Rename would replace another process's file.
	if err := os.Link(temp.Name(), path); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return d.syncDir(dir)
}
