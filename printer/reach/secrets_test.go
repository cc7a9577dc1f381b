package reach

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSecrets(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secrets")
	read := func(text string) (map[string]string, error) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return ReadSecrets(path)
	}
	secrets, err := read("# printers\n\nhead://Till-3\tabc\r\nipps://Ada@10.0.0.5   two words \nipp://a@[::1]:8631 x#y\n")
	if err != nil {
		t.Fatal(err)
	}
	p := newPolicy(t, Options{Secrets: secrets})
	for _, c := range []struct{ scheme, user, address, want string }{
		{"head", "", "till-3:8634", "abc"},
		{"ipps", "Ada", "10.0.0.5:631", "two words"},
		{"ipp", "a", "[::1]:8631", "x#y"},
		{"ipp", "Ada", "10.0.0.5:631", ""}, // without encryption, the password would be sent in clear text
		{"ipps", "ada", "10.0.0.5:631", ""},
		{"ipps", "Ada", "10.0.0.6:631", ""},
	} {
		got, err := p.Secret(c.scheme, c.user, c.address)
		if got != c.want || (c.want == "") != errors.Is(err, ErrForbidden) {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
	for _, line := range []string{
		"head://till-3", "till-3:8634 geheim", "ipps://10.0.0.5 geheim", "ipps://a:geheim@10.0.0.5", "ipps://a:geheim@10.0.0.5 x",
		"head://geheim@till-3 x", "socket://h geheim", "ipp://a@h/ipp/print geheim", "geheim%zz geheim",
	} {
		if _, err := read("\n" + line); err == nil || !strings.Contains(err.Error(), "line 2") || strings.Contains(err.Error(), "geheim") {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestSecretsAsEditorsSaveThem(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secrets")
	const windows = "head://a one\r\nhead://b two\r\n"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(windows, ""), "\x00") + "\x00"
	for _, saved := range []string{"\ufeff" + windows, utf16, "head://a one\rhead://b two\r"} {
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadSecrets(path); got["head://a:8634"] != "one" || got["head://b:8634"] != "two" {
			t.Errorf("%q: %q, %v", saved, got, err)
		}
	}
}
