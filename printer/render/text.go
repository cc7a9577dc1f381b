package render

import (
	"image"
	"image/draw"
	"runtime"

	"printq/printer/render/failure"
	"printq/printer/render/internal/display"
	"printq/printer/render/text"
)

// A textDocument is a text that has been divided into pages.
type textDocument struct{ *text.Document }

func openText(s *source, paper text.Paper) (textDocument, error) {
	defer collectGarbage()()
	if paper == (text.Paper{}) {
		paper = text.A4
		paper.Edition = 1 // jobs always name their paper
	}
	d, err := text.Read(s, paper)
	return textDocument{d}, err
}

func (d textDocument) count() int { return d.Pages() }

func (d textDocument) size(page int) (Size, error) {
	width, height := d.Size(page)
	return Size{width, height}, nil
}

func (d textDocument) draw(page int, l Look, put sink) error {
	defer collectGarbage()()
	paper, _ := d.size(page)
	scale := l.scale(paper)
	if !fits(paper.pixels(scale), 1, maxMemory/2) {
		return failure.TooLarge
	}
	if !l.Gray {
		runtime.GC() // beside a canvas in color there is no room for the page before
	}
	gray := d.Draw(page, 72*scale)
	size := gray.Rect.Size()
	if l.Gray {
		return put(gray, 0, size)
	}
	strip := image.NewRGBA(image.Rect(0, 0, size.X, stripHeight))
	for top := 0; top < size.Y; top += stripHeight {
		draw.Draw(strip, strip.Rect, gray, image.Pt(0, top), draw.Src)
		if err := put(strip, top, size); err != nil {
			return err
		}
	}
	return nil
}

func (d textDocument) list(page int, p place, s Sheet) ([]display.Item, bool) {
	defer collectGarbage()()
	const maxLetters = 200_000
	paper, _ := d.size(page)
	scale := Look{Fit: longSide(p.page.Size())}.scale(paper)
	if !fits(paper.pixels(scale), 1, maxMemory/2) {
		return nil, false
	}
	item := display.Item{Clip: display.Clip{Box: p.clip}}
	glyphs := map[*image.Alpha]*display.Glyph{}
	ok := true
	limit, room := image.Rectangle{}.Inset(-display.MaxGlyph), display.MaxPixels/max(1, s.PerSide)
	d.Glyphs(page, 72*scale, func(mask *image.Alpha, at image.Point) {
		r := mask.Rect
		ok = ok && r.In(limit) && max(r.Dx(), r.Dy()) <= display.MaxGlyph && len(item.Letters) < maxLetters && room > 0
		if at = at.Add(p.page.Min); !ok || !r.Add(at).Overlaps(p.clip) {
			return
		}
		if _, known := glyphs[mask]; !known {
			glyphs[mask], room = display.NewGlyph(mask), room-len(mask.Pix)
		}
		if g := glyphs[mask]; g != nil {
			item.Letters = append(item.Letters, display.Letter{Glyph: g, At: at})
		}
	})
	if !ok {
		return listPicture(d.Draw(page, 72*scale), 0, false, p, s)
	}
	if item.Letters == nil {
		return nil, true
	}
	return []display.Item{item}, true
}

func (textDocument) resolution() (resolution, bool) { return resolution{}, false }

func (textDocument) close() {}
