package star

import "strings"

// A form describes the commands that consist of a prefix, one of some letters, and parameters.
type form struct {
	prefix, letters string
	size            int    // without the data
	unit            int64  // if not 0, the last two parameters count data in units of this many bytes
	end             string // if not empty, data follows up to this byte
	image           bool   // it prints something other than text
}

const esc, escGS = "\x1b", "\x1b\x1d"

// forms has the common commands. The first one that fits applies.
var forms = []form{
	{letters: "bk", size: 3, unit: 1, image: true}, // a row, in raster mode only
	{prefix: esc, letters: "@EFGHMOP0145:g\x0e\x14", size: 2},
	{prefix: esc, letters: " $%-/IJNQRUW_adhjlz\x06\x0c", size: 3},
	{prefix: esc, letters: "is\x07\x1e", size: 4},
	{prefix: esc, letters: "BD", size: 2, end: "\x00"},
	{prefix: esc, letters: "b", size: 6, end: "\x1e", image: true},
	{prefix: esc, letters: "KL", size: 4, unit: 1, image: true},
	{prefix: esc, letters: "X", size: 4, unit: 3, image: true},
	{prefix: esc, letters: "k", size: 4, unit: 24, image: true},
	{prefix: esc + "\x1c", letters: "p", size: 5, image: true},
	{prefix: esc + "*r", letters: "ABCRab", size: 4},
	{prefix: esc + "*r", letters: "DEFKPQTVYemt", size: 4, end: "\x00"},
	{prefix: escGS, letters: "at", size: 4},
	{prefix: escGS, letters: "ARc", size: 5},
	{prefix: escGS, letters: "\x03\x07", size: 6},
	{prefix: escGS, letters: "\x19", size: 7},
	{prefix: escGS, letters: ")", size: 6, unit: 1},
	{prefix: escGS, letters: "S", size: 9, image: true},
	{prefix: escGS + "y", letters: "S", size: 6}, // QR codes
	{prefix: escGS + "yD", letters: "1", size: 8, unit: 1},
	{prefix: escGS + "y", letters: "P", size: 4, image: true},
	{prefix: escGS + "xS", letters: "0", size: 8}, // PDF417
	{prefix: escGS + "x", letters: "S", size: 6},
	{prefix: escGS + "x", letters: "D", size: 6, unit: 1},
	{prefix: escGS + "x", letters: "P", size: 4, image: true},
}

// formOf returns the form of the command that begins with c. Its size exceeds the length of c if that is too short to tell,
// and is 0 for an unknown command.
func formOf(c string) form {
	for _, f := range forms {
		if strings.HasPrefix(f.prefix, c) {
			return form{size: len(c) + 1}
		} else if strings.HasPrefix(c, f.prefix) && strings.IndexByte(f.letters, c[len(f.prefix)]) >= 0 {
			return f
		}
	}
	return form{}
}

// dataSize returns how many bytes follow the parameters with which c ends.
func (f form) dataSize(c string) int64 {
	word := func(at int) int64 { return int64(c[at]) | int64(c[at+1])<<8 }
	if strings.HasPrefix(c, escGS+"S") {
		return word(4) * word(6)
	}
	return f.unit * word(len(c)-2)
}
