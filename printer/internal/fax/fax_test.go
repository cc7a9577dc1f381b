package fax

import (
	"image"
	"strings"
	"testing"
)

// pack returns the bytes of a string of bits, in which / stands for an end-of-line code.
func pack(bits string) []byte {
	bits = strings.NewReplacer(" ", "", "/", "000000000001").Replace(bits)
	data := make([]byte, (len(bits)+7)/8)
	for i := range len(bits) {
		data[i/8] |= bits[i] & 1 << (7 - i%8)
	}
	return data
}

const blank, right = "1011 ", "0111 11 " // rows of 4 pixels

// What other programs write is tested in package render. These are the cases that libtiff does not write.
var cases = []struct {
	name   string
	coding Coding
	bits   string
	want   string // ? is lost
	bad    int
}{
	{"no end-of-line codes", Group3, right + blank, "..## ....", 0},
	{"none before the first row", Group3, right + "/" + blank, "..## ....", 0},
	{"long fill, and the end of the page", Group3, "/" + right + strings.Repeat("0", 99) + "/" + blank + "//////", "..## ....", 0},
	{"a short row", Group3, "/" + right + "/0111/" + blank, "..## ..## ....", 1},
	{"a long row", Group3, "/" + right + "/" + blank + "11/" + blank, "..## ..## ....", 1},
	{"noise in two dimensions", Group3TwoD, "/1" + right + "/0 00000001 /0 010 1", "..## ..## .###", 1},
	{"truncated", Group3, "/" + right, "..## ? ? ? ? ?", 5},
	{"no end of the block", Group4, "001" + right + "0001", "..## ....", 0},
	{"noise in Group 4", Group4, "1 00000001 1", ".... ? ?", 1},
	{"rows that begin at a byte", Huffman, right + "00" + blank, "..## ....", 0},
}

func TestDecode(t *testing.T) {
	for _, c := range cases {
		rows := strings.Fields(c.want)
		picture := image.NewGray(image.Rect(0, 0, 4, len(rows)))
		bad, err := Format{Coding: c.coding}.Decode(picture, pack(c.bits))
		got := strings.NewReplacer("\xff", ".", "\x00", "#").Replace(string(picture.Pix))
		if want, _, lost := strings.Cut(strings.Join(rows, ""), "?"); !strings.HasPrefix(got, want) || bad != c.bad || lost != (err != nil) {
			t.Errorf("%s: got %s, %d bad rows, %v", c.name, got, bad, err)
		}
	}
}

// FuzzDecode checks that a picture without an error has all its pixels.
func FuzzDecode(f *testing.F) {
	for _, c := range cases {
		f.Add(pack(c.bits), uint8(c.coding), uint8(4), uint8(2))
	}
	f.Fuzz(func(t *testing.T, data []byte, format, width, height uint8) {
		picture := image.NewGray(image.Rect(0, 0, int(width), int(height)))
		for i := range picture.Pix {
			picture.Pix[i] = '?'
		}
		_, err := Format{Coding(format & 3), format&4 != 0}.Decode(picture, data)
		if err == nil && strings.Contains(string(picture.Pix), "?") {
			t.Errorf("pixels were left out: %q", picture.Pix)
		}
	})
}
