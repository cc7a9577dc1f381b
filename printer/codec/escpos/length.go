package escpos

import (
	"cmp"
	"strings"
)

// Prefixes begin the commands: DLE, ESC, FS and GS.
const Prefixes = "\x10\x1b\x1c\x1d"

// Length returns the length of a command, including its data, in which any bytes may occur. at returns the command's byte at an
// offset, or 0 if it does not have it. It is not asked for bytes after the command.
func Length(at func(offset int64) int64) (n int64, known bool) {
	c := command{byte: at}
	n = c.length()
	return n, !c.unknown
}

type command struct {
	byte    func(at int64) int64
	unknown bool
}

func (c *command) word(at int64) int64 { return c.byte(at) | c.byte(at+1)<<8 }

// terminated returns the length of a command whose data begins at an offset and ends with NUL.
func (c *command) terminated(at int64) int64 {
	for c.byte(at) != 0 {
		at++
	}
	return at + 1
}

// fixed lists the commands by their bytes of parameters. Unknown commands are taken to have none.
var fixed = map[byte][9]string{
	0x10: {1: "\x04\x05"},
	0x1b: {0: "\f2<@LSimvq", 1: " !%-3=?AEGJKMRTUVadertu{+", 2: "$\\cBf", 3: "p7", 8: "W"},
	0x1c: {0: "&.", 1: "!-CW", 2: "Sp?"},
	0x1d: {0: "\f:<c", 1: "!/BEHITabfhjrw|", 2: "$LPW\\", 3: "^z", 4: "g"},
}

func (c *command) length() int64 {
	name := string([]byte{byte(c.byte(0)), byte(c.byte(1))})
	switch name {
	case "\x10\x04": // a status; those of ink, the peeler and the interface have a second parameter
		if n := c.byte(2); n == 7 || n == 8 || n == 18 {
			return 4
		}
	case "\x10\x14": // by function: the buzzer, a status, clearing the buffers; else a pulse or switching off
		return cmp.Or(map[int64]int64{3: 8, 7: 4, 8: 10}[c.byte(2)], 5)
	case "\x1b(", "\x1c(", "\x1d(":
		return 5 + c.word(3)
	case "\x1d8": // large graphics
		return 7 + c.word(3) + c.word(5)<<16
	case "\x1dv", "\x1dQ": // a raster image
		return 8 + c.word(4)*c.word(6)
	case "\x1d*": // an image to store
		return 4 + 8*c.byte(2)*c.byte(3)
	case "\x1b*": // an image in columns of 8 or 24 dots
		if c.byte(2) >= 32 {
			return 5 + 3*c.word(3)
		}
		return 5 + c.word(3)
	case "\x1dD": // a logo as a BMP file, which has its size after the letters BM
		return 9 + c.word(11) + c.word(13)<<16
	case "\x1cg": // the user's memory: functions 1 and 3 write it, the others read it
		if c.byte(2)&1 == 1 {
			return 10 + c.word(8)
		}
		return 10
	case "\x1cq": // logos
		n := int64(3)
		for range c.byte(2) {
			n += 4 + 8*c.word(n)*c.word(n+2)
		}
		return n
	case "\x1b&": // glyphs
		n := int64(5)
		for range c.byte(4) - c.byte(3) + 1 {
			n += 1 + c.byte(2)*c.byte(n)
		}
		return n
	case "\x1bD": // tabs
		return c.terminated(2)
	case "\x1dk": // a barcode
		if c.byte(2) < 'A' {
			return c.terminated(3)
		}
		return 4 + c.byte(3)
	case "\x1dV": // a cut, from A on after a feed
		if c.byte(2) < 'A' {
			return 3
		}
		return 4
	}
	for n, names := range fixed[name[0]] {
		if strings.IndexByte(names, name[1]) >= 0 {
			return 2 + int64(n)
		}
	}
	c.unknown = true
	return 2
}
