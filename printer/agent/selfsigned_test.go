package agent

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestLoad(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "server.pem")
	made, err := LoadCertificate(path, "a server", "print.example", "127.0.0.1", "::1")
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range []string{"print.example", "127.0.0.1", "::1"} {
		if err := made.Leaf.VerifyHostname(host); err != nil {
			t.Error(err)
		}
	}
	if info, err := os.Stat(path); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 { // Windows has no modes
		t.Errorf("%v, %v: the key must be readable by its owner only", info, err)
	}
	again, err := LoadCertificate(path, "another", "elsewhere")
	if err != nil || !bytes.Equal(again.Leaf.Raw, made.Leaf.Raw) {
		t.Errorf("the second Load returned another certificate: %v", err)
	}
	if err := os.WriteFile(path, []byte("nothing"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadCertificate(path, "a server"); err == nil {
		t.Error("no error for a file without a key")
	}
}
