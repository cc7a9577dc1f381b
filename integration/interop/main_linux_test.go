package interop

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"

	"printq/integration/internal/harness"
)

// isolatedVariable is set in the process that has its own network namespace.
const isolatedVariable = "PRINTQ_TEST_ISOLATED"

// errNotIsolated says why this process is on the machine's network. No program may be started then.
var errNotIsolated error

func TestMain(m *testing.M) {
	if os.Getenv(isolatedVariable) != "" {
		os.Exit(harness.Main(m))
	}
	code, err := runIsolated()
	if err != nil {
		errNotIsolated = err
		code = m.Run()
	}
	os.Exit(code)
}

// runIsolated runs the test binary again in a new network namespace, and returns its exit code.
func runIsolated() (int, error) {
	// Download any missing modules while there is a network.
	if out, err := exec.Command("go", "list", "printq/cmd/printq").CombinedOutput(); err != nil {
		return 0, fmt.Errorf("go list: %w: %s", err, out)
	}
	runtime.LockOSThread() // only this thread and its children enter the namespace
	if err := syscall.Unshare(syscall.CLONE_NEWNET); err != nil {
		return 0, fmt.Errorf("create a network namespace, which takes root: %w", err)
	}
	if err := exec.Command("ip", "link", "set", "lo", "up").Run(); err != nil {
		return 0, fmt.Errorf("bring up loopback (Debian: iproute2): %w", err)
	}
	cmd := exec.Command(os.Args[0], os.Args[1:]...)
	cmd.Env = append(os.Environ(), isolatedVariable+"=1")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	harness.KillWithParent(cmd)
	if err := cmd.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "isolated tests:", err)
		return 1, nil
	}
	return 0, nil
}
