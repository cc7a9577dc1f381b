package printers

import (
	"testing"

	"printq/queue"
)

func TestDefaultThatIsNotOffered(t *testing.T) {
	s := &queue.Settings{
		Offers:   map[string]string{"print-color-mode": "monochrome", "media": "iso_a4_210x297mm", "sides": "one-sided"},
		Defaults: map[string]string{"print-color-mode": "color", "media": "custom_a4_210x297mm", "number-up": "2"},
	}
	if got := settingWarnings(s); len(got) != 0 {
		t.Errorf("without enforce: %v", got)
	}
	s.Enforce = "offers"
	const want = "the default print-color-mode=color is not offered, so jobs get monochrome: offer it, or change the default"
	if got := settingWarnings(s); len(got) != 1 || got[0].Message != want {
		t.Errorf("got %v, want %q", got, want)
	}
}
