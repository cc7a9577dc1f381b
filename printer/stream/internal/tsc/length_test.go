package tsc_test

import (
	"errors"
	"testing"

	"printq/printer/document"
	"printq/printer/stream/internal/labels"
	. "printq/printer/stream/internal/streamtest"
)

// The emulator takes 0.3 s for a label of any length.
func TestTSPLBatchEndsTooSoonForItsLength(t *testing.T) {
	for size, lost := range map[string]bool{"4,2": false, "100 mm,50.5 mm": false, "800 dot,400 dot": false, "4,20": true, "100 MM, 500 MM": true} {
		WithLabelRig(t, "status=tspl", func(x *LabelRig) {
			if _, err := x.Print(document.TSPL, "SIZE "+size+"\r\nCLS\r\nPRINT 20\r\n"); errors.Is(err, labels.ErrVanished) != lost {
				t.Errorf("SIZE %s: %v", size, err)
			}
		})
	}
}
