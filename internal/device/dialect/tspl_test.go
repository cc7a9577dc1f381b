package dialect

import (
	"strings"
	"testing"

	"printq/queue"
)

func TestTSPL(t *testing.T) {
	for status, want := range map[string]string{
		"@@@@": "", "PH@@": "", "E@@A": "media-empty", "E@@a": "cover-open", "E@@D": "marker-supply-empty", "E@@B": "media-jam",
		"E@H@": "media-jam", "E@@@": "other", "@@A@": "other", "`@@@": "paused", "L@@@": "output-area-full",
		"@A@@": "media-low-warning", "@B\x13@@": "marker-supply-low-warning",
	} {
		var s State
		err := TSPL.Read(strings.NewReader("TTP-244\r\x02E@\x03\x02E@@@@\x03\x02"+status+"\x03\r\n"), func(r Report) bool {
			s = *r.State
			return false
		})
		if err != nil || s.Reason() != want {
			t.Errorf("%q: got %+v, %v, want %q", status, s, err, want)
		}
	}
}

// No garbage hides the status that follows it, and a printer has stopped exactly if its reason says so.
func FuzzTSPL(f *testing.F) {
	f.Add("\x02E@@A\x03\r\n\x02@")
	f.Fuzz(func(t *testing.T, text string) {
		var last State
		TSPL.Read(strings.NewReader(text+"\x02`A@@\x03\r\n"), func(r Report) bool {
			if last = *r.State; last.Stopped() != queue.Blocking(last.Reason()) {
				t.Errorf("%#v has the reason %q", last, last.Reason())
			}
			return true
		})
		if last != (State{Paused: true, Warning: Condition{"media-low-warning", "labels are near their end"}}) {
			t.Errorf("the last status is %+v", last)
		}
	})
}
