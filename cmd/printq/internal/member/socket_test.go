package member

import (
	"net"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"printq/internal/connect"
)

func TestListenPrivately(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("members have no such socket there")
	}
	dir, err := os.MkdirTemp("", "socket") // t.TempDir is too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, connect.Socket)
	for range 2 { // the second takes the place of one that was left behind
		l, err := listenPrivately(dir)
		if err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%v, %v", info, err)
		}
		c, err := net.Dial("unix", path)
		if err != nil {
			t.Fatal(err)
		}
		c.Close()
		l.Close()
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("left behind: %v", files)
	}
}
