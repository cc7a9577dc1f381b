package render

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// The test runs itself with the capabilities of a service that has a shared address. Its child reports what it has inherited.
func TestChildInheritsNoCapabilities(t *testing.T) {
	const marker = "PRINTQ_TEST_AMBIENT"
	if os.Getenv(marker) != "" {
		_, err := start(t.Context(), []string{"/bin/sh", "-c", "grep CapAmb /proc/self/status >&2"})
		if err == nil || !strings.Contains(err.Error(), "CapAmb:\t0000000000000000") {
			t.Fatal(err)
		}
		return
	}
	service := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	service.Env = append(os.Environ(), marker+"=1")
	service.SysProcAttr = &syscall.SysProcAttr{AmbientCaps: []uintptr{unix.CAP_NET_ADMIN, unix.CAP_NET_RAW}}
	out, err := service.CombinedOutput()
	if service.ProcessState == nil {
		t.Skipf("needs CAP_NET_ADMIN and CAP_NET_RAW: %v", err)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
