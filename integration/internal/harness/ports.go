package harness

import (
	"testing"

	"printq/internal/connect/freeport"
)

// FreeAddrs reserves n TCP addresses on loopback until the test ends.
func FreeAddrs(t *testing.T, n int) []string {
	t.Helper()
	return freeport.ForTest(t, n)
}
