package tspl

import (
	"strings"
	"testing"

	"printq/queue"
)

func TestReader(t *testing.T) {
	for status, want := range map[string]string{
		"@@@@": "", "PH@@": "", "E@@A": "media-empty", "E@@a": "cover-open", "E@@D": "marker-supply-empty", "E@@B": "media-jam",
		"E@H@": "media-jam", "E@@@": "other", "@@A@": "other", "`@@@": "paused", "L@@@": "output-area-full",
		"@A@@": "media-low-warning", "@B\x13@@": "marker-supply-low-warning",
	} {
		s, err := NewReader(strings.NewReader("TTP-244\r\x02E@\x03\x02E@@@@\x03\x02" + status + "\x03\r\n")).Next()
		if err != nil || s.Reason() != want {
			t.Errorf("%q: got %+v, %v, want %q", status, s, err, want)
		}
	}
}

// No garbage hides the status that follows it, and a printer has stopped exactly if its reason says so.
func FuzzReader(f *testing.F) {
	f.Add("\x02E@@A\x03\r\n\x02@")
	f.Fuzz(func(t *testing.T, text string) {
		var last Status
		for r := NewReader(strings.NewReader(text + "\x02`A@@\x03\r\n")); ; {
			s, err := r.Next()
			if err != nil {
				break
			}
			if last = s; s.Stopped() != queue.Blocking(s.Reason()) {
				t.Errorf("%+v has the reason %q", s, s.Reason())
			}
		}
		if last != (Status{Paused: true, PaperLow: true}) {
			t.Errorf("the last status is %+v", last)
		}
	})
}
