package gray

import (
	"flag"
	"os"
	"testing"

	"printq/integration/internal/harness"
)

var program = flag.String("program", "", "the members run this `binary`, such as an earlier release, except where clocks are set")

func TestMain(m *testing.M) {
	_ = flag.Set("test.parallel", "12") // these clusters are nearly idle; the command line is parsed later, and wins
	os.Exit(harness.IsolatedMain(m))
}
