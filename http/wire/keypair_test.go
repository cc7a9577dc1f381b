package wire

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/agent"
)

// TestKeyPairReload checks that a renewed certificate is served, and that one that cannot be used is not, and is logged once.
func TestKeyPairReload(t *testing.T) {
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"one", "two"} {
		if _, err := agent.LoadCertificate(path(name), name); err != nil {
			t.Fatal(err)
		}
	}
	// ACME clients and Kubernetes replace a symbolic link.
	replace := func(link, target string) {
		t.Helper()
		if err := os.Symlink(path(target), path("new")); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(path("new"), path(link)); err != nil {
			t.Fatal(err)
		}
	}
	replace("cert", "one")
	replace("key", "one")
	var logged bytes.Buffer
	p, err := OpenKeyPair(path("cert"), path("key"), slog.New(slog.NewTextHandler(&logged, nil)))
	if err != nil {
		t.Fatal(err)
	}
	expect := func(name string, messages ...string) {
		t.Helper()
		p.reload()
		p.reload()
		if c, err := p.Get(nil); err != nil || c.Leaf.Subject.CommonName != name {
			t.Errorf("served certificate %q, %v, want %q", c.Leaf.Subject.CommonName, err, name)
		}
		if strings.Count(logged.String(), "\n") != len(messages) || !strings.Contains(logged.String(), strings.Join(messages, "")) {
			t.Errorf("logged %q, want %q", logged.String(), messages)
		}
		logged.Reset()
	}
	expect("one")
	replace("cert", "two")
	expect("one", "cannot be used") // the key is still the old one
	replace("key", "two")
	expect("two", "was renewed")
	if err := os.Remove(path("cert")); err != nil {
		t.Fatal(err)
	}
	expect("two", "cannot be used")
	replace("cert", "one")
	replace("key", "one")
	expect("one", "was renewed")
	if err := os.WriteFile(path("one"), []byte("torn"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect("one", "cannot be used")
	if _, err := OpenKeyPair(path("cert"), path("key"), slog.New(slog.DiscardHandler)); err == nil {
		t.Error("opened a torn file without an error")
	}

	replace("cert", "two")
	replace("key", "two")
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			p.Watch(ctx)
			close(ended)
		}()
		time.Sleep(reloadInterval + time.Nanosecond)
		synctest.Wait()
		if c, err := p.Get(nil); err != nil || c.Leaf.Subject.CommonName != "two" {
			t.Errorf("served certificate %q, %v, after %v", c.Leaf.Subject.CommonName, err, reloadInterval)
		}
		cancel()
		<-ended
	})
}
