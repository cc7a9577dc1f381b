//go:build !linux

package system

// OwnerOf finds no user: only on Linux does root write for another one.
func OwnerOf(string) (_ Account, ok bool) { return Account{}, false }

// CheckLinks accepts every path.
func CheckLinks(string) error { return nil }

// DoIn is Do for work in a directory.
func (a Account) DoIn(dir string, f func(dir string) error) error {
	return a.Do(func() error { return f(dir) })
}

// HasFolders knows of none.
func HasFolders(string) bool { return false }
