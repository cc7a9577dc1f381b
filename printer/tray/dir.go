package tray

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const idName = "id"

// makeDirs creates directories of the tray if they do not exist, and makes their names durable.
func (d syncer) makeDirs(root *os.Root, subs ...string) error {
	dir, made := root.Name(), false
	for _, sub := range subs {
		if info, err := root.Lstat(sub); err == nil && info.IsDir() {
			continue
		} else if err == nil {
			return fmt.Errorf("%s must be a directory and no symbolic link: remove it", filepath.Join(dir, sub))
		}
		if err := root.MkdirAll(sub, 0o700); err != nil {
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
func (d syncer) identity(root *os.Root) (string, error) {
	b, err := root.ReadFile(idName)
	if errors.Is(err, os.ErrNotExist) {
		if err := d.makeIdentity(root); err != nil {
			return "", err
		}
		b, err = root.ReadFile(idName)
	}
	if err != nil {
		return "", err
	}
	id := strings.TrimSpace(string(b))
	if id == "" {
		return "", fmt.Errorf("%s is empty", filepath.Join(root.Name(), idName))
	}
	return id, nil
}

func (d syncer) makeIdentity(root *os.Root) error {
	name := ".id-" + rand.Text()
	temp, err := root.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer root.Remove(name)
	_, err = temp.WriteString(rand.Text() + "\n")
	if err := errors.Join(err, d.sync(temp), temp.Close()); err != nil {
		return err
	}
	// Link, because Rename would replace another process's file.
	if err := root.Link(name, idName); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return d.syncDir(root.Name())
}
