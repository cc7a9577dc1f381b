package main

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/system"
	"printq/integration/testsize"
)

// rootsFiles lists what belongs to root in a directory.
func rootsFiles(t *testing.T, dir string) (paths []string) {
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Sys().(*syscall.Stat_t).Uid == 0 {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

func TestRootWritesForTheOwner(t *testing.T) {
	testsize.SkipQuick(t, "waits for members to start")
	nobody, err := system.LookupAccount("nobody")
	if err != nil || os.Geteuid() != 0 {
		t.Skip("needs root and the user nobody")
	}
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	handedOver := func(dir string) {
		t.Helper()
		if paths := rootsFiles(t, dir); len(paths) > 0 {
			t.Fatalf("these belong to root: %q", paths)
		}
	}
	old, h := newTestHost(t), newTestHost(t)
	private := filepath.Dir(old.Config)
	backup := filepath.Join(private, "backup")
	old.expect("setup", 0, "")
	old.expect("backup "+backup, 0, "")
	old.stop()

	h.User = "nobody"
	must(os.Chmod(filepath.Dir(h.Config), 0o755))
	h.expect("restore "+backup+" --data "+h.Data, 0, "  sudo printq setup\n")
	handedOver(h.Data)
	h.expect("setup", 0, "It is running") // as root, in this process
	h.expect("token new ann", 0, "")
	h.stop()

	must(os.Chown(filepath.Join(h.Data, "MANIFEST"), 0, 0)) // as older programs have left it
	h.expect("recover --others-are-gone --data "+h.Data, cli.ExitError, "chown -R")
	must(exec.Command("chown", "-R", "nobody:", h.Data).Run())
	h.expect("recover --others-are-gone --data "+h.Data, 0, "  sudo systemctl start printq\n")
	handedOver(h.Data)

	unreachable := filepath.Join(private, "rehearsal")
	h.expect("restore "+backup+" --data "+unreachable, 0, `Set data = "`+unreachable)
	handedOver(unreachable)

	// The user's links lead root nowhere, and root's other files stay root's.
	dir, victim := filepath.Join(filepath.Dir(h.Config), "links"), filepath.Join(private, "victim")
	writeFile(t, victim, "root's")
	must(nobody.MakeDir(dir), os.Link(victim, filepath.Join(dir, "ERASED")), os.WriteFile(filepath.Join(dir, "tls.key"), nil, 0o600), nobody.Do(func() error {
		return errors.Join(os.Symlink(victim, filepath.Join(dir, "MANIFEST.tmp")), os.Symlink(private, filepath.Join(dir, "sub")))
	}))
	h.expect("restore "+backup+" --data "+dir, cli.ExitError, "permission denied")
	h.expect("restore "+backup+" --data "+dir+"/sub/new", cli.ExitError, "is a link of user")
	if text, err := os.ReadFile(victim); err != nil || string(text) != "root's" || len(rootsFiles(t, dir)) != 2 {
		t.Errorf("root's file has %q, %v, and root is left with %q", text, err, rootsFiles(t, dir))
	}
}
