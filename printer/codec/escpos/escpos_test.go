package escpos

import (
	"slices"
	"strings"
	"testing"
)

func readAll(text string) (answers []Answer) {
	for r := NewReader(strings.NewReader(text)); ; {
		a, err := r.Next()
		if err != nil {
			return answers
		}
		answers = append(answers, a)
	}
}

func TestReader(t *testing.T) {
	id, well := Answer{Kind: Processed, ID: "a2 ~"}, Answer{Kind: RealTime, Byte: 0x12}
	for text, want := range map[string][]Answer{
		"7\"a2 ~\x00":              {id},
		"7\"a\x132\x11 ~\x00":      {id}, // XOFF and XON
		"_TM-T20\x007\"a2 ~\x00":   {{Kind: Text, ID: "TM-T20"}, id},
		"_7\"a2 ~\x00":             {id}, // after a torn block
		"7\"a2\x00":                nil,
		"7\"a2 ~":                  nil,
		"7!11000000\x00":           {{Kind: Switch, Byte: 0xc0}}, // Epson's example
		"7!00000001\x00":           {{Kind: Switch, Byte: PowerOnNotice}},
		"_;1\x00":                  {{Kind: PowerOn}}, // after noise
		"7\"ab;1\x00":              {{Kind: Processed, ID: "ab;1"}},
		"7!0000001\x00":            nil,
		"7!00000021\x00":           nil,
		"_\x12":                    {well},
		"\x10\x00\x12":             {well}, // after a torn automatic status
		"\x03\x12":                 {{Kind: InOrder, Byte: 3}, well},
		"\x14\x00\x03\x0f":         {{Kind: Automatic, Status: Status{PaperLow: true}}},
		"\x38\x00\x0c\x00":         {{Kind: Automatic, Status: Status{CoverOpen: true, NoPaper: true}}},
		"\x18\x08\x00\x00\xff\x12": {{Kind: Automatic, Status: Status{Fault: true}}, well},
	} {
		if got := readAll(text); !slices.Equal(got, want) {
			t.Errorf("%q: got %+v, want %+v", text, got, want)
		}
	}
}

// No garbage makes the reader invent an ID, or miss one that follows a few NULs.
func FuzzReader(f *testing.F) {
	f.Add("\x12\x10\x00\x00\x00_EPSON\x007\"abcd\x00")
	f.Add("\x107\"")
	f.Fuzz(func(t *testing.T, text string) {
		id := NewID()
		text += "\x00\x00\x007\"" + id + "\x00"
		answers, plain := readAll(text), strings.NewReplacer("\x11", "", "\x13", "").Replace(text)
		for _, a := range answers {
			if a.Kind == Processed && !strings.Contains(plain, "7\""+a.ID+"\x00") {
				t.Errorf("invented %q", a.ID)
			}
		}
		if len(answers) == 0 || answers[len(answers)-1].ID != id {
			t.Errorf("missed %q: %+v", id, answers)
		}
	})
}

func TestCuts(t *testing.T) {
	for said, want := range map[string]int64{
		"_0\x00": 0, "_120\x00": 120, "_4294967\x11296\x00": 1 << 32,
		"_\x00": -1, "_12345678901\x00": -1, "_1.00\x00": -1, "_+1\x00": -1, "_TM-T20\x00": -1, "\x37\x221234\x00": -1,
	} {
		a, err := NewReader(strings.NewReader(said)).Next()
		if n, ok := a.Cuts(); err != nil || ok != (want >= 0) || ok && int64(n) != want {
			t.Errorf("%q is the count %d (%v, %v), want %d", said, n, ok, err, want)
		}
	}
}
