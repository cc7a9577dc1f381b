package fpdf

import (
	"bytes"
	"errors"
	"math"
)

// PDFium shows black ink as it looks on a press: a warm, dark gray. A printer would halftone that gray, or mix it from all its toners.

// SolidBlack makes a newly started PDFium convert the black of DeviceCMYK like DeviceGray. It takes the same implementation as [Open].
//
// It changes PDFium's conversion table, so it also applies to images, patterns and annotations. All mixtures with black are darkened in
// proportion, which keeps photos free of steps. Colors without black do not change.
func SolidBlack(implementation any) error {
	const (
		steps      = 9                          // for each ink, 32 apart; black varies fastest
		start      = "\xff\xff\xff\xe1\xe2\xe4" // RGB for no ink, and for the first step of black
		staticData = 3 << 20
	)
	data, _ := memoryOf(implementation).Read(0, staticData)
	at := bytes.Index(data, []byte(start))
	if at < 0 {
		return errors.New("PDFium's table for CMYK was not found")
	}
	table := data[at:][:3*steps*steps*steps*steps]
	onlyBlack := [3 * steps]byte(table)
	for i, shade := range table {
		gray := max(0, 0xff-32*(i/3%steps))
		table[i] = byte(min(gray, int(shade)*gray/int(onlyBlack[i%len(onlyBlack)])))
	}
	return nil
}

// correctBlack covers the objects that SolidBlack misses: those whose black ink is converted by an ICC profile, or by a separation's
// own function.
func (d *Document) correctBlack() {
	if d.plainBlack {
		return
	}
	d.plainBlack = true
	var last handle // neighbors share their colors
	d.walk(anyObject, func(o object) {
		colors := d.peek(o.handle + colorsAt)
		if colors == last {
			return
		}
		last = colors
		for i, paint := range [...]handle{fillAt, strokeAt} {
			c := d.inkColor(o.handle, paint)
			if onlyBlack := c.used == blackPlate || c.black == 1; onlyBlack && c.family != deviceCMYK {
				d.poke(colors+rgbAt+4*handle(i), 0x010101*handle(math.Round(0xff*(1-c.black))))
				d.plainBlack = false
			}
		}
	})
}
