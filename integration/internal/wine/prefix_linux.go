package wine

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// A Prefix stands for one Windows computer, with its own drive C:, registry and services. Drive Z: is the root directory of Linux.
// A new prefix has no COM or LPT port that can be opened.
type Prefix struct {
	harness.Launcher
	Dir string

	t        *testing.T
	shutDown func()
}

// New starts a prefix. All of its processes are killed when the test ends.
func New(t *testing.T) *Prefix {
	t.Helper()
	return NewOn(t, harness.NewLauncher(t))
}

// NewOn is like [New], but uses the network namespace of a launcher.
func NewOn(t *testing.T, l harness.Launcher) *Prefix {
	t.Helper()
	Need(t)
	p := &Prefix{Launcher: l, Dir: t.TempDir(), t: t, shutDown: func() {}}
	// The libraries take 600 MB, so they are linked. The registry changes, so it is copied.
	const clone = `cp -al "$0/drive_c" "$1"; cp -a "$0"/*.reg "$0/.update-timestamp" "$0/dosdevices" "$1"`
	must(t, run(exec.Command("sh", "-ec", clone, template(), p.Dir)))
	t.Cleanup(func() { p.shutDown() })
	p.Reboot()
	return p
}

// Reboot kills all processes of the prefix, and starts its automatic services. It unplugs all ports.
func (p *Prefix) Reboot() {
	p.t.Helper()
	p.shutDown()
	// Wine's server leaves its parent. This shell ends the server when its input closes, even if the test binary is killed.
	guard := p.command(context.Background(), "sh", "-c", "read _; wineserver --kill; wineserver --wait")
	guard.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // to survive Ctrl-C
	input, err := guard.StdinPipe()
	must(p.t, err)
	must(p.t, guard.Start())
	p.shutDown = func() { input.Close(); _ = guard.Wait() }

	// The first program starts the services. One of them links this machine's real ports, which no test may open.
	const boot = `wineserver --persistent; wine cmd /c exit; rm -f "$WINEPREFIX"/dosdevices/com* "$WINEPREFIX"/dosdevices/lpt*`
	if err := p.Do(p.command(p.t.Context(), "sh", "-ec", boot).Run); err != nil {
		p.t.Fatalf("start Wine: %v", err)
	}
}

// orphan matches a connection in the output of ss that only Wine's server has open.
var orphan = regexp.MustCompile(`users:\(\("wineserver[^()]*\)\)`)

// CloseOrphans ends the TCP connections of killed programs, as Windows does. The server of Wine 8.0 sometimes keeps one open forever,
// which blocks a printer. CloseOrphans then reboots the prefix.
func (p *Prefix) CloseOrphans() {
	p.t.Helper()
	for range 20 {
		if !orphan.MatchString(p.Run(exec.Command("ss", "-Htnp")).Stdout) {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	p.t.Log("restarting Wine, which has kept a connection of a killed program")
	p.Reboot()
}

// command returns a Linux command with the environment of the prefix.
func (p *Prefix) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	if canFixAddresses() {
		name, args = "setarch", append([]string{"-R", name}, args...)
	}
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Env = append(os.Environ(), "WINEPREFIX="+p.Dir, "TMPDIR="+p.Dir, "WINEDEBUG=-all", "LC_ALL=C.UTF-8", "DISPLAY=",
		"DBUS_SYSTEM_BUS_ADDRESS=disabled:", // or its drivers would exit when this machine's D-Bus stops
		// Wine must not download add-ons, change the user's menus, or use this machine's devices.
		"WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe,winebus.sys,wineusb.sys=")
	return cmd
}

// Command returns a command that runs a Windows program, such as [Program] or sc. The Linux process is the program itself, so signals
// reach it. SIGINT arrives as Ctrl-C.
func (p *Prefix) Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	return p.command(ctx, "wine", append([]string{program}, args...)...)
}

// Printq returns a command that runs printq.exe.
func (p *Prefix) Printq(ctx context.Context, args ...string) *exec.Cmd {
	return p.Command(ctx, Program(), args...)
}

// DriveC returns the Linux path of a file on drive C:.
func (p *Prefix) DriveC(elem ...string) string {
	return filepath.Join(p.Dir, "drive_c", filepath.Join(elem...))
}

// Path returns the Windows path for an absolute Linux path.
func (p *Prefix) Path(linux string) string {
	drive := "Z:"
	if rest, ok := strings.CutPrefix(linux, p.DriveC()); ok {
		drive, linux = "C:", rest
	}
	return drive + strings.ReplaceAll(linux, "/", `\`)
}

// Plug makes a pseudo-terminal appear as a port, such as COM40.
func (p *Prefix) Plug(port, terminal string) (unplug func()) {
	p.t.Helper()
	link := filepath.Join(p.Dir, "dosdevices", strings.ToLower(port))
	must(p.t, os.Symlink(terminal, link))
	return func() { must(p.t, os.Remove(link)) }
}

// canFixAddresses reports whether address randomization can be turned off. Debian's Wine has no preloader, so Linux occasionally puts
// the heap at 0x7ffe0000, which Wine needs. The program then exits with code 1 and no message.
var canFixAddresses = sync.OnceValue(func() bool { return exec.Command("setarch", "-R", "true").Run() == nil })
