package harness

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A Usage is what a process costs.
type Usage struct {
	CPU time.Duration
	RSS int64
}

// Usages returns the usage of each member's process.
func (c *Cluster) Usages() (all []Usage) {
	c.T.Helper()
	for _, m := range c.Members {
		all = append(all, UsageOf(c.T, m.Process))
	}
	return all
}

// UsageOf reads the usage of a process from /proc.
func UsageOf(t *testing.T, p *Process) Usage {
	t.Helper()
	dir := filepath.Join("/proc", strconv.Itoa(p.Cmd.Process.Pid))
	stat, err := os.ReadFile(filepath.Join(dir, "stat"))
	if err != nil {
		t.Fatal(err)
	}
	return Usage{CPUOf(strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))), rssOf(t, dir)}
}

// CPUOf returns the processor time of a process. Its stat file has the fields, counted from the state, which follows the name.
func CPUOf(stat []string) (cpu time.Duration) {
	const utime, stime, tick = 11, 12, 10 * time.Millisecond
	for _, i := range []int{utime, stime} {
		n, _ := strconv.Atoi(stat[i])
		cpu += time.Duration(n) * tick
	}
	return cpu
}

// rssOf is what a process has in memory that is its own.
func rssOf(t *testing.T, dir string) int64 {
	t.Helper()
	f, err := os.Open(filepath.Join(dir, "status"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	text, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(text), "RssAnon:")
	var kib int64
	if _, err := fmt.Sscan(after, &kib); err != nil {
		t.Fatalf("%s: no RssAnon: %v", dir, err)
	}
	return kib << 10
}
