package dialect

import (
	"testing"

	"printq/printer/codec/escpos"
)

func TestReceiptState(t *testing.T) {
	for answers, want := range map[string]string{
		"\x12\x12": "", "\x1a\x12": "", "\x16\x72": "cover-open", "\x32\x12": "media-empty", "\x12\x7e": "media-empty",
		"\x52\x12": "other", "\x12\x1e": "media-low-warning",
	} {
		s := ReceiptState(escpos.ParseStatus(answers[0], answers[1]))
		if s.Reason() != want || s.Stopped() != (want != "" && want != "media-low-warning") {
			t.Errorf("%q: got %+v, want %q", answers, s, want)
		}
	}
}
