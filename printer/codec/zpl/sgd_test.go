package zpl

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func scan(pieces ...string) (values []string) {
	s := ValueScanner{Found: func(v string) { values = append(values, v) }}
	for _, p := range pieces {
		s.Write([]byte(p))
	}
	return values
}

func TestScanner(t *testing.T) {
	for sent, want := range map[string][]string{
		`"31084"`:                                {"31084"},
		"\"1\"\r\n\"?\"\"\"":                     {"1", "?", ""},
		"\x02030,0,0\x03\r\n\"7\"\x021234,0\x03": {"7"},
		"4\" label\x02030\x03\"7\"":              {"7"},
		`"` + strings.Repeat("9", 65) + `""7"`:   {"7"},
		"\"7\"\r\n?\r\nwhat?\r\n":                {"7", "?"},
		`"31`:                                    nil,
	} {
		if got := scan(sent); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", sent, got, want)
		}
	}
}

func TestParse(t *testing.T) {
	if n, ok := ParseCount("031084"); n != 31084 || !ok {
		t.Errorf("count: got %d, %v", n, ok)
	}
	if d, ok := ParseUptime("08 days 09 hours 45 mins 30 secs"); d != 201*time.Hour+45*time.Minute+30*time.Second || !ok {
		t.Errorf("uptime: got %v, %v", d, ok)
	}
	for _, bad := range []string{"", UnknownValue, "-1", "1.5", "12 INCHES", "18446744073709551615", "-1 days 00 hours 00 mins 00 secs", "00 days 02 hours"} {
		_, isCount := ParseCount(bad)
		if _, isUptime := ParseUptime(bad); isCount || isUptime {
			t.Errorf("%q is a count: %v, an uptime: %v", bad, isCount, isUptime)
		}
	}
}

func FuzzScanner(f *testing.F) {
	f.Add("\"31084\"\r\n\x02030,0\x03\"?\"", uint(3))
	f.Add(`"65535 days 255 hours 45 mins 30 secs"`, uint(9))
	f.Fuzz(func(t *testing.T, sent string, cut uint) {
		cut %= uint(len(sent) + 1)
		values := scan(sent)
		if split := scan(sent[:cut], sent[cut:]); !slices.Equal(values, split) {
			t.Fatalf("got %q at once, and %q in two writes", values, split)
		}
		for _, v := range values {
			if uptime, _ := ParseUptime(v); len(v) > maxValue || uptime < 0 || v != UnknownValue && !strings.Contains(sent, `"`+v+`"`) {
				t.Fatalf("found %q", v)
			}
		}
	})
}
