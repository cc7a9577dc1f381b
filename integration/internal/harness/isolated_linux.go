package harness

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
)

// isolatedVariable is set in the process that has its own network namespace.
const isolatedVariable = "PRINTQ_TEST_ISOLATED"

// errNotIsolated says why this process is on the machine's network.
var errNotIsolated = errors.New("TestMain does not call IsolatedMain")

// IsolatedMain is Main in a network namespace of its own, which has only loopback. Where none can be made, the tests run on the
// machine's network, and NeedIsolation skips them.
func IsolatedMain(m *testing.M) int {
	if os.Getenv(isolatedVariable) != "" {
		errNotIsolated = nil
		return Main(m)
	}
	code, err := runIsolated()
	if err != nil {
		errNotIsolated = err
		return Main(m)
	}
	return code
}

// NeedIsolation skips a test that must not run on the machine's network, or fails it if PRINTQ_NETWORK=required.
func NeedIsolation(t *testing.T) {
	t.Helper()
	if errNotIsolated != nil {
		Missing(t, "PRINTQ_NETWORK", errNotIsolated.Error())
	}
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
	KillWithParent(cmd)
	if err := cmd.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "isolated tests:", err)
		return 1, nil
	}
	return 0, nil
}
