package integration

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// releaseDir returns the folder in which packaging/release has put its files. It skips the test unless PRINTQ_RELEASE names
// one. Once it does, a missing program or kernel feature is a failure.
func releaseDir(t *testing.T) string {
	t.Helper()
	testsize.NeedFull(t, "it installs packages")
	dir := os.Getenv("PRINTQ_RELEASE")
	if dir == "" {
		t.Skip("no packages to test: run go -C packaging/release run . and set PRINTQ_RELEASE to the absolute path of dist")
	}
	if !filepath.IsAbs(dir) {
		t.Fatalf("PRINTQ_RELEASE must be an absolute path, got %q", dir)
	}
	if _, err := os.ReadFile(filepath.Join(dir, "SHA256SUMS")); err != nil { // also keeps go test from reusing an old result
		t.Fatal(err)
	}
	return dir
}

// released returns a shell pattern for the file of the release that this machine can run.
func released(extension string) string { return "printq_*_linux_" + runtime.GOARCH + extension }

// What a server runs as process 1.
var (
	withSystemd    = []string{"/lib/systemd/systemd", "--unit=multi-user.target"}
	withoutSystemd = []string{"sleep", "infinity"}
)

// A server is a host on which packages can be installed: see testdata/boot.sh. Its changes and its processes end with the test.
type server struct {
	ctx  context.Context
	t    *testing.T
	addr string
	pid  int
}

// newServer boots a server that is alone on its network.
func newServer(ctx context.Context, t *testing.T, init []string) *server {
	t.Helper()
	releaseDir(t)
	return newHosts(t, "10.0.0.1").boot(ctx, "10.0.0.1", init)
}

// boot starts a server on the network of a host.
func (n *hosts) boot(ctx context.Context, addr string, init []string) *server {
	t := n.t
	t.Helper()
	output, err := os.Create(filepath.Join(t.ArtifactDir(), "boot-"+addr+".log"))
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	c := exec.Command("nsenter", append([]string{
		"-t", fmt.Sprint(n.byAddr[addr].pid), "-n",
		"sh", "testdata/boot.sh", t.TempDir(), newCgroup(t), "server-" + strings.ReplaceAll(addr, ".", "-"), releaseDir(t),
	}, init...)...)
	harness.KillWithParent(c)
	c.SysProcAttr.Cloneflags = syscall.CLONE_NEWPID | syscall.CLONE_NEWNS | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC
	c.SysProcAttr.Setsid = true
	c.Stdout, c.Stderr = output, output
	p, err := n.launcher.Begin(c)
	if err != nil {
		t.Fatal(err)
	}
	s := &server{ctx, t, addr, c.Process.Pid}
	t.Cleanup(func() {
		if t.Failed() {
			journal, _ := s.command(context.WithoutCancel(ctx), "journalctl -q -n 40").CombinedOutput()
			t.Logf("the journal of %s ends with:\n%s", addr, journal)
		}
		p.Kill() // and with process 1, all others
	})
	up := "true"
	if init[0] == withSystemd[0] {
		up = "systemctl start systemd-journald.service multi-user.target"
	}
	harness.Until(ctx, t, addr+" has booted", func() bool {
		if !p.Running() {
			t.Fatalf("%s did not boot: %v\n%s", addr, p.Err, harness.TailOf(output.Name(), 20))
		}
		_, err := os.Stat(s.path("/booted"))
		return err == nil && s.command(ctx, up).Run() == nil
	})
	s.run("ln -s /release/* .")
	return s
}

// newCgroup makes a control group below that of the test, which a server's systemd takes for the root.
func newCgroup(t *testing.T) string {
	t.Helper()
	mounts, _ := os.ReadFile("/proc/self/mounts")
	groups, _ := os.ReadFile("/proc/self/cgroup")
	root, own := regexp.MustCompile(`(?m)^\S+ (\S+) cgroup2 `).FindSubmatch(mounts), regexp.MustCompile(`(?m)^0::(.*)`).FindSubmatch(groups)
	if root == nil || own == nil {
		t.Fatal("servers need a mounted cgroup2 file system")
	}
	dir, err := os.MkdirTemp(filepath.Join(string(root[1]), string(own[1])), "printq-test-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if out, err := exec.Command("find", dir, "-type", "d", "-delete").CombinedOutput(); err != nil {
			t.Errorf("remove the control group: %v: %s", err, out)
		}
	})
	return dir
}

// path returns where the test finds a file of the server.
func (s *server) path(name string) string { return fmt.Sprintf("/proc/%d/root%s", s.pid, name) }

// command returns a shell command that root will run in /root. It refuses to run anywhere but on a server.
func (s *server) command(ctx context.Context, line string) *exec.Cmd {
	c := exec.CommandContext(ctx, "nsenter", "-t", fmt.Sprint(s.pid), "-m", "-p", "-n", "-u", "-i", "-C",
		"sh", "-ec", `test -e /booted; cd; sudo() { "$@"; }; `+line)
	c.Env = []string{"HOME=/root", "PATH=/usr/sbin:/usr/bin", "LANG=C.UTF-8"}
	c.WaitDelay = time.Minute // for children that outlive a canceled command
	return c
}

// run runs a command that must succeed, and returns what it prints.
func (s *server) run(line string) string {
	s.t.Helper()
	out, err := s.command(s.ctx, line).CombinedOutput()
	s.t.Logf("%s# %s\n%s", s.addr, line, out)
	if err != nil {
		s.t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// want runs a command that must succeed and print a text.
func (s *server) want(line, text string) {
	s.t.Helper()
	if said := s.run(line); !strings.Contains(said, text) {
		s.t.Fatalf("the output lacks %q", text)
	}
}

// until repeats a command until it succeeds.
func (s *server) until(line string) {
	s.t.Helper()
	harness.Until(s.ctx, s.t, "this succeeds: "+line, func() bool { return s.command(s.ctx, "{ "+line+"; } || { sleep 0.2; false; }").Run() == nil })
}

// write makes a file and its folder.
func (s *server) write(name, content string) {
	s.t.Helper()
	s.run("mkdir -p " + filepath.Dir(name))
	if err := os.WriteFile(s.path(name), []byte(content), 0o644); err != nil {
		s.t.Fatal(err)
	}
}

// edit does what systemctl edit does.
func (s *server) edit(unit, settings string) {
	s.t.Helper()
	s.write("/etc/systemd/system/"+unit+".d/override.conf", settings)
	s.run("systemctl daemon-reload")
}
