package reach

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// makeTree makes DIR/allowed with a file, a folder, and links in it that lead out, and DIR/secret.
func makeTree(t *testing.T) (dir, allowed string) {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	allowed = filepath.Join(dir, "allowed")
	err = errors.Join(
		os.MkdirAll(filepath.Join(allowed, "folder"), 0o700),
		os.MkdirAll(filepath.Join(dir, "elsewhere"), 0o700),
		os.WriteFile(filepath.Join(dir, "secret"), []byte("secret"), 0o600),
		os.WriteFile(filepath.Join(allowed, "file"), []byte("text"), 0o600),
		os.Symlink("../secret", filepath.Join(allowed, "link")),
		os.Symlink(filepath.Join(dir, "elsewhere"), filepath.Join(allowed, "out")),
		os.Symlink("folder", filepath.Join(allowed, "in")),
		os.Symlink(filepath.Join(allowed, "file"), filepath.Join(dir, "printer")),
	)
	if err != nil {
		t.Skipf("this system has no symbolic links for everybody: %v", err)
	}
	return dir, allowed
}

func TestFiles(t *testing.T) {
	dir, allowed := makeTree(t)
	p := newPolicy(t, Options{Paths: []string{allowed, filepath.Join(dir, "printer")}, Trays: dir, Private: filepath.Join(allowed, "data")})
	for name, want := range map[string]error{
		"allowed/file":            nil,
		"allowed/folder/../file":  nil,
		"allowed/new":             nil,
		"allowed/in/new":          nil,
		"printer":                 nil, // the administrator has named this link
		"secret":                  ErrForbidden,
		"missing":                 ErrForbidden,
		"allowed/../secret":       ErrForbidden,
		"allowed-too":             ErrForbidden,
		"allowed/data/MANIFEST":   ErrForbidden,
		"elsewhere/authorized":    ErrForbidden,
		"allowed/data/log/1.data": ErrForbidden,
	} {
		path := dir + "/" + name
		f, err := p.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
		if !errors.Is(err, want) || !errors.Is(p.CheckFile(path), want) {
			t.Errorf("%s: %v", name, err)
		}
		if err == nil {
			f.Close()
		}
	}
	for _, name := range []string{"link", "out/new", "out"} { // allowed by their names, and yet they lead out
		if f, err := p.OpenFile(filepath.Join(allowed, name), os.O_WRONLY|os.O_CREATE, 0o600); err == nil {
			t.Errorf("opened %s", f.Name())
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "elsewhere", "new")); err == nil {
		t.Error("a file was made outside")
	}
	if b, err := p.ReadFile(filepath.Join(allowed, "file"), 4); err != nil || string(b) != "text" {
		t.Errorf("%q, %v", b, err)
	}
	if _, err := p.ReadFile(filepath.Join(allowed, "file"), 3); err == nil {
		t.Error("read a file that is too large")
	}
}

// A file that no device may use gets the same answer whether it exists or not.
func TestNoFileSearch(t *testing.T) {
	dir, allowed := makeTree(t)
	p := newPolicy(t, Options{Paths: []string{allowed}})
	for _, name := range []string{"secret", "missing"} {
		path := filepath.Join(dir, name)
		want := "out of reach of this member: allow its path with printq serve --device-path " + path + " (device-path in the configuration file)"
		if _, err := p.ReadFile(path, 100); err == nil || err.Error() != want {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestDataDirectoryUnderAnotherName(t *testing.T) {
	_, allowed := makeTree(t)
	p := newPolicy(t, Options{Paths: []string{allowed}, Private: filepath.Join(allowed, "folder")})
	if _, err := p.OpenFile(filepath.Join(allowed, "in", "new"), os.O_WRONLY|os.O_CREATE, 0o600); !errors.Is(err, ErrForbidden) {
		t.Errorf("got %v, want ErrForbidden", err)
	}
}

func TestTrays(t *testing.T) {
	dir, allowed := makeTree(t)
	p := newPolicy(t, Options{Trays: allowed, Private: filepath.Join(allowed, "folder")})
	for name, want := range map[string]string{"allowed/a/b": "allowed/a/b", "allowed": "allowed"} {
		got, err := p.OpenTray(filepath.Join(dir, name))
		if err != nil || !isAt(got, filepath.Join(dir, want)) {
			t.Fatalf("%s: %v, %v", name, got, err)
		}
		got.Close()
	}
	for _, name := range []string{"a", "allowed/out", "allowed/out/a", "allowed/in/a", "allowed/folder"} {
		if got, err := p.OpenTray(filepath.Join(dir, name)); err == nil {
			t.Errorf("%s: made %s", name, got.Name())
		}
	}
	if left, err := os.ReadDir(filepath.Join(dir, "elsewhere")); err != nil || len(left) > 0 {
		t.Errorf("made outside: %v, %v", left, err)
	}
	if err := p.CheckFile(filepath.Join(allowed, "file")); !errors.Is(err, ErrForbidden) {
		t.Errorf("a file where only trays are allowed: %v", err)
	}
}

// As from /dev/serial/by-id/NAME to /dev/ttyUSB1.
func TestLinkToAnotherAllowedPath(t *testing.T) {
	dir, allowed := makeTree(t)
	o := Options{Paths: []string{allowed, filepath.Join(dir, "secret")}}
	if b, err := newPolicy(t, o).ReadFile(filepath.Join(allowed, "link"), 10); err != nil || string(b) != "secret" {
		t.Errorf("%q, %v", b, err)
	}
	o = Options{Paths: []string{allowed, dir}, Private: filepath.Join(dir, "elsewhere")}
	if _, err := newPolicy(t, o).Stat(filepath.Join(allowed, "out")); err == nil {
		t.Error("a link leads into the data directory")
	}
}

// The flag --device-path replaces a default, so advice to set it must say what else to list.
func TestPathAdviceKeepsTheDefault(t *testing.T) {
	dir := t.TempDir()
	for want, o := range map[string]Options{
		"list the folders of your trays too": {Trays: filepath.Join(dir, "trays")},
		"list the other ports in use too":    {Agent: true, Paths: []string{filepath.Join(dir, "lp0")}},
	} {
		if err := newPolicy(t, o).CheckFile(filepath.Join(dir, "lp1")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
