package disk

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestWindowsSyncsADirectory(t *testing.T) {
	if err := syncDir(os.TempDir()); err != nil {
		t.Error(err)
	}
}

func TestWindowsReplaceWaitsForAReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		scanner, err := os.CreateTemp("", "site")
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Clean(scanner.Name())
		defer os.Remove(path)
		if WritePrivate(path, "new", []byte("key"), Replace) == nil {
			t.Error("a file was replaced although it stayed open")
		}
		time.AfterFunc(time.Second, func() { scanner.Close() })
		err = WritePrivate(path, "new", []byte("key"), Replace)
		if got, _ := os.ReadFile(path); err != nil || string(got) != "key" {
			t.Errorf("got %q, %v", got, err)
		}
	})
}
