package dialect

import (
	"slices"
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

func TestTSPLFileList(t *testing.T) {
	for said, want := range map[string][]bool{
		"\x1a": {false}, "0.TTF\rPRINTQ.MRK\rLOGO.BMP\r\x1a": {true}, "PRINTQ.MRK\x1a0.TTF\r\x1a": {true, false},
		"PRINT\x13Q.\x02@@@@\x03MRK\r\x1a": {true}, "PRINTQ.BAS\r\x1a": {false}, "PRINTQ.MRK\r": nil,
	} {
		var got []bool
		TSPL.Read(strings.NewReader(said), func(r Report) bool {
			if r.Marked != nil {
				got = append(got, *r.Marked)
			}
			return true
		})
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %v", said, got)
		}
	}
}

// No garbage hides the status that follows it, and a printer has stopped exactly if its reason says so.
func FuzzTSPL(f *testing.F) {
	f.Add("\x02E@@A\x03\r\n\x02@")
	f.Fuzz(func(t *testing.T, text string) {
		var last State
		TSPL.Read(strings.NewReader(text+"\x02`A@@\x03\r\n"), func(r Report) bool {
			if r.State == nil {
				return true
			}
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
