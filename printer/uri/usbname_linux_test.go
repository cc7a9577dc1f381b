package uri

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestLasting(t *testing.T) {
	dir := t.TempDir() + "/dev/usb/"
	for link, node := range map[string]string{
		"by-path/1/Zebra_D4J1": "lp0", "by-id/Zebra_D4J1": "lp0",
		"by-path/2/POS80": "lp1", "by-path/3/POS80": "lp2",
		"by-path/4/Twin_7": "lp3", "by-path/5/Twin_7": "lp4", "by-id/Twin_7": "lp4",
	} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(dir+link), 0o700), os.WriteFile(dir+node, nil, 0o600), os.Symlink(dir+node, dir+link)); err != nil {
			t.Fatal(err)
		}
	}
	for node, want := range map[string]string{
		"lp0": "by-id/Zebra_D4J1", "lp1": "by-path/2/POS80", "lp2": "by-path/3/POS80", "lp3": "by-path/4/Twin_7", "lp4": "by-path/5/Twin_7", "lp5": "lp5",
	} {
		if got := LastingUSB(dir + node); got != dir+want {
			t.Errorf("%s: got %s, want %s", node, got, want)
		}
	}
}
