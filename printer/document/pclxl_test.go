package document

import (
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"printq/printer/codec/pjl"
)

// xl returns a session of PCL XL with a page for each number of copies. Its values and data are full of the operator EndPage.
func xl(order binary.AppendByteOrder, copies ...uint16) string {
	u16 := func(n uint16) string { return string(order.AppendUint16(nil, n)) }
	ends := func(n int) string { return strings.Repeat("\x44", n) }
	doc := map[bool]string{true: "(", false: ")"}[order == binary.BigEndian] + " HP-PCL XL;2;0;Comment DDD\r\n\xd1" + ends(4) + "\xf8\x89\x41"
	for _, n := range copies {
		doc += "\x43 \xc5" + ends(4) + "\xf8\x44\xe1" + ends(8) + "\xf9" + ends(2) + "\xc9\xc1" + u16(258) + ends(516) + "\xf8\xab\xc8\xc0\x02" + ends(2) +
			"\xf8\xab\xb1\xfa" + string(order.AppendUint32(nil, 300)) + ends(291) + pjl.UEL + "\xb1\xfb\x03" + ends(3) + "\xc1" + u16(n) + "\xf8\x31\x44"
	}
	return doc + "\x42"
}

func TestPCLXLPages(t *testing.T) {
	const enter, end = pjl.UEL + "@PJL ENTER LANGUAGE = PCLXL\r\n", pjl.UEL + "@PJL EOJ\r\n" + pjl.UEL
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		three := xl(order, 1, 1, 1)
		for name, c := range map[string]struct {
			doc   string
			pages uint32
		}{
			"bare":                 {three, 3},
			"in PJL":               {enter + three + end, 3},
			"two jobs":             {enter + three + end + enter + xl(order, 1) + end, 4},
			"copies of a page":     {xl(order, 1, 2, 1), 0},
			"256 copies":           {xl(order, 256), 0},
			"copies in PJL":        {pjl.UEL + "@PJL SET QTY=2\n" + enter + three + end, 0},
			"copies of a next job": {three + pjl.UEL + "@PJL SET COPIES=2\n" + enter + three, 0},
			"cut short":            {three[:len(three)-1], 0},
			"cut in its data":      {three[:len(three)-100] + end, 0},
			"another language":     {three + pjl.UEL + "@PJL ENTER LANGUAGE=PCL\nText\f", 0},
			"an unknown tag":       {strings.Replace(three, "\x43 ", "\x43\xfe", 1), 0},
			"a stored page":        {strings.Replace(three, "\x43 ", "\x5e\x43", 1), 0},
			"a maker's data":       {strings.Replace(three, "\x43 ", "\x43\xc0\x02\xf8\x92\x46\x44\x43", 1), 0},
		} {
			_, got, err := Read(strings.NewReader(c.doc), on(PCLXL).latest(), func(r io.Reader) ([]byte, error) { return io.ReadAll(iotest.OneByteReader(r)) })
			if want := (Info{PCLXL, c.pages, 1}); err != nil || got.Info != want || got.Separable {
				t.Errorf("%s, %v: got %v, want %v: %v", name, order, got.Info, want, err)
			}
		}
		if got := mustRead(t, enter+three, on(PCL).as(PCL).latest()); got.Info != (Info{PCL, 3, 1}) {
			t.Errorf("declared as PCL, %v: %v", order, got.Info)
		}
		if got := mustRead(t, enter+three, on(PCLXL)); got.Info != (Info{PCLXL, 0, 1}) {
			t.Errorf("edition 1, %v: %v", order, got.Info)
		}
	}
}
