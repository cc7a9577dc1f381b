package press

import (
	"os"
	"path/filepath"
	"testing"

	"printq/integration/internal/harness"
)

// A Head is a print head, a process of its own, before a raw TCP printer.
type Head struct {
	c          *harness.Cluster
	args       []string
	output     string
	Process    *harness.Process
	addr, File string // where it listens; the members' secrets
}

// NewHead makes what members must know of a head before they start. The head keeps its data in dir.
func NewHead(t *testing.T, dir string) *Head {
	h := &Head{addr: harness.FreeAddrs(t, 1)[0], File: filepath.Join(dir, "secrets")}
	if err := os.WriteFile(h.File, []byte("head://"+h.addr+" secret-of-the-head\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return h
}

func (h *Head) start() {
	var err error
	if h.Process, err = h.c.Launcher.Start(harness.Program(), h.output, h.args...); err != nil {
		h.c.T.Error(err)
	}
}

// Press starts the head before the printer of another press.
func (h *Head) Press(c *harness.Cluster, behind *Press) *Press {
	secret := filepath.Join(c.Dir, "head-secret")
	if err := os.WriteFile(secret, []byte("secret-of-the-head\n"), 0o600); err != nil {
		c.T.Fatal(err)
	}
	h.c, h.output = c, filepath.Join(c.T.ArtifactDir(), "head.log")
	h.args = []string{"head", "--listen", h.addr, "--device", behind.URI, "--data", filepath.Join(filepath.Dir(h.File), "head"), "--secret-file", secret}
	h.start()
	c.T.Cleanup(func() {
		h.Process.Kill()
		if c.T.Failed() {
			c.T.Logf("the head said at last:\n%s", harness.TailOf(h.output, 20))
		}
	})
	p := *behind
	p.Name, p.URI = "head", "head://"+h.addr
	p.Accidents = map[string]func(func()){"head": func(pause func()) { h.Process.Kill(); pause(); h.start() }}
	for name, f := range behind.Accidents {
		p.Accidents[name] = f
	}
	return &p
}
