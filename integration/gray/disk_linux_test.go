package gray

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// mountPages puts a file system with these options at pages/, and fills it.
func (h *host) mountPages(options string) {
	h.t.Helper()
	h.run("mkdir -p %q; mount -t tmpfs -o %s printq %[1]q; echo >%[1]q/filler || true", filepath.Join(h.Dir, "pages"), options)
}

func TestPagesUnwritable(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]string{"full": "nr_blocks=1", "read-only": "ro", "no inodes": "nr_inodes=2"} {
		t.Run(name, func(t *testing.T) {
			scenario(t, func(c *cluster) {
				p := c.pdfPrinter()
				c.first.mountPages(options)
				p.Submit(c.ctx, c.Cluster, 2)
				c.prints(p)
				c.handedOver("cannot write to pages/")
			})
		})
	}
}

// delay makes a system call of a member take longer: on the given files, or else on all.
func (c *cluster) delay(h *host, call string, by time.Duration, files ...string) (stop func()) {
	c.T.Helper()
	stop = h.launcher.Delay(c.ctx, c.T, h.Process, call, by, files...)
	c.began = time.Now()
	return stop
}

// files returns the files in the data directory that match a pattern, by the host's names for them.
func (h *host) files(pattern string) (names []string) {
	h.t.Helper()
	must(h.t, h.launcher.Do(func() (err error) { names, err = filepath.Glob(filepath.Join(h.Dir, pattern)); return err }))
	if len(names) == 0 {
		h.t.Fatalf("member %d has no %s", h.ID, pattern)
	}
	return names
}

// restartLeader empties the first member's caches.
func (c *cluster) restartLeader() {
	c.T.Helper()
	c.stop(c.first)
	c.start(c.first)
	c.lead()
}

func TestReadsHang(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.labelPrinter()
		c.post("/v1/printers/"+p.Name+"/pause", nil)
		p.Submit(c.ctx, c.Cluster, 2)
		c.restartLeader()
		c.delay(c.first, "pread64", time.Hour, c.first.files("log-*/*")...)
		c.post("/v1/printers/"+p.Name+"/resume", nil)
		c.prints(p)
		c.handedOver("a read from its disk hangs")
	})
}

func TestReadsHangEverywhere(t *testing.T) {
	scenario(t, func(c *cluster) {
		c.ctx = harness.Within(c.T, 2*time.Minute)
		p := c.labelPrinter()
		c.post("/v1/printers/"+p.Name+"/pause", nil)
		p.Submit(c.ctx, c.Cluster, 2)
		applied := c.status(c.first).Commit
		c.until("all have the job", func() bool { return min(c.status(c.hosts[1]).Applied, c.status(c.hosts[2]).Applied) >= applied })
		c.stop(c.hosts...)
		c.start(c.hosts...)
		c.lead()
		for _, h := range c.hosts {
			c.delay(h, "pread64", time.Hour, h.files("log-*/*")...)
		}
		c.strayed.Store(0) // another member may have led after the start
		c.post("/v1/printers/"+p.Name+"/resume", nil)
		c.alarm(c.hosts[1], "member 1 stays leader, because no other member is fit")
		c.stays(patience)
	})
}

func TestSlowSyncs(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.labelPrinter()
		c.delay(c.first, "fdatasync", 400*time.Millisecond)
		c.until("the leader hands over", func() bool {
			c.wanted(p, "")
			return handovers(c.T, c.first.Member) > 0
		})
		c.prints(p)
		c.handedOver("its disk syncs")
	})
}

func TestDamagedKey(t *testing.T) {
	scenario(t, func(c *cluster) {
		p := c.labelPrinter()
		l := c.wanted(p, "")
		c.prints(p)
		c.term, c.first.ExitExpected = 0, true
		// The key reaches the file some time later, and a transaction that is under way may write it again.
		c.until("member 1 has exited", func() bool {
			c.first.damageKey(l.request.Key)
			if again := c.send(l.request); again != l.job {
				c.T.Fatalf("the repeated request for job %d made job %d", l.job, again)
			}
			return !c.first.Process.Running()
		})
		if said(c.T, "state.db is damaged", c.first.Member) == 0 {
			c.T.Error("member 1 does not say why")
		}
		c.wanted(p, "")
		c.prints(p)
		c.until("the status says that no more members may fail", func() bool { v := c.status(c.hosts[1]); return v.Leader > 1 && v.Tolerates == 0 })
		c.Ready(c.ctx, c.Members[1:]...)
	})
}

// damageKey flips a bit wherever the state has an idempotency key as the name of a record.
func (h *host) damageKey(key string) {
	h.Process.Pause(h.t)
	defer h.Process.Wake()
	file := h.path(h.files("state-*.db")[0])
	b, err := os.ReadFile(file)
	must(h.t, err)
	for _, at := range regexp.MustCompile(`\x00`+key).FindAllIndex(b, -1) {
		overwrite(h.t, file, at[0]+1, []byte{key[0] ^ 1})
	}
}
