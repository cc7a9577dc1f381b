package encode

import (
	"bufio"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	known "printq/printer/language"
	"printq/printer/render/raster"
)

// pwg writes PWG raster.
type pwg struct{ Setup }

func newPWG(s Setup) (language, error) { return pwg{s}, nil }

func (pwg) header() []byte { return []byte(raster.PWGSync) }
func (pwg) footer() []byte { return nil }

func (l pwg) page(w *bufio.Writer, p *picture, back bool) {
	if back {
		p.turn(l.Setup)
	}
	h := raster.PWGHeader{
		HWResolution:  [2]uint32{uint32(l.DPI), uint32(l.DPI)},
		MediaPosition: uint32(mediaPosition(l.Source)),
		NumCopies:     1,
		PageSize:      [2]uint32{uint32(known.Dots(l.Width, 72)), uint32(known.Dots(l.Height, 72))},
		Width:         uint32(p.width),
		Height:        uint32(p.height),
		BitsPerColor:  8,
		BitsPerPixel:  uint32(8 * p.depth),
		BytesPerLine:  uint32(p.width * p.depth),
		ColorSpace:    raster.SGray,
		NumColors:     uint32(p.depth),

		TotalPageCount:     uint32(l.Pages),
		CrossFeedTransform: sign(p.mirrored),
		FeedTransform:      sign(p.upsideDown),
		ImageBox:           [4]uint32{0, 0, uint32(p.width), uint32(p.height)},
		AlternatePrimary:   0xffffff, // white, as CUPS has it
		PrintQuality:       uint32(l.Quality),
	}
	if l.Color {
		h.ColorSpace = raster.SRGB
	}
	if l.twoSided() {
		h.Duplex = 1
	}
	if l.Sides == shortEdge {
		h.Tumble = 1
	}
	copy(h.PwgRaster[:], "PwgRaster")
	copy(h.PageSizeName[:63], l.Media) // a zero byte ends each text
	copy(h.MediaType[:63], l.Type)
	_ = binary.Write(w, binary.BigEndian, &h)
	rasterLines(w, p)
}

// namedPositions are the first values of media-source in the order of MediaPosition (PWG 5102.4).
var namedPositions = []string{
	"auto", "main", "alternate", "large-capacity", "manual", "envelope", "disc", "photo", "hagaki", "main-roll",
	"alternate-roll", "top", "middle", "bottom", "side", "left", "right", "center", "rear", "by-pass-tray",
}

// mediaPosition returns the number of a media-source, or 0 (auto) if it has none.
func mediaPosition(source string) int {
	kind, number, _ := strings.Cut(source, "-")
	switch n, _ := strconv.Atoi(number); {
	case kind == "tray" && 1 <= n && n <= 20:
		return 19 + n
	case kind == "roll" && 1 <= n && n <= 10:
		return 39 + n
	}
	return max(0, slices.Index(namedPositions, source))
}

// appleTypes are the values of media-type in the order of their numbers in Apple raster.
var appleTypes = []string{
	"auto", "stationery", "transparency", "envelope", "cardstock", "labels", "stationery-letterhead", "disc",
	"photographic-matte", "photographic-satin", "photographic-semi-gloss", "photographic-glossy", "photographic-high-gloss", "other",
}

func sign(turned bool) int32 {
	if turned {
		return -1
	}
	return 1
}

// turn orients a picture for the back of a sheet as the printer wants it, like CUPS.
func (p *picture) turn(s Setup) {
	switch long := s.Sides == longEdge; s.Back {
	case "flipped":
		p.mirrored, p.upsideDown = !long, long
	case "rotated":
		p.mirrored, p.upsideDown = long, long
	case "manual-tumble":
		p.mirrored, p.upsideDown = !long, !long
	}
}

// rasterLines writes the lines of a page in PWG raster or Apple raster. Each is preceded by the number of its repetitions.
func rasterLines(w *bufio.Writer, p *picture) {
	var packed []byte
	for y := 0; y < p.height; {
		n := p.repeated(y, 256)
		packed = packRaster.pack(append(packed[:0], byte(n-1)), p.line(y), p.depth)
		_, _ = w.Write(packed)
		y += n
	}
}

// apple writes Apple raster.
type apple struct{ Setup }

func newApple(s Setup) (language, error) { return apple{s}, nil }

func (l apple) header() []byte {
	return binary.BigEndian.AppendUint32([]byte(raster.AppleSync), uint32(l.Pages))
}

func (apple) footer() []byte { return nil }

func (l apple) page(w *bufio.Writer, p *picture, back bool) {
	if back {
		p.turn(l.Setup)
	}
	h := raster.AppleHeader{
		BitsPerPixel:  uint8(8 * p.depth),
		ColorSpace:    raster.AppleSGray,
		Duplex:        1,
		Quality:       uint8(l.Quality),
		MediaType:     uint8(max(0, slices.Index(appleTypes, l.Type))),
		MediaPosition: uint8(mediaPosition(l.Source)),
		Width:         uint32(p.width),
		Height:        uint32(p.height),
		Resolution:    uint32(l.DPI),
	}
	if l.Color {
		h.ColorSpace = raster.AppleSRGB
	}
	switch l.Sides {
	case shortEdge:
		h.Duplex = 2
	case longEdge:
		h.Duplex = 3
	}
	_ = binary.Write(w, binary.BigEndian, &h)
	rasterLines(w, p)
}
