package texts

import (
	"bytes"
	"testing"
	"time"
)

func TestDuration(t *testing.T) {
	for text, hours := range map[string]float64{
		"0": 0, "0d": 0, "90m": 1.5, "-1h": -1, "168h0m0s": 168, "7d": 168, "1w": 168, "1W": 168, "1.5d": 36, "1w2d3h30m": 219.5,
		" 7 Days ": 168, "1 week 12 hours": 180, "30min": 0.5, "24H": 24, "65535d": 65535 * 24,
	} {
		if d, err := Duration(text); d.Hours() != hours || err != nil {
			t.Errorf("%q: %v, %v; want %v hours", text, d, err, hours)
		}
	}
	for _, text := range []string{"", "7", "d", "1M", "1 month", "1y", "1,5d", "1.2.3d", "-1d", "7d x", "20000w", "10000w10000w"} {
		if d, err := Duration(text); err == nil {
			t.Errorf("%q is read as %v", text, d)
		}
	}
}

func TestText(t *testing.T) {
	for _, saved := range []string{
		"a\né\n", "a\r\né\r\n", "a\ré\r", "\ufeffa\né\n", "\ufeffa\r\n\ufeffé\r\n",
		"\xff\xfea\x00\r\x00\n\x00\xe9\x00\r\x00\n\x00", "\xfe\xff\x00a\x00\n\x00\xe9\x00\n",
	} {
		if got := Saved([]byte(saved)); string(got) != "a\né\n" {
			t.Errorf("%q is read as %q", saved, got)
		}
	}
	const password = "head://h \xe9"
	if got := Saved([]byte(password)); string(got) != password {
		t.Errorf("%q became %q", password, got)
	}
}

func FuzzTyped(f *testing.F) {
	for _, seed := range []string{"1w 2.5d", "-3h", "\xff\xfea\x00\r\x00", "\ufeffa\r\n"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, s string) {
		d, err := Duration(s)
		if want, strict := time.ParseDuration(s); strict == nil && (d != want || err != nil) || strict != nil && d < 0 {
			t.Errorf("Duration: %v, %v", d, err)
		}
		if text := Saved([]byte(s)); bytes.ContainsRune(text, '\r') || 2*len(text) > 3*len(s)+6 {
			t.Errorf("Text: %q", text)
		}
	})
}
