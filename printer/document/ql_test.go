package document

import (
	"errors"
	"io"
	"strings"
	"testing"

	"printq/printer/language"
)

func TestQLDocuments(t *testing.T) {
	const label = "\x00\x00\x1b@\x1biz\x4e\x0b\x3e\x1d\x01\x00\x00\x00\x00\x00g\x00\x02\x1a\x0c"
	read := func(data string) (Found, error) {
		_, found, err := Read(strings.NewReader(data), Hints{Edition: layersEdition, Speaks: []string{language.QL, OctetStream}}, io.ReadAll)
		return found, err
	}
	if f, err := read(label + "\x0c" + label + "\x1a"); err != nil || f.Info != (Info{Format: language.QL, Pages: 2, Units: 2}) || !f.Separable || f.RawQL {
		t.Errorf("two labels: %+v, %v", f, err)
	}
	for data, want := range map[string]string{
		label:                  "ends inside label 1",
		label + "\x0c\x1bi":    "ends inside label 2",
		label + label + "\x1a": "label 1 is incomplete at byte 24",
		label + "\x0c\x1biX":   "command (1B 69 58) at byte 23",
	} {
		if _, err := read(data); !errors.Is(err, ErrUnreadable) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", data, err, want)
		}
	}
	for _, data := range []string{label, label + "\x0c" + label + "\x1a"} {
		if _, f, err := Read(strings.NewReader(data), Hints{Edition: layersEdition, Declared: language.QL}, io.ReadAll); err != nil || f.Units != 1 || f.Separable || !f.RawQL {
			t.Errorf("for an unknown printer: %+v, %v", f, err)
		}
	}
	for _, other := range []string{"^XA^FDa^FS^XZ", "\x1b@a\n\x1dV\x00"} {
		if _, err := read(other); !errors.Is(err, ErrUnreadable) {
			t.Errorf("%q is not refused: %v", other, err)
		}
	}
}

// Members that know only edition 5 cannot split a job of the QL-700's driver.
func TestQL700Driver(t *testing.T) {
	const label = "\x1biz\x86\x0a\x3e\x00\x01\x00\x00\x00\x00\x00\x1bid\x23\x00\x1biJ\x01g\x11\x01\xf0"
	for _, edition := range []uint32{5, 6} {
		_, found, err := Read(strings.NewReader(label+"\x0c"+label+"\x1a"), Hints{Edition: edition, Speaks: []string{language.QL, OctetStream}}, io.ReadAll)
		if accepted := err == nil && found.Units == 2; accepted != (edition == 6) {
			t.Errorf("edition %d: %d units, %v", edition, found.Units, err)
		}
	}
}
