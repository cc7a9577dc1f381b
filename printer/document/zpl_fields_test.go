package document

import (
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"
)

var labelFieldCases = []struct {
	zpl  string
	unit int
	want []string
}{
	{"^XA^FDone^FS^XZ\r\n^xa^fo1,1^fdtwo, 2^fs\r\n^BC^FV0042^FS^FD^FS^xz^XA^FDthree^FS^XZ", 2, []string{"two, 2", "0042"}},
	{"^XA^FDone^FS^XZ", 2, nil},
	{"^XA^CI28^FH^FDZo_C3_AB_^FS^FDa_41^FS^FH\\^FD\\41\\&B^FS^XZ", 1, []string{"Zoë_", "a_41", "A B"}},
	{"^XA^FD5 \xe6g^FS^CI27^FD5 \xb5g^FS^XZ", 1, []string{"5 µg", "5 µg"}},
	{"^XA^CI33^XZ^XA^FD\xc4\xe0^FS^XZ", 2, []string{"Да"}},
	{"^XA^CC++FDa^b+FS+SN007,1,Y+FS+XZ", 1, []string{"a^b", "007"}},
	{"^XA^GFB,5,5,1,^FDno^FS^FDyes^XZ", 1, []string{"yes"}},
	{"^XA^CI28^FD" + strings.Repeat("é", 200) + "^FS^XZ", 1, []string{strings.Repeat("é", 62)}},
	{"^XA" + strings.Repeat("^FDx^FS", 99) + "^XZ", 1, slices.Repeat([]string{"x"}, maxLabelFields)},
}

func TestLabelFields(t *testing.T) {
	for _, c := range labelFieldCases {
		got, _, err := LabelFields(0, iotest.OneByteReader(strings.NewReader(c.zpl)), c.unit)
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("label %d of %q: %q, %v; want %q", c.unit, c.zpl, got, err, c.want)
		}
	}
}

func FuzzLabelFields(f *testing.F) {
	for _, c := range labelFieldCases {
		f.Add(c.zpl, c.unit)
	}
	f.Fuzz(func(t *testing.T, zpl string, unit int) {
		got, _, err := LabelFields(0, strings.NewReader(zpl), unit)
		if err != nil || len(got) > maxLabelFields || !utf8.ValidString(strings.Join(got, " ")) {
			t.Errorf("%q, %v", got, err)
		}
	})
}
