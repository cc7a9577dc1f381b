package integration

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"printq/integration/internal/harness"
)

// hosts are machines on one network, by address. Each is a process with a network and a view of the file system of its own:
// /etc, /var/lib and the home directory are private. All of it is gone when the test ends in whatever way.
type hosts struct {
	t        *testing.T
	launcher harness.Launcher
	byAddr   map[string]*host
	wire     *host // has the bridge
}

type host struct {
	pid  int
	home string
}

// newHosts makes hosts with these addresses in 10.0.0.0/24. It skips the test where that is not possible.
func newHosts(t *testing.T, addrs ...string) *hosts {
	t.Helper()
	n := &hosts{t, harness.NewLauncher(t), map[string]*host{}, nil}
	missing := func(err error) {
		if os.Getenv("PRINTQ_NETWORK") == "required" {
			t.Fatal(err)
		}
		t.Skipf("hosts cannot be made here, which takes root, ip and nsenter: %v", err)
	}
	wire, err := n.add(t.TempDir()) // a host that only connects the others
	if err == nil {
		err = n.run(wire, "ip link add wire type bridge && ip link set wire up")
	}
	if err != nil {
		missing(err)
	}
	n.wire = wire
	for i, addr := range addrs {
		h, err := n.add(t.TempDir())
		if err != nil {
			missing(err)
		}
		if err := n.run(wire, fmt.Sprintf("ip link add port%d type veth peer name eth0 netns %d && ip link set port%[1]d master wire up", i, h.pid)); err != nil {
			missing(err)
		}
		if err := n.run(h, "ip link set lo up && ip link set eth0 up && ip addr add "+addr+"/24 dev eth0 && "+
			"mkdir etc lib home && cp -a /etc/. etc && mount --bind etc /etc && mount --bind lib /var/lib"); err != nil {
			missing(err)
		}
		h.home = filepath.Join(h.home, "home")
		n.byAddr[addr] = h
	}
	return n
}

// add makes a host without a network. It lives as long as a process that does nothing.
func (n *hosts) add(dir string) (*host, error) {
	if _, ok := harness.LookPath("nsenter"); !ok {
		return nil, errors.New("nsenter is not installed")
	}
	idle := exec.Command("cat") // until its input ends
	harness.KillWithParent(idle)
	idle.SysProcAttr.Cloneflags = syscall.CLONE_NEWNET | syscall.CLONE_NEWNS
	idle.SysProcAttr.Unshareflags = syscall.CLONE_NEWNS // makes its mounts private
	p, err := n.launcher.Begin(idle)
	if err != nil {
		return nil, err
	}
	n.t.Cleanup(p.Kill)
	return &host{idle.Process.Pid, dir}, nil
}

// command returns a shell command that will run on a host.
func (n *hosts) command(ctx context.Context, h *host, line string) *exec.Cmd {
	c := exec.CommandContext(ctx, "nsenter", "-t", fmt.Sprint(h.pid), "-n", "-m", "--wd="+h.home, "sh", "-ec", line)
	c.Env = []string{"HOME=" + h.home, "PATH=" + filepath.Dir(harness.Program()) + ":" + os.Getenv("PATH")}
	if cache, err := os.UserCacheDir(); err == nil { // or each member would compile PDFium anew
		c.Env = append(c.Env, "XDG_CACHE_HOME="+cache)
	}
	return c
}

func (n *hosts) run(h *host, line string) error {
	if out, err := n.command(n.t.Context(), h, line).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", line, err, strings.TrimSpace(string(out)))
	}
	return nil
}

// listen opens a port of a host for the test itself.
func (n *hosts) listen(h *host, addr string) (l net.Listener) {
	n.t.Helper()
	if err := h.do(func() (err error) { l, err = net.Listen("tcp", addr); return err }); err != nil {
		n.t.Fatal(err)
	}
	return l
}

// do calls f in a thread on the host's network. The sockets and processes that f makes stay there.
func (h *host) do(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked: the thread ends with the goroutine
		err := enterNetwork(h.pid)
		if err == nil {
			err = f()
		}
		done <- err
	}()
	return <-done
}

// enterNetwork moves this thread to the network of a process.
func enterNetwork(pid int) error {
	f, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
	if err != nil {
		return err
	}
	defer f.Close()
	return unix.Setns(int(f.Fd()), unix.CLONE_NEWNET)
}
