package gray

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"printq/integration/internal/harness"
)

// A host is the machine of one member: the namespaces of a launcher's thread, which end with the test.
type host struct {
	*harness.Member
	t        *testing.T
	launcher harness.Launcher
	thread   int
	ip       string
	port     string // of the bridge
	deaf     bool   // it accepts no new connection
	unready  bool   // it leads, and rightly is not ready
}

// newHost connects a host to the cluster's bridge. Its data is in memory, so that other tests' syncs cause no election, and its
// program is a mount of its own.
func (c *cluster) newHost(m *harness.Member, binary string) *host {
	c.T.Helper()
	h := &host{Member: m, t: c.T, launcher: harness.NewLauncher(c.T), ip: c.ip(m.ID), port: fmt.Sprintf("%s-%d", c.bridge, m.ID)}
	home := m.Dir
	must(c.T, os.Mkdir(home, 0o700))
	if err := h.launcher.Mount("printq", home, "tmpfs", 0, "size=4g"); err != nil {
		harness.Missing(c.T, "PRINTQ_NETWORK", "mount a file system, which takes root: "+err.Error())
	}
	must(c.T, h.launcher.Do(func() error {
		h.thread = syscall.Gettid()
		return syscall.Unshare(syscall.CLONE_NEWNET)
	}))
	must(c.T, shell("ip link add %s type veth peer name eth0 netns %d; ip link set %[1]s master %[3]s up", h.port, h.thread, c.bridge))
	h.run("ip link set lo up; ip link set eth0 gso_max_segs 1 up; ip addr add %s/24 dev eth0", h.ip) // offloaded packets would pass any MTU
	h.run("cd %q; mkdir bin; touch bin/printq; mount --bind %q bin/printq; truncate -s 8 bin/clock", home, binary)
	m.Dir, m.Program = filepath.Join(home, "data"), filepath.Join(home, "bin", "printq")
	m.Addr, m.Peer = h.ip+":8631", h.ip+":8632"
	m.Client = harness.NewClient(m.Addr)
	return h
}

// run runs shell commands on the host.
func (h *host) run(format string, args ...any) {
	h.t.Helper()
	must(h.t, h.launcher.Do(func() error { return shell(format, args...) }))
}

// admin runs a printq command on the host.
func (h *host) admin(command string) {
	h.t.Helper()
	h.run("%q --server %q %s", h.Program, h.Dir, command)
}

// path returns the name by which the test reaches a file of the host.
func (h *host) path(elem ...string) string {
	return fmt.Sprintf("/proc/%d/root%s", h.thread, filepath.Join(elem...))
}

func (h *host) pid() int { return h.Process.Cmd.Process.Pid }

// firewall adds a rule for the connections that the host opens from now on. One that was cut would occupy its emulated printer,
// which has no idle timeout.
func (h *host) firewall(rule string) {
	h.t.Helper()
	h.run("nft 'add table ip f; add chain ip f out { type filter hook output priority 0; }; add rule ip f out tcp flags syn %s'", rule)
}

// overwrite changes a file in place.
func overwrite(t *testing.T, path string, at int, data []byte) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	must(t, err)
	defer f.Close()
	_, err = f.WriteAt(data, int64(at))
	must(t, err)
}

// said returns how often the members' own logs have a text.
func said(t *testing.T, text string, members ...*harness.Member) (n int) {
	t.Helper()
	for _, m := range members {
		b, err := os.ReadFile(m.Output)
		must(t, err)
		n += strings.Count(string(b), text)
	}
	return n
}

func shell(format string, args ...any) error {
	line := fmt.Sprintf(format, args...)
	if out, err := exec.Command("sh", "-ec", line).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", line, err, out)
	}
	return nil
}

func need(t *testing.T, programs ...string) {
	t.Helper()
	for _, name := range programs {
		if _, err := exec.LookPath(name); err != nil {
			harness.Missing(t, "PRINTQ_NETWORK", name+" is not installed")
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
