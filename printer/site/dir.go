package site

import (
	"os"
	"path/filepath"
	"slices"
)

// HasUsed reports whether an agent has run in a directory, or has begun to join there.
func HasUsed(dir string) bool {
	return slices.ContainsFunc([]string{siteFile, joiningFile, "heads", "lock.db"}, func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	})
}
