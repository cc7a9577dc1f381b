// Package picture turns bitmaps into the items of a display list, with no more pixels than paper shows.
package picture

import (
	"image"

	"printq/printer/render/internal/baseline"
	"printq/printer/render/internal/display"
)

const (
	// A printer's halftone shows photoPPI pixels per inch, except at sharp edges. Gradients need only SmoothPPI.
	photoPPI, SmoothPPI = 300, 150
	// CoarsePPI is the resolution below which the pixels of a photo show as squares.
	CoarsePPI = 100
)

// A Place says where a picture goes, and what the printer takes.
type Place struct {
	// The picture is flipped upside down, then turned clockwise by 0 to 3 quarters, and then stretched to fill Box.
	Flipped bool
	Turns   int
	Box     image.Rectangle
	Clip    display.Clip // its Box is on the sheet, and not empty
	DPI     int
	Color   bool
	JPEG    bool // the printer takes JPEG, and the picture was one
	Room    int  // how many bytes the images may have
}

// Dots returns the size of Box along the picture's own width and height.
func (p Place) Dots() image.Point {
	if p.Turns%2 == 1 {
		return image.Pt(p.Box.Dy(), p.Box.Dx())
	}
	return p.Box.Size()
}

// PPI returns the lower one of the resolutions that a picture of that size has on paper.
func (p Place) PPI(size image.Point) int {
	return min(share(size.X, p.DPI, p.Dots().X), share(size.Y, p.DPI, p.Dots().Y))
}

// Pass returns an item that keeps a JPEG compressed. It refuses a resolution well above that of the printer, which would drop pixels
// instead of averaging them.
func (p Place) Pass(file []byte, size image.Point, components int) (item display.Item, ok bool) {
	dots, limit := p.Dots(), p.Clip.Box.Inset(-display.MaxOutside)
	if !p.JPEG || p.Flipped || !p.Box.In(limit) || 4*size.X > 5*dots.X || 4*size.Y > 5*dots.Y {
		return item, false
	}
	m := baseline.Clean(file, components, p.Color)
	if m == nil || m.Size != size || len(m.Data) > p.Room {
		return item, false
	}
	m.Box, m.Turns = p.Box, p.Turns
	return display.Item{Clip: p.Clip, Image: m}, true
}

// Items describes the visible part of a bitmap. It fails if that does not keep to Room and to the limits of a list.
func (p Place) Items(all Pixels) (items []display.Item, ok bool) {
	visible := []display.Item{{Clip: display.Clip{Box: p.Clip.Box.Intersect(p.Box).Sub(p.Box.Min)}}}
	if visible[0].Clip.Box.Empty() {
		return nil, true
	}
	display.Turn(visible, p.Box.Size(), (4-p.Turns)%4)
	part := stretch(visible[0].Clip.Box, p.Dots(), all.Size).Inset(-1).Intersect(image.Rectangle{Max: all.Size})
	area := stretch(part, all.Size, p.Dots())
	if area.Empty() || !area.In(visible[0].Clip.Box.Inset(-display.MaxOutside)) {
		return nil, false
	}
	p.JPEG = p.JPEG && p.PPI(all.Size) >= CoarsePPI // larger pixels would show the loss
	c := cutter{Place: p, all: all.part(part, p.Flipped, p.Color).reduced(area.Size()), area: area, coarse: p.PPI(all.Size) < SmoothPPI}
	if items, ok = c.cut(); !ok {
		return nil, false
	}
	display.Turn(items, p.Dots(), p.Turns)
	for i := range items {
		m := items[i].Image
		m.Box = m.Box.Add(p.Box.Min)
		if m.Depth == 0 {
			items[i] = display.Item{Color: [3]byte{0xff, 0xff, 0xff}, Path: display.Box(m.Box)}
		}
		items[i].Clip = p.Clip
	}
	return items, ok
}

// stretch returns where a part of a rectangle is after the rectangle has got another size.
func stretch(r image.Rectangle, from, to image.Point) image.Rectangle {
	return image.Rect(share(r.Min.X, to.X, from.X), share(r.Min.Y, to.Y, from.Y), share(r.Max.X, to.X, from.X), share(r.Max.Y, to.Y, from.Y))
}
