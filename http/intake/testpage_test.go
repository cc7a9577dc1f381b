package intake

import (
	"strings"
	"testing"
)

func TestTestPage(t *testing.T) {
	page := string(TestPage("office"))
	for line := range strings.SplitSeq(page, "\r\n") {
		if len(line) > 32 || strings.Contains(line, "works") {
			t.Errorf("too wide for a receipt, or promises too much: %q", line)
		}
	}
}
