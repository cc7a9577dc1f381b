package harness

import (
	"testing"

	"printq/internal/connect"
)

// FreeAddrs reserves n TCP addresses on loopback until the test ends.
func FreeAddrs(t *testing.T, n int) []string {
	t.Helper()
	return connect.PortsForTest(t, n)
}
