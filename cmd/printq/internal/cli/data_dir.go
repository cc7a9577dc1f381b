package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"printq/cmd/printq/internal/system"
)

// WriteData calls write for a data directory, which may be missing. Root does so as the directory's owner, so that the member
// can read the files, and so that no link of that user leads root elsewhere. With create, and where the package is installed,
// root's new directory goes to the package's user.
func (a *App) WriteData(dir string, create bool, write func(dir string) error) error {
	if err := system.CheckLinks(dir); err != nil {
		return err
	}
	if _, err := os.Lstat(dir); create && errors.Is(err, fs.ErrNotExist) && os.Geteuid() == 0 {
		if user, ok := a.Installed.Account(); ok {
			if err := user.MakeDir(dir); err != nil {
				return err
			}
		}
	}
	owner, ok := system.OwnerOf(dir)
	if !ok {
		return write(dir)
	}
	err := owner.DoIn(dir, write)
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: root works here as %s, who owns the directory; if files in it are root's, give them to that user with chown -R", err, owner.Name())
	}
	return err
}
