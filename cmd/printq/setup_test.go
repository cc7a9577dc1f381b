package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/integration/testsize"
	"printq/internal/connect"
)

// A testHost is an installed package whose service runs in this process.
type testHost struct {
	*cli.Installation
	t        *testing.T
	http     string
	noSystem bool  // there is no systemd
	sandbox  bool  // it hides devices
	broken   error // of Start
	stop     func()
}

// newTestHost returns a host whose administrator has chosen ports.
func newTestHost(t *testing.T) *testHost {
	me, err := user.Current()
	if err != nil || runtime.GOOS == "windows" {
		t.Skip("needs a Unix user")
	}
	dir, err := os.MkdirTemp("", "pq") // short enough for a socket
	if err != nil {
		t.Fatal(err)
	}
	addrs := connect.PortsForTest(t, 2)
	h := &testHost{t: t, http: addrs[0], stop: func() {}}
	t.Cleanup(func() { h.stop(); os.RemoveAll(dir) })
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"} {
		t.Setenv(name, dir)
	}
	h.Installation = &cli.Installation{Config: filepath.Join(dir, "printq.toml"), Data: filepath.Join(dir, "data"), User: me.Username, Service: h}
	h.DropIn = filepath.Join(dir, "printq.service.d", "shared-address.conf")
	writeFile(t, h.Config, fmt.Sprintf("# Ours.\r\nhttp = %q\r\npeer = %q\r\nlow-disk = 1 # small", h.http, addrs[1]))
	return h
}

func (h *testHost) Managed() bool                             { return !h.noSystem }
func (h *testHost) Check(context.Context) error               { return nil }
func (h *testHost) Status(context.Context) string             { return "" }
func (h *testHost) HidesDevices(context.Context) bool         { return h.sandbox }
func (h *testHost) Journal(context.Context, time.Time) string { return "the cause\n" }

func (h *testHost) Start(context.Context) error {
	if h.broken == nil {
		h.serve("--config", h.Config)
	}
	return h.broken
}

func (h *testHost) serve(args ...string) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan int)
	a := &cli.App{Stdout: io.Discard, Stderr: h.t.Output(), Getenv: cli.NoEnvironment}
	go func() { ended <- run(ctx, a, append([]string{"serve"}, args...)) }()
	h.stop = func() {
		cancel()
		h.stop = func() {}
		if code := <-ended; code != 0 {
			h.t.Errorf("serve: exit %d", code)
		}
	}
}

// expect runs a command line on the host, and checks its exit code and a part of its output.
func (h *testHost) expect(line string, code int, part string) string {
	h.t.Helper()
	var out bytes.Buffer
	a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: cli.NoEnvironment, Installed: h.Installation}
	if got := run(h.t.Context(), a, split(line)); got != code || !strings.Contains(out.String(), part) {
		h.t.Fatalf("%s: exit %d, want %d and %q in:\n%s", line, got, code, part, &out)
	}
	return out.String()
}

func (h *testHost) configText() string {
	text, err := os.ReadFile(h.Config)
	if err != nil {
		h.t.Fatal(err)
	}
	return string(text)
}

func TestSetup(t *testing.T) {
	first, second, third := newTestHost(t), newTestHost(t), newTestHost(t)
	first.expect("setup", 0, "1 of the 3 members")
	if text := first.configText(); !strings.HasPrefix(text, "# Ours.\n") || !strings.Contains(text, "low-disk = 1 # small\n") || !strings.Contains(text, first.Data) {
		t.Error(text)
	}
	first.expect("whoami", 0, "administrator")
	first.expect("whoami --timeout 1ms --server 127.0.0.1:1", cli.ExitNoQuorum, "127.0.0.1:1")
	first.expect("config check "+first.Config, 0, "is valid")
	first.expect("setup", cli.ExitRefused, "member 1 already")

	invitation := regexp.MustCompile(`pqjoin1\w+`).FindString(first.expect("member add", 0, "serve --join"))
	second.expect("setup --join "+invitation, 0, "This host is member 2")
	second.expect("member list", 0, first.http)
	_ = filepath.WalkDir(filepath.Dir(second.Config), func(path string, _ fs.DirEntry, _ error) error {
		if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(invitation)) {
			t.Errorf("%s has the invitation", path)
		}
		return nil
	})

	before := third.configText()
	third.expect("setup --join "+invitation, cli.ExitRefused, "invitation")
	if third.configText() != before {
		t.Errorf("a failed setup has left %s", third.configText())
	}
	invitation = regexp.MustCompile(`pqjoin1\w+`).FindString(second.expect("member add", 0, "serve --join"))
	third.expect("setup --join "+invitation, 0, "printq printer add")
	first.expect("printer add usb /dev/usb/lp0 --server "+first.Data, cli.ExitUsage, "'file:/dev/usb/lp0?member=N'")

	first.stop()
	first.serve("--data", first.Data)
	first.expect("whoami --server "+first.http, 0, "from")

	// A member that has lost its disk must not found a second cluster.
	first.stop()
	if err := os.RemoveAll(first.Data); err != nil {
		t.Fatal(err)
	}
	first.expect("serve --config "+first.Config, cli.ExitUsage, "member replace")
}

func TestSetupProblems(t *testing.T) {
	for _, c := range []struct {
		name    string
		prepare func(*testHost)
		line    string
		code    int
		want    string
	}{
		{"no package", func(h *testHost) { h.User = "no-such-user" }, "setup", cli.ExitError, "install the deb or rpm"},
		{"no systemd", func(h *testHost) { h.noSystem = true }, "setup", 0, "-- printq serve --config"},
		{"failed start", func(h *testHost) { h.broken = errors.New("failed") }, "setup", cli.ExitError, "the cause"},
		{"empty invitation", func(*testHost) {}, "setup --join=", cli.ExitUsage, "pqjoin1"},
		{"port", func(*testHost) {}, "setup --address 127.0.0.1:8631", cli.ExitUsage, "without a port"},
		{"unknown key", func(h *testHost) { writeFile(h.t, h.Config, "zones = 'a'") }, "setup", cli.ExitUsage, `"zone"`},
		{"founder", func(h *testHost) { writeFile(h.t, h.Config, "id = 2") }, "setup", cli.ExitUsage, "has id, cluster or join"},
		{"relative", func(h *testHost) { writeFile(h.t, h.Config, "data = 'd'") }, "setup", cli.ExitUsage, "absolute"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := newTestHost(t)
			c.prepare(h)
			h.expect(c.line, c.code, c.want)
		})
	}
}

// The host has no systemd, so no member runs, and the address is never taken or dialed.
func TestSetupSharedAddress(t *testing.T) {
	h := newTestHost(t)
	h.noSystem = true
	h.expect("setup --shared-address 198.51.100.10", cli.ExitUsage, "in none of its subnets")
	h.expect("setup --shared-address ::1", cli.ExitUsage, "IPv4")
	h.expect("setup", 0, "member 1")
	if _, err := os.Stat(h.DropIn); err == nil {
		t.Error("the service has capabilities without a shared address")
	}

	own := ownAddress(t)
	shared := own.Addr().Next()
	if !own.Contains(shared) {
		shared = own.Addr().Prev()
	}
	line := "setup --shared-address " + shared.String()
	h.expect(line, cli.ExitUsage, "listens only on")
	writeFile(t, h.Config, strings.Replace(h.configText(), h.http, ":8631", 1))
	h.expect("setup --shared-address "+own.Addr().String(), cli.ExitUsage, "own address")
	h.expect(line+" --address other", cli.ExitRefused, "member 1 already")
	h.expect(line, 0, "member 1")
	if dropIn, _ := os.ReadFile(h.DropIn); !bytes.Contains(dropIn, []byte("CAP_NET_RAW")) || !strings.Contains(h.configText(), shared.String()) {
		t.Errorf("the drop-in is %q, and the configuration %q", dropIn, h.configText())
	}

	h.expect("setup --shared-address=", 0, "member 1")
	h.expect("config check "+h.Config, 0, "is valid")
	if _, err := os.Stat(h.DropIn); err == nil || strings.Contains(h.configText(), shared.String()) {
		t.Errorf("the address or its capabilities remain: %s", h.configText())
	}
}

// ownAddress returns an address of this host whose subnet has room for another.
func ownAddress(t *testing.T) netip.Prefix {
	all, _ := net.InterfaceAddrs()
	for _, a := range all {
		if p, _ := netip.ParsePrefix(a.String()); p.Addr().Is4() && p.Addr().IsGlobalUnicast() && p.Bits() < 31 {
			return p
		}
	}
	t.Skip("needs an IPv4 subnet")
	return netip.Prefix{}
}

// printer add names the steps that are still missing before the installed member can use a port.
func TestAddPort(t *testing.T) {
	testsize.NeedFull(t, "it starts a member twice")
	h := newTestHost(t)
	h.sandbox = true
	h.expect("setup", 0, "printq printer add")
	h.expect("status", 0, "one member is a valid setup")
	const add = "printer add till /dev/absent/lp0 --kind receipt --dry-run"
	h.expect(add, cli.ExitUsage, `device-path = ["/dev/absent/lp0"]\n' | sudo tee -a `+h.Config)
	h.expect("printer add till /dev/absent/lp0?baud=x", cli.ExitUsage, "baud")

	original := h.configText()
	writeFile(t, h.Config, original+"device-path = '/srv/trays'")
	h.expect(add, cli.ExitUsage, `device-path = ["/srv/trays", "/dev/absent/lp0"]`)
	writeFile(t, h.Config, original+"device-path = ['/dev/absent']")
	h.sandbox = false
	h.expect(add, cli.ExitUsage, "1. Restart the member")

	h.stop()
	h.serve("--config", h.Config)
	h.expect("printers --server "+h.Data, 0, "")
	h.expect(add, 0, "file:/dev/absent/lp0?member=1&speaks=escpos")
	h.expect(add, 0, "/dev/absent/lp0 does not exist")
	h.expect("printer add .till /dev/absent/lp0", cli.ExitUsage, "use a name such as")
	h.sandbox = true
	h.expect(add, cli.ExitUsage, "1. Give the service access")
}
