package text

import (
	"bytes"
	"sort"
	"strings"

	"printq/printer/internal/lineprinter"
	"printq/printer/render/failure"
)

type style = lineprinter.Style

// A span is a part of the text that has a style. Its ends are offsets in bytes.
type span struct {
	start, end int32
	style
}

const (
	maxSpans   = 2 << 20
	maxPrinted = 3 * maxSize // bytes of a text in UTF-8, with its tabs expanded
)

// print sets the text and its spans to what a line printer makes of data.
func (d *Document) print(data []byte) (*lineprinter.Summary, error) {
	var text strings.Builder
	text.Grow(len(data))
	full := func() bool { return text.Len() > maxPrinted || len(d.spans) > maxSpans }
	options := lineprinter.Options{Charset: d.paper.Charset, ASA: d.paper.ASA}
	summary, err := lineprinter.Print(bytes.NewReader(data), int64(len(data)), options, func(piece string, s style) {
		if full() {
			return
		}
		start := text.Len()
		text.WriteString(compose(piece))
		if s != (style{}) {
			d.spans = append(d.spans, span{int32(start), int32(text.Len()), s})
		}
	})
	if full() {
		return nil, failure.TooLong
	}
	// Blank lines at the end begin no page. On a roll, they feed the paper.
	d.text = text.String()
	if trimmed := strings.TrimRight(d.text, "\n"); d.paper.Height != 0 || strings.HasSuffix(trimmed, "\f") {
		d.text = trimmed
	}
	return summary, err
}

// styles returns the style of each character of the line at an offset, or nil if all are plain.
func (d *Document) styles(line string, offset int) (all []style) {
	spans := d.spans[sort.Search(len(d.spans), func(i int) bool { return int(d.spans[i].end) > offset }):]
	if len(spans) == 0 || int(spans[0].start) >= offset+len(line) {
		return nil
	}
	for i := range line {
		if len(spans) > 0 && int(spans[0].end) <= offset+i {
			spans = spans[1:]
		}
		var s style
		if len(spans) > 0 && int(spans[0].start) <= offset+i {
			s = spans[0].style
		}
		all = append(all, s)
	}
	return all
}

// boldShift is how much wider the strokes of bold letters are, in units.
const boldShift = 130

// restrike goes over a word that has been drawn, and adds the styles of its characters.
func (k *ink) restrike(put stamp, w *word, styles []style, x, y float64) {
	left := 0
	strike := func(r rune, at int) {
		k.draw(put, k.shaper.word([]rune{r}, k.shaper.choose(r, -1), false), x+float64(left+at)*k.unit, y)
	}
	for i, g := range w.glyphs {
		s := styles[g.index]
		if s.Bold {
			k.draw(put, &word{face: w.face, glyphs: w.glyphs[i : i+1]}, x+boldShift*k.unit, y)
		}
		for at := 0; s.Underline && at < g.width; at += column {
			strike('_', at)
		}
		if s.Over != 0 && g.width > 0 {
			strike(s.Over, 0)
		}
		left += g.width
	}
}
