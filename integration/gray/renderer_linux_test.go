package gray

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/render/rendertest"
)

// sharedCache is where all members of all tests keep the compiled renderer.
func sharedCache() string {
	dir, _ := os.UserCacheDir() // go test needs it, too
	return filepath.Join(dir, "printq", "renderer")
}

// fillCache keeps dozens of members from compiling at once.
var fillCache = sync.OnceValue(func() error { return shell("%q renderer %q >/dev/null", harness.Program(), sharedCache()) })

func (h *host) killRenderers() {
	for _, pid := range h.Process.Children() {
		_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
	}
}

func TestLeaderRendersDespite(t *testing.T) {
	t.Parallel()
	for _, fault := range []struct {
		name  string
		long  bool
		cause func(h *host)
	}{
		{"moved program", false, func(h *host) { h.run("mv %q %[1]q.old", filepath.Dir(h.Program)) }},
		{"damaged cache", false, damageCache},
		{"full cache", true, func(h *host) { h.run("mount -t tmpfs -o size=4k printq %q", sharedCache()) }},
		{"read-only cache", true, func(h *host) { h.run("mount -t tmpfs -o ro printq %q", sharedCache()) }},
	} {
		t.Run(fault.name, func(t *testing.T) {
			if fault.long {
				testsize.NeedLong(t, "it compiles PDFium several times")
			}
			scenario(t, func(c *cluster) {
				p := c.pdfPrinter()
				fault.cause(c.first)
				c.first.killRenderers()
				p.Submit(c.ctx, c.Cluster, 2)
				c.prints(p)
				c.stays(0)
				c.blamesNobody()
			})
		})
	}
}

// damageCache gives the host a copy of the cache with two wrong bytes in each file.
func damageCache(h *host) {
	own := h.t.TempDir()
	files, _ := filepath.Glob(filepath.Join(sharedCache(), "wazero-v*", "*[^p]")) // not *.tmp
	if len(files) == 0 {
		h.t.Fatal("the cache is empty")
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		must(h.t, err)
		b[len(b)/2]++
		b[len(b)/2+1]++
		dir := filepath.Join(own, filepath.Base(filepath.Dir(file)))
		must(h.t, os.MkdirAll(dir, 0o700))
		must(h.t, os.WriteFile(filepath.Join(dir, filepath.Base(file)), b, 0o600))
	}
	h.run("mount --bind %q %q", own, sharedCache())
}

func forbidRenderers(h *host) {
	h.run("mount -o remount,bind,noexec %q", h.Program)
	h.killRenderers()
}

func TestRendererCannotStart(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.pdfPrinter()
		forbidRenderers(c.first)
		p.Submit(c.ctx, c.Cluster, 2)
		c.prints(p)
		c.handedOver("cannot start a renderer")
	})
}

// The test plays the kernel's out-of-memory killer for every renderer that reads the document.
func TestDocumentKillsRenderers(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.pdfPrinter()
		fatal := c.send(submission(p, rendertest.PDF(rendertest.Slow)))
		c.until("six renderers have died", func() bool {
			for _, pid := range c.first.Process.Children() {
				if written(pid) > 1000 { // its requests for the document's blocks
					_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
				}
			}
			return said(c.T, "a renderer ended while it drew", c.first.Member) >= 6 || handovers(c.T, c.Members...) > 0
		})
		c.blamesNobody()
		c.post(fmt.Sprintf("/v1/jobs/%d/cancel", fatal), nil)
		p.Submit(c.ctx, c.Cluster, 1)
		c.prints(p)
		c.stays(0)
	})
}

// written returns how many bytes a process has written; 0 if it has ended.
func written(pid int) (n int) {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	_, _ = fmt.Sscanf(string(b), "rchar: %d\nwchar: %d", new(int), &n)
	return n
}

func TestAllEquallyUnfit(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]func(*host){"renderer": forbidRenderers, "pages": func(h *host) { h.mountPages("ro") }} {
		t.Run(name, func(t *testing.T) {
			scenario(t, func(c *cluster) {
				pdfs, labels := c.pdfPrinter(), c.labelPrinter()
				for _, h := range c.hosts {
					cause(h)
				}
				pdfs.Submit(c.ctx, c.Cluster, 1)
				c.alarm(c.hosts[1], "member 1 is unfit.*"+name)
				c.stays(patience)
				if lines := c.status(c.first).Seq; lines > 200 {
					c.T.Errorf("the retries have written %d audit lines", lines)
				}
				c.alarm(c.hosts[1], "member 1 is unfit.*"+name)
				c.wanted(labels, "")
				c.prints(labels)
			})
		})
	}
}
