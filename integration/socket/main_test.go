package socket

import (
	"fmt"
	"os"
	"testing"

	"printq/integration/internal/harness"
)

func TestMain(m *testing.M) {
	if what := os.Getenv(senderOf); what != "" {
		fmt.Fprintln(os.Stderr, sender(what))
		os.Exit(0)
	}
	os.Exit(harness.Main(m))
}
