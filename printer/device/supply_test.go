package device

import (
	"fmt"
	"strings"
	"testing"

	"printq/queue"
)

func TestLow(t *testing.T) {
	if low := LowSupplies(nil); low != nil {
		t.Errorf("a device that was never polled has %v", low)
	}
	for _, c := range []struct{ reasons, supplies, want string }{
		{"", "Black toner 11, Cyan toner -1", ""},
		{"", "Black toner 10, Cyan toner 0, Box waste-toner 5, Drum opc 60", "Black 10, Cyan 0, Box 5"},
		{"media-low-warning media-empty", "Black toner 20", ""},
		{"connecting-to-device", "Black toner 4", "Black 4"},
		{"toner-low-warning", "Black toner 4, Cyan toner 20", "Black 4"},
		{"toner-low-warning", "Black toner 25, Cyan toner 20, Drum opc 15", "Cyan 20"},
		{"toner-low-warning", "Black toner -1, Drum opc 5", "Drum 5, Black -1"},
		{"toner-low-warning", "Black toner -1, Cyan toner -1", "Toner -1"},
		{"toner-low-warning", "Black toner 26", "Toner -1"},
		{"toner-empty marker-supply-low-warning", "", "Toner -1"},
		{"marker-supply-empty-error", "Box waste-ink 20", "Ink, toner or ribbon -1"},
		{"marker-waste-almost-full-warning", "Black toner 20, Box waste-toner -1", "Box -1"},
	} {
		condition := &queue.Condition{Reasons: strings.Fields(c.reasons)}
		for text := range strings.SplitSeq(c.supplies, ",") {
			s := new(queue.Supply)
			if _, err := fmt.Sscan(text, &s.Name, &s.Type, &s.Level); err == nil {
				condition.Supplies = append(condition.Supplies, s)
			}
		}
		var low []string
		for _, s := range LowSupplies(condition) {
			low = append(low, fmt.Sprint(s.Name, " ", s.Level))
		}
		if got := strings.Join(low, ", "); got != c.want {
			t.Errorf("%q with %q: got %q, want %q", c.reasons, c.supplies, got, c.want)
		}
	}
}
