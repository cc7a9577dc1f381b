package sites

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"printq/integration/internal/harness"
)

// A host is a network namespace, with a thread in it that makes its sockets and starts its programs.
type host struct {
	t *testing.T
	harness.Launcher
	thread int
}

// thisHost returns the namespace of the test itself.
func thisHost(t *testing.T) *host {
	t.Helper()
	return &host{t: t, Launcher: harness.NewLauncher(t)}
}

// newHost returns a namespace that has only loopback.
func newHost(t *testing.T) *host {
	t.Helper()
	h := thisHost(t)
	h.must(h.Do(func() error {
		h.thread = syscall.Gettid()
		return syscall.Unshare(syscall.CLONE_NEWNET)
	}))
	h.must(h.sh("ip link set lo up"))
	return h
}

func (h *host) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

// sh runs a shell script. Any goroutine may call it.
func (h *host) sh(format string, args ...any) error {
	script := fmt.Sprintf(format, args...)
	return h.Do(func() error {
		if out, err := exec.Command("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; "+script).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w: %s", script, err, out)
		}
		return nil
	})
}

// find returns the path of a program that the test needs.
func (h *host) find(name string) string {
	h.t.Helper()
	path, ok := harness.LookPath(name)
	if !ok {
		harness.Missing(h.t, "PRINTQ_NETWORK", name+" is not installed (see docs/internals/testing.md)")
	}
	return path
}

// daemon runs a program until the test ends.
func (h *host) daemon(name string, args ...string) {
	h.t.Helper()
	output := filepath.Join(h.t.ArtifactDir(), name+".log")
	p, err := h.Start(h.find(name), output, args...)
	h.must(err)
	h.t.Cleanup(func() {
		if p.Kill(); h.t.Failed() {
			h.t.Logf("%s said at last:\n%s", name, harness.TailOf(output, 10))
		}
	})
}

// listen opens a port until the test ends.
func (h *host) listen(addr string) (l net.Listener) {
	h.t.Helper()
	h.must(h.Do(func() (err error) { l, err = net.Listen("tcp", addr); return err }))
	h.t.Cleanup(func() { l.Close() })
	return l
}

// dial connects from the host. The address must not be a name, which another thread would resolve.
func (h *host) dial(network, addr string) (c net.Conn, err error) {
	err = h.Do(func() error { c, err = net.DialTimeout(network, addr, dialTimeout); return err })
	return c, err
}

// reaches reports whether the host can connect to an address.
func (h *host) reaches(network, addr string) bool {
	c, err := h.dial(network, addr)
	return err == nil && c.Close() == nil
}

// Printq and Path make a host the computer of a Linux agent.
func (h *host) Printq(ctx context.Context, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, harness.Program(), args...)
}

func (h *host) Path(path string) string { return path }
