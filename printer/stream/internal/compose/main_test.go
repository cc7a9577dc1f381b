package compose_test

import (
	"testing"

	"printq/printer/stream/internal/streamtest"
)

func TestMain(m *testing.M) { streamtest.Main(m) }
