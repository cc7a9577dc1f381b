package intake

import (
	"strings"
	"testing"

	"printq/queue"
)

func TestTestPage(t *testing.T) {
	page := string(TestPage("office", queue.ConfirmVersion))
	for line := range strings.SplitSeq(page, "\r\n") {
		if len(line) > 32 || strings.Contains(line, "works") {
			t.Errorf("too wide for a receipt, or promises too much: %q", line)
		}
	}
	const older = "printq test page\r\n\r\nprinter  office\r\n\r\n!\"#$%&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNO\r\n" +
		"PQRSTUVWXYZ[\\]^_`abcdefghijklmnopqrstuvwxyz{|}~\r\n\r\nIf every line above is complete, this printer works.\r\n\f"
	if got := string(TestPage("office", queue.UsageVersion)); got != older {
		t.Errorf("the page differs from that of older members: %q", got)
	}
}
