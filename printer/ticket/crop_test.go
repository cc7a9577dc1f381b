package ticket

import (
	"strings"
	"testing"

	"printq/printer/document"
)

func TestCropToLabelNeedsItsEdition(t *testing.T) {
	warnings := func(value string, edition uint32) []Warning {
		return Assign(Options{Crop: value}, Document{Format: document.PDF, Edition: edition}, Device{Renders: true}).Warnings
	}
	if w := warnings("label", 6); len(w) != 1 || !strings.HasSuffix(w[0].Message, "before the upgrade that added it") {
		t.Errorf("crop=label in edition 6: %+v", w)
	}
	if w := append(warnings("label", 7), warnings("ink", 6)...); len(w) != 0 {
		t.Errorf("needless warnings: %+v", w)
	}
}
