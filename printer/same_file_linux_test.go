package printer

import (
	"path/filepath"
	"syscall"
	"testing"

	"printq/queue"
)

func TestTwoNodesOfOnePort(t *testing.T) {
	node := func(number int) string {
		path := filepath.Join(t.TempDir(), "lp")
		if err := syscall.Mknod(path, syscall.S_IFCHR, number); err != nil {
			t.Skip(err)
		}
		return "file:" + path
	}
	const null, zero = 1<<8 | 3, 1<<8 | 5
	older := []queue.Drive{{URI: node(null)}}
	if same, other := checkOwnFile(node(null), older), checkOwnFile(node(zero), older); same == nil || other != nil {
		t.Errorf("the same port: %v; another: %v", same, other)
	}
}
