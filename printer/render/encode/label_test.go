package encode_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"os"
	"os/exec"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render/encode"
)

// A scanner reads commands and their parameters.
type scanner struct {
	t    *testing.T
	rest []byte
}

func (s *scanner) expect(command string) {
	s.t.Helper()
	rest, ok := bytes.CutPrefix(s.rest, []byte(command))
	if !ok {
		s.t.Fatalf("got %.40q, want %q", s.rest, command)
	}
	s.rest = rest
}

// scan reads a line, or what precedes another delimiter.
func (s *scanner) scan(format, delimiter string, values ...any) {
	s.t.Helper()
	line, rest, ok := bytes.Cut(s.rest, []byte(delimiter))
	if n, err := fmt.Sscanf(string(line), format, values...); !ok || n != len(values) {
		s.t.Fatalf("got %.40q, want %q, %v", line, format, err)
	}
	s.rest = rest
}

// bits reads an image with a bit for each pixel. ink is the bit of a black one.
func (s *scanner) bits(row, height int, ink byte) *image.Gray {
	s.t.Helper()
	if row < 1 || height < 1 || len(s.rest) < row*height {
		s.t.Fatalf("%d bytes for %d lines of %d", len(s.rest), height, row)
	}
	p := image.NewGray(image.Rect(0, 0, 8*row, height))
	for i := range p.Pix {
		if s.rest[i/8]>>(7-i%8)&1 != ink {
			p.Pix[i] = 0xff
		}
	}
	s.rest = s.rest[row*height:]
	return p
}

// printTSPL prints as the manual says (TSC, TSPL/TSPL2 Programming Manual, SIZE, CLS, BITMAP, PRINT).
func printTSPL(t *testing.T, data []byte) (labels []*image.Gray) {
	s := scanner{t, data}
	for len(s.rest) > 0 {
		var width, height float64
		var row, lines int
		s.scan("SIZE %f mm,%f mm", "\r\n", &width, &height)
		s.expect("CLS\r\n")
		s.expect("BITMAP 0,0,")
		s.scan("%d", ",", &row)
		s.scan("%d", ",", &lines)
		s.expect("0,") // overwrite
		labels = append(labels, s.bits(row, lines, 0))
		s.expect("\r\nPRINT 1,1\r\n")
	}
	return labels
}

// printEPL prints as the manual says (Zebra, EPL Programming Guide, N, q, GW, P).
func printEPL(t *testing.T, data []byte) (labels []*image.Gray) {
	s := scanner{t, data}
	for len(s.rest) > 0 {
		var width, row, lines int
		s.expect("\nN\n")
		s.scan("q%d", "\n", &width)
		s.expect("GW0,0,")
		s.scan("%d", ",", &row)
		s.scan("%d", ",", &lines)
		labels = append(labels, s.bits(row, lines, 0))
		if width != 8*row {
			t.Errorf("the label has %d dots, the image %d", width, 8*row)
		}
		s.expect("\nP1\n")
	}
	return labels
}

// printESCPOS prints on a roll (Epson, ESC/POS Command Reference, ESC @, GS v 0, ESC d).
func printESCPOS(t *testing.T, data []byte) []*image.Gray {
	s := scanner{t, data}
	roll := new(image.Gray)
	s.expect("\x1b@")
	for string(s.rest) != "\x1bd\x05" {
		s.expect("\x1dv0\x00")
		size := s.rest[:4]
		s.rest = s.rest[4:]
		p := s.bits(int(size[0])|int(size[1])<<8, int(size[2])|int(size[3])<<8, 1)
		roll.Pix, roll.Stride = append(roll.Pix, p.Pix...), p.Stride
		roll.Rect = image.Rect(0, 0, p.Stride, len(roll.Pix)/p.Stride)
	}
	return []*image.Gray{roll}
}

// printZPL prints with zpl-renderer-js, a package of npm.
func printZPL(t *testing.T, data []byte) (labels []*image.Gray) {
	const program = `
const {ready} = require("zpl-renderer-js")
ready.then(async ({api}) => {
	const labels = await api.zplToBase64MultipleAsync(require("fs").readFileSync(0, "utf8"), 397 / 8, 600 / 8, 8)
	console.log(labels.join("\n"))
	process.exit()
})`
	testsize.SkipQuick(t, "it runs Node.js")
	c := exec.CommandContext(t.Context(), "node", "-e", program)
	c.Stdin = bytes.NewReader(data)
	out, err := c.Output()
	if err != nil {
		if os.Getenv("PRINTQ_ZPL") == "required" {
			t.Fatal(err)
		}
		t.Skipf("node and zpl-renderer-js are needed: %v", err)
	}
	for label := range strings.FieldsSeq(string(out)) {
		p, err := png.Decode(base64.NewDecoder(base64.StdEncoding, strings.NewReader(label)))
		if err != nil {
			t.Fatal(err)
		}
		gray := image.NewGray(p.Bounds())
		draw.Draw(gray, gray.Rect, p, image.Point{}, draw.Src)
		labels = append(labels, gray)
	}
	return labels
}

// A label of 50 by 75 mm comes out as it was drawn. On a roll, its white end is left out.
func TestLabels(t *testing.T) {
	label := image.NewGray(image.Rect(0, 0, 397, 600))
	for i := range label.Pix {
		if x, y := i%label.Stride, i/label.Stride; y >= 590 || x*x/50+y/7*x%3 > 100 {
			label.Pix[i] = 0xff
		}
	}
	for _, c := range []struct {
		format string
		print  func(*testing.T, []byte) []*image.Gray
		height int
	}{
		{document.TSPL, printTSPL, 600},
		{document.EPL, printEPL, 600},
		{document.ESCPOS, printESCPOS, 590},
		{document.ZPL, printZPL, 600},
	} {
		t.Run(document.Ext(c.format), func(t *testing.T) {
			printed := c.print(t, write(t, encode.Setup{Format: c.format, DPI: 203, Width: 5000, Height: 7500}, label))
			if len(printed) != 1 || printed[0].Rect.Dy() != c.height {
				t.Fatalf("%d labels, want one with %d lines", len(printed), c.height)
			}
			for y := range c.height {
				if !bytes.Equal(printed[0].Pix[y*printed[0].Stride:][:label.Stride], label.Pix[y*label.Stride:][:label.Stride]) {
					t.Fatalf("line %d differs", y)
				}
			}
		})
	}
}

// Nothing in an image may open the cash drawer.
func TestRealTimeCommands(t *testing.T) {
	receipt := image.NewGray(image.Rect(0, 0, 40, 3))
	for i := range receipt.Pix {
		if "\x10\x14\x01\x00\x01"[i%40/8]>>(7-i%8)&1 == 0 {
			receipt.Pix[i] = 0xff
		}
	}
	data := write(t, encode.Setup{Format: document.ESCPOS, DPI: 203, Width: 500, Height: 38}, receipt)
	if !bytes.Contains(data, []byte("\x10\x16\x01\x00\x01")) || bytes.Contains(data, []byte("\x10\x14")) {
		t.Errorf("%q", data)
	}
}

func TestCut(t *testing.T) {
	for format, want := range map[string]string{document.EPL: "C\n", document.TSPL: "CUT\r\n", document.ESCPOS: "\x1dVB\x00"} {
		e, err := encode.New(encode.Setup{Format: format, DPI: 203, Width: 5000, Height: 7500, Cut: true})
		if err != nil {
			t.Fatal(err)
		}
		if got := string(e.Footer()); got != want {
			t.Errorf("%s: %q, want %q", format, got, want)
		}
	}
}
