package interop

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// A host runs the programs of one test. They have a private /run and home directory, so they cannot reach the machine's
// D-Bus and Avahi, or the sockets and lock files of another test.
type host struct {
	t        *testing.T
	launcher harness.Launcher
	dir      string
	env      []string // further variables for its programs
}

// newHost returns a host, and the context for everything that its test waits for.
func newHost(t *testing.T) (context.Context, *host) {
	t.Helper()
	testsize.NeedFull(t, "it waits for an election and for another program")
	harness.NeedIsolation(t)
	t.Parallel()
	return harness.Within(t, time.Minute), addHost(t)
}

// addHost returns a further host on the same network.
func addHost(t *testing.T) *host {
	t.Helper()
	h := &host{t: t, dir: t.TempDir(), launcher: harness.NewLauncher(t)}
	if err := h.launcher.Mount("tmpfs", "/run", "tmpfs", 0, ""); err != nil {
		harness.Missing(t, "PRINTQ_NETWORK", "mount a private /run: "+err.Error())
	}
	return h
}

// The addresses of the link that remoteHost makes.
const (
	serverIP = "10.0.0.1"
	remoteIP = "10.0.0.2"
)

// remoteHost returns a host with a network of its own, from which the others are at serverIP. Only one test can have it at a time.
func (h *host) remoteHost(ctx context.Context) *host {
	h.t.Helper()
	remote := addHost(h.t)
	var thread int
	err := remote.launcher.Do(func() error {
		thread = syscall.Gettid()
		return syscall.Unshare(syscall.CLONE_NEWNET)
	})
	if err != nil {
		h.t.Fatal(err)
	}
	const up = "ip addr add %s/24 dev eth0 && ip link set eth0 up && ip link set lo up"
	h.run(ctx, "sh", "-c", fmt.Sprintf("ip link add eth0 type veth peer name eth0 netns %d && "+up, thread, serverIP))
	h.t.Cleanup(func() { _ = exec.Command("ip", "link", "delete", "eth0").Run() })
	remote.run(ctx, "sh", "-c", fmt.Sprintf(up, remoteIP))
	return remote
}

// find returns the path of a program that the test needs.
func (h *host) find(name string) string {
	h.t.Helper()
	path, ok := harness.LookPath(name)
	if !ok {
		harness.Missing(h.t, "PRINTQ_CUPS", name+" is not installed (see docs/internals/testing.md)")
	}
	return path
}

// need skips the test unless a command succeeds.
func (h *host) need(what, name string, args ...string) {
	h.t.Helper()
	if err := h.launcher.Do(h.command(name, args...).Run); err != nil {
		harness.Missing(h.t, "PRINTQ_CUPS", what+" is not installed (see docs/internals/testing.md)")
	}
}

// in returns the same host for a subtest.
func (h *host) in(t *testing.T) *host { return &host{t, h.launcher, h.dir, slices.Clone(h.env)} }

// command returns a command for the host's launcher.
func (h *host) command(name string, args ...string) *exec.Cmd {
	h.t.Helper()
	cmd := exec.Command(h.find(name), args...)
	cmd.Dir = h.dir
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + h.dir, "TMPDIR=" + h.dir}, h.env...)
	harness.KillWithParent(cmd)
	return cmd
}

// start starts a program, which ends with the test at the latest.
func (h *host) start(name string, args ...string) *harness.Process {
	h.t.Helper()
	cmd := h.command(name, args...)
	output, err := os.CreateTemp(h.t.ArtifactDir(), name+"-*.log")
	if err != nil {
		h.t.Fatal(err)
	}
	defer output.Close()
	cmd.Stdout, cmd.Stderr = output, output
	p, err := h.launcher.Begin(cmd)
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(func() {
		p.Kill()
		if tail := harness.TailOf(output.Name(), 30); h.t.Failed() && tail != "" {
			h.t.Logf("the last output of %s:\n%s", name, tail)
		}
	})
	return p
}

// run runs a program, which must succeed, and returns its output.
func (h *host) run(ctx context.Context, name string, args ...string) string {
	h.t.Helper()
	output, err := h.output(ctx, name, args...)
	if err != nil {
		h.t.Fatalf("%s %q: %v\n%s", name, args, err, output)
	}
	return output
}

// output is like run for a program that may fail.
func (h *host) output(ctx context.Context, name string, args ...string) (string, error) {
	h.t.Helper()
	var output strings.Builder
	cmd := h.command(name, args...)
	cmd.Stdout, cmd.Stderr = &output, &output
	cmd.WaitDelay = time.Minute // a child of a killed program may keep the output open
	p, err := h.launcher.Begin(cmd)
	if err != nil {
		h.t.Fatal(err)
	}
	defer p.Kill()
	harness.Until(ctx, h.t, name+" exits", func() bool { return !p.Running() })
	return output.String(), p.Err
}

// serve starts a server, and waits until it listens at an address.
func (h *host) serve(ctx context.Context, network, addr, name string, args ...string) {
	h.t.Helper()
	p := h.start(name, args...)
	harness.Until(ctx, h.t, name+" listens at "+addr, func() bool {
		if !p.Running() {
			h.t.Fatalf("%s has exited: %v", name, p.Err)
		}
		err := h.launcher.Do(func() error { // only the launcher's thread sees the private /run
			conn, err := net.Dial(network, addr)
			if err != nil {
				return err
			}
			return conn.Close()
		})
		return err == nil
	})
}

// write creates a file in the home directory, and returns its path.
func (h *host) write(name, text string) string {
	h.t.Helper()
	path := filepath.Join(h.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		h.t.Fatal(err)
	}
	return path
}

// startAvahi starts an Avahi that publishes nothing. ippeveprinter needs one even if it does not advertise.
func (h *host) startAvahi(ctx context.Context) {
	h.t.Helper()
	const bus = "/run/dbus/system_bus_socket"
	h.run(ctx, "mkdir", filepath.Dir(bus))
	h.serve(ctx, "unix", bus, "dbus-daemon", "--session", "--nofork", "--address=unix:path="+bus)
	config := h.write("avahi.conf", "[server]\nallow-interfaces=none\n[wide-area]\nenable-wide-area=no\n[publish]\ndisable-publishing=yes\n")
	h.start("avahi-daemon", "--no-drop-root", "--no-chroot", "--no-rlimits", "--file", config)
	send := h.find("dbus-send")
	harness.Until(ctx, h.t, "Avahi answers", func() bool {
		ask := exec.CommandContext(ctx, send, "--bus=unix:path="+bus, "--print-reply", "--dest=org.freedesktop.Avahi", "/", "org.freedesktop.Avahi.Server.GetState")
		return h.launcher.Do(ask.Run) == nil
	})
}
