package escpos

import "testing"

func TestRise(t *testing.T) {
	const receipt = "a\n" + Cut
	for data, want := range map[string]int{
		receipt:                               1,
		receipt + Reset + "\x1bp\x00\x19\x19": 1,
		receipt + "\n":                        1,
		"a\n\x1bi\r\n":                        1,
		receipt + "\x1bd\x03":                 1,
		receipt + "\x1bJ\x40":                 1,
		receipt + "\n" + receipt + "\n\n":     2,

		"a\n":                                    0,
		receipt + "b":                            0,
		receipt + "\nb\n":                        0,
		receipt + "\n" + Cut:                     0,
		receipt + "\n\x1bd":                      0,
		receipt + "\x1dk\x04123\x00\n":           0,
		"\x1b*\x00\x01\x00\xff" + Cut + "\n":     0, // the feed prints the image
		"\x1bLa\n\x1b\f" + Cut + "\x1b\f\x1bS\n": 0, // the page prints again
	} {
		var s Scanner
		s.Write([]byte(data))
		if got := s.Rise(); got != want {
			t.Errorf("%q raises the count by %d, want %d", data, got, want)
		}
	}
}
