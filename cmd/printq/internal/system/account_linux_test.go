package system

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestOwnersAndModes(t *testing.T) {
	a, err := LookupAccount("nobody")
	if err != nil || os.Geteuid() != 0 {
		t.Skip("needs root and the user nobody")
	}
	top := t.TempDir()
	data, config := filepath.Join(top, "data"), filepath.Join(top, "config")
	err = errors.Join(
		os.Chmod(filepath.Dir(top), 0o755), os.Chmod(top, 0o755), a.MakeDir(data),
		a.Do(func() error { return os.WriteFile(filepath.Join(data, "key"), nil, 0o600) }),
		a.ShareFile(config, nil, func() error { return nil }),
	)
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string][3]int{data: {a.uid, a.gid, 0o700}, data + "/key": {a.uid, a.gid, 0o600}, config: {0, a.gid, 0o640}} {
		var s syscall.Stat_t
		if err := syscall.Stat(path, &s); err != nil || [3]int{int(s.Uid), int(s.Gid), int(s.Mode & 0o777)} != want {
			t.Errorf("%s: %d:%d %o, %v", path, s.Uid, s.Gid, s.Mode, err)
		}
	}
	if err := a.Do(func() error { return os.WriteFile(config, nil, 0o600) }); !errors.Is(err, fs.ErrPermission) || os.Geteuid() != 0 {
		t.Errorf("writing root's file: %v; the user is now %d", err, os.Geteuid())
	}
}
