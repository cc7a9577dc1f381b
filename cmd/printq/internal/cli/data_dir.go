package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"printq/cmd/printq/internal/account"
)

// dataFiles match what members and print heads keep in a data directory. Other files there are the administrator's.
var dataFiles = []string{
	"LOCK", "MANIFEST*", "ADDRESSES*", "ERASED*", "PROMISES*", "member.key*", "*authority*.pem*", "state-*.db*", "log-[0-9]*",
	"repair", "pictures", "pages", "renderer", "head.pem", "head.db", "secret",
}

// WriteData calls write for a data directory, which may be missing. Root does so as the directory's owner, so that the member
// can read the files, and so that no link of that user leads root elsewhere. With create, and where the package is installed,
// root's new directory goes to the package's user.
func (a *App) WriteData(dir string, create bool, write func(dir string) error) error {
	if err := account.CheckLinks(dir); err != nil {
		return err
	}
	if _, err := os.Lstat(dir); create && errors.Is(err, fs.ErrNotExist) && os.Geteuid() == 0 {
		if user, ok := a.Installed.Account(); ok {
			if err := user.MakeDir(dir); err != nil {
				return err
			}
		}
	}
	owner, ok := account.OwnerOf(dir)
	if !ok {
		return write(dir)
	}
	if err := HandOverData(dir); err != nil {
		return err
	}
	return owner.DoIn(dir, write)
}

// HandOverData gives the owner of a data directory the files that root has written there. For other users it does nothing.
func HandOverData(dir string) error {
	if owner, ok := account.OwnerOf(dir); ok {
		if err := owner.Receive(dir, dataFiles); err != nil {
			return fmt.Errorf("give the files in %s to user %s: %w", dir, owner.Name(), err)
		}
	}
	return nil
}
