package escpos

import (
	"bytes"
	"strings"
)

// An Effect is what a character or a command of a receipt language does.
type Effect int

const (
	Formats Effect = iota // it feeds, cuts, asks for a status, or changes how the receipt looks
	Prints                // it is a visible character, an image or a barcode
	Pulses                // it opens a cash drawer
	Other                 // it is unknown, or may change the printer beyond this receipt
)

// formatting lists the commands that affect only the current receipt, by their prefix.
var formatting = map[byte]string{
	0x10: "\x04",
	0x1b: "\f !$%&(*+-23?@ABDEGJKLMRSTUVW\\adeimrtuv{",
	0x1c: "!&-.CSW",
	0x1d: "\f!$*BHILPTVW\\abfhrw",
}

// Next returns the size and the effect of the character or command with which p begins. A truncated command has the size of p.
func Next(p []byte) (size int, effect Effect) {
	switch {
	case p[0] > ' ':
		return 1, Prints
	case strings.IndexByte(Prefixes, p[0]) < 0, len(p) == 1:
		return 1, Formats
	}
	n, _, _ := measure(p)
	size = int(min(n, int64(len(p))))
	c := string(p[:min(size, 9)])
	is := func(name string) bool { return bytes.HasPrefix(p, []byte(name)) }
	isColumns := is("\x1d(L") && strings.HasPrefix(c[min(size, 5):], "0q")
	switch {
	case is("\x1bp"), is("\x10\x14\x01"):
		return size, Pulses
	case prints(c) && !is("\x1d(A"): // GS ( A is a self-test
		return size, Prints
	case isRaster(c), isColumns, is("\x1d(k"), is("\x1d(H"), is(Select), strings.IndexByte(formatting[p[0]], p[1]) >= 0:
		return size, Formats
	}
	return size, Other
}

// WithoutCommands changes a pixel wherever an image contains the beginning of a real-time command: DLE with EOT, ENQ or DC4.
// Printers obey these inside of images, too. One of them opens the cash drawer.
func WithoutCommands(image []byte) []byte {
	for i := 1; i < len(image); i++ {
		if b := image[i]; image[i-1] == 0x10 && (b == 0x04 || b == 0x05 || b == 0x14) {
			image[i] |= 0x02
		}
	}
	return image
}
