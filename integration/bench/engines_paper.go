//go:build unix

package main

import (
	"bytes"
	"fmt"
	"image"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"printq/integration/emulator"
	"printq/integration/paper"
	"printq/printer/render/rendertest"
)

// A numbered is a kind of document whose pages show consecutive numbers.
type numbered struct {
	make    func(first, pages int) []byte
	driver  []string     // arguments of lpadmin, if the document has to be rendered
	prepare func() error // is called before make; may be nil

	forPrintq func(first, pages int) []byte // replaces make, for documents that a raw CUPS queue cannot print; may be nil
	quantity  int                           // how often the printer repeats each page; 0: it prints once
}

var (
	numberedZPL      = numberedBy("^XA^FO50,60^A0N,50,50^FDSheet %d.^FS^XZ\n")
	numberedQL       = numberedBy("\x1b@\x1biz\x4e\x0b\x3e\x1d\x0f\x01\x00\x00\x00\x00" + strings.Repeat("g\x00\x5a"+strings.Repeat("\x00", 90), 270) + "g\x00\x5aSheet %083d.\x1a")
	numberedText     = numberedBy("Sheet %d.\n\f")
	numberedReceipts = numberedBy("\x1b@Sheet %d.\n" + strings.Repeat("1 coffee    2.50\n", 19) + "\x1dV\x00")
	numberedStar     = numberedBy("\x1b*rAb\x0a\x00Sheet %03d." + strings.Repeat("b\x48\x00"+strings.Repeat("\x55", 72), 600) + "\x1b*rB")
	numberedPairs    = numbered{make: numberedBy("^XA^FO50,60^A0N,50,50^FDSheet %d.^FS^PQ2^XZ\n").make, quantity: 2}
	numberedRecalls  = numbered{make: func(first, pages int) []byte {
		return append([]byte("^XA^DFR:TAG.ZPL^FS^FO50,60^A0N,50,50^FN1^FS^XZ\n"), numberedBy("^XA^XFR:TAG.ZPL^FS^FN1^FDSheet %d.^FS^XZ\n").make(first, pages)...)
	}}
	numberedSheets = numbered{make: numberedText.make, forPrintq: codedPDF}
	mixedLabels    = numbered{make: numberedZPL.make, forPrintq: func(first, pages int) []byte {
		if first%2 == 0 {
			return codedPDF(first, pages)
		}
		return numberedZPL.make(first, pages)
	}}
	numberedPDF = numbered{make: codedPDF, driver: slices.Concat(zebra.driver, []string{"-o", "print-scaling-default=fit"})}

	sheetNumber = regexp.MustCompile(`Sheet (\d+)\.`)
	zplHexField = regexp.MustCompile(`\^GFA,\d+,\d+,([1-9]\d*),([^:^][^^]*)`)
	zplDownload = regexp.MustCompile(`~DG[^,]*,\d+,([1-9]\d*),([^^]*)`)
)

func numberedBy(format string) numbered {
	return numbered{make: func(first, pages int) (data []byte) {
		for i := range pages {
			data = fmt.Appendf(data, format, first+i)
		}
		return data
	}}
}

func codedPDF(first, pages int) []byte {
	var numbers []int
	for i := range pages {
		numbers = append(numbers, first+i)
	}
	return rendertest.Coded(numbers...)
}

// check returns an error unless each sheet has come out once, whole and in order. received is all that the printer was sent.
func (r engineRow) check(out []emulator.Page, received []byte) error {
	if len(out) != r.sheets() {
		return fmt.Errorf("%d sheets have come out, want %d", len(out), r.sheets())
	}
	graphics := zplDownload.FindAllSubmatch(received, -1) // CUPS downloads one before each label
	for i, sheet := range out {
		got, whole := 0, false
		if m := sheetNumber.FindAllSubmatch(sheet.Data, -1); m != nil {
			got, _ = strconv.Atoi(string(m[0][1]))
			whole = len(m) == 1
		} else if len(graphics) == len(out) {
			width, _ := strconv.Atoi(string(graphics[i][1]))
			got, whole = rendertest.ReadCode(decodeGraphic(graphics[i][2], 8*width))
		} else if bands := zplHexField.FindAllSubmatch(sheet.Data, -1); bands != nil {
			width, _ := strconv.Atoi(string(bands[0][1]))
			var data []byte
			for _, band := range bands {
				data = append(data, band[2]...)
			}
			got, whole = rendertest.ReadCode(decodeGraphic(data, 8*width))
		} else if picture, err := paper.Picture(sheet.Data); err == nil {
			got, whole = rendertest.ReadCode(picture)
		}
		if !whole || sheet.Torn {
			return fmt.Errorf("sheet %d is torn or unreadable: %.80q", i+1, sheet.Data)
		}
		page := i / max(r.document.quantity, 1)
		if want := page/(r.pages*r.copies)*r.pages + page%r.pages + 1; got != want {
			return fmt.Errorf("sheet %d shows page %d, want %d", i+1, got, want)
		}
	}
	return nil
}

// decodeGraphic decodes the run-length encoded hexadecimal data of ZPL's ~DG, as far as CUPS uses it. The width is in dots.
func decodeGraphic(data []byte, width int) *image.Gray {
	var dots []byte
	count := 0
	for _, c := range data {
		switch digit := strings.IndexByte("0123456789ABCDEF", c); {
		case digit >= 0:
			for i := range 4 * max(count, 1) {
				dots = append(dots, byte(digit>>(3-i%4)&1)-1) // a set bit is black
			}
			count = 0
		case 'G' <= c && c <= 'Y':
			count += int(c - 'F')
		case 'g' <= c && c <= 'z':
			count += 20 * int(c-'f')
		case c == ',': // the rest of the line is white
			dots = append(dots, bytes.Repeat([]byte{0xff}, width-len(dots)%width)...)
		case c == ':' && len(dots) >= width: // the last line again
			dots = append(dots, dots[len(dots)-width:]...)
		}
	}
	return &image.Gray{Pix: dots, Stride: width, Rect: image.Rect(0, 0, width, len(dots)/width)}
}
