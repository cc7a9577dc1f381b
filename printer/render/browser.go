package render

import (
	"image"
	"slices"
	"strings"

	"printq/internal/texts"
	"printq/printer/render/internal/display"
)

const (
	// In the text of Safari's PDFs, another character can stand for the colon.
	dateAndTime = `\d+[./-] ?\d+[./-] ?\d+\.?,? (?:\pL\pL ?)?\d+\S\d\d(?: ?(?i:[ap]\.? ?m\.?))?`
	pageURL     = `(?:https?|file|blob|about|data):\S+`
	pageOfPages = `\d+ ?\S+ ?\d+`
)

// A browser describes the PDFs of one browser.
type browser struct {
	// The entry key of their information dictionary begins with name.
	key, name string
	// The group in header is the beginning of the document's title. A program that drives a browser can put its own text there.
	header, footer texts.Regexp
}

var browsers = []browser{
	{"Creator", "Mozilla Firefox", wholeLine(`().*` + pageURL), wholeLine(pageOfPages + ` ` + dateAndTime)},
	{"Creator", "Safari", wholeLine(`(.*?)…? ?` + dateAndTime), wholeLine(pageURL + ` \pL+ ` + pageOfPages)},
	{"Producer", "Skia/PDF", wholeLine(dateAndTime + `(?: (.*?)…?)?`), wholeLine(pageURL + ` ?\d+/\d+`)}, // Chrome; last, because other browsers may use Skia too
}

func wholeLine(pattern string) texts.Regexp { return texts.LazyRegexp(`^` + pattern + `$`) }

// browserBody returns the part of a page's picture between the header and the footer that a browser has added, or else all of it.
// The page must be the one that was drawn last, and scale is in pixels per point.
func (e *engine) browserBody(picture *image.Gray, scale float64) image.Rectangle {
	d, isPDF := e.pages.(*pdf)
	if !isPDF {
		return picture.Rect
	}
	i := slices.IndexFunc(browsers, func(b browser) bool { return strings.HasPrefix(d.content.Info(b.key), b.name) })
	if i < 0 {
		return picture.Rect
	}
	height := picture.Rect.Dy()
	// outerLine returns the text of the first line of ink from an edge, and the blank row that ends it.
	outerLine := func(edge, step int) (text string, end int) {
		const margin, tallest = 20 * millimeter, 12 // points
		inked := 0
		for n := range min(int(margin*scale), height) {
			y := edge + n*step
			if !display.Darker(picture, image.Rect(0, y, picture.Rect.Dx(), y+1), nearWhite).Empty() {
				inked++
			} else if 0 < inked && float64(inked) <= tallest*scale {
				inner := float64(height-y)/scale - float64(step) // with the baseline of letters that end above it
				return d.content.TextBetween(float64(height-edge)/scale, inner), y
			}
		}
		return "", edge
	}
	header, top := outerLine(0, 1)
	footer, bottom := outerLine(height-1, -1)
	title := browsers[i].header().FindStringSubmatch(header)
	if title == nil || !strings.HasPrefix(d.content.Info("Title"), title[1]) || !browsers[i].footer().MatchString(footer) {
		return picture.Rect
	}
	return image.Rect(0, top, picture.Rect.Dx(), bottom)
}
