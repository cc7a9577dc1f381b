package lpd_test

import (
	"flag"
	"testing"
)

// TestMain runs more tests at once than there are processors, because they mostly wait. The flag -parallel still overrides that.
func TestMain(m *testing.M) {
	_ = flag.Set("test.parallel", "16")
	m.Run()
}
