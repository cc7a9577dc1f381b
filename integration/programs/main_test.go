package programs

import (
	"os"
	"testing"

	"printq/integration/internal/harness"
)

// root is the folder of the current source.
const root = "../.."

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }
