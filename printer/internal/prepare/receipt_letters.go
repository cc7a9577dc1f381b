package prepare

import (
	"context"
	"image"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/image/draw"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"

	"printq/printer/codec/escpos"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/text"
	"printq/printer/ticket"
	"printq/queue"
)

// A receipt printer does not read UTF-8. A letter that one of its code pages has is sent in that page, and so keeps the printer's font and
// styles. Other letters are sent as an image within their line.

// The size of a character of the usual font, in dots.
const letterWidth, letterHeight = 12, 24

// A letterConverter rewrites the text of one receipt document.
type letterConverter struct {
	renderer *render.Renderer
	isStar   bool
	columns  int // in a line

	out    []byte
	page   int // the index of the selected code page; -1: the printer's own
	column int // the next one in the line
	wide   int // the columns that a character takes
}

// convertLetters returns a receipt whose UTF-8 is converted, or the same receipt if it is not in UTF-8.
func convertLetters(ctx context.Context, q *Request, receipt []byte) ([]byte, error) {
	w := q.Work
	c := &letterConverter{renderer: q.Host.Renderer, isStar: w.Format != document.ESCPOS, columns: q.Target.Columns, page: -1, wide: 1}
	if w.Edition < queue.TextEdition || ticket.Options(w.Options).Asks(ticket.Raw) || q.Target.Stores {
		return receipt, nil
	}
	if is, _ := escpos.IsUTF8(receipt, document.NextCommand(w.Format)); !is {
		return receipt, nil
	}
	for part, isText := range escpos.Parts(receipt, document.NextCommand(w.Format)) {
		if !isText {
			c.command(string(part))
		} else if err := c.text(ctx, []rune(norm.NFC.String(string(part)))); err != nil {
			return nil, err
		}
	}
	if c.page >= 0 && c.column == 0 { // a reset would discard an unfinished line
		c.out = append(c.out, escpos.Reset...)
	}
	return c.out, nil
}

// command copies a command, and follows its effect on the line.
func (c *letterConverter) command(command string) {
	c.out = append(c.out, command...)
	switch name, last := command[:min(2, len(command))], int(command[len(command)-1]); {
	case name == escpos.Reset:
		c.page, c.column, c.wide = -1, 0, 1
	case escpos.SelectsDefault(command):
		c.page = -1
	case slices.Contains([]string{"\n", "\f", "\x1bd", "\x1bJ", "\x1dV"}, name):
		c.column = 0
	case name == "\x1b!":
		c.wide = 1 + last>>5&1
	case name == "\x1d!":
		c.wide = 1 + last>>4&7
	case c.isStar && (name == "\x1bW" || name == "\x1bi"):
		c.wide = 1 + last&7
	}
}

// text converts the characters between two commands.
func (c *letterConverter) text(ctx context.Context, letters []rune) error {
	letters = slices.DeleteFunc(letters, func(r rune) bool { return r == '\ufeff' })
	for len(letters) > 0 {
		if c.put(letters[0]) {
			letters = letters[1:]
			continue
		}
		if c.column+c.wide*columnsOf(letters[0]) > c.columns { // a printer would cut the image off
			c.command("\n")
		}
		n, columns := c.wordsAt(letters)
		if err := c.putImage(ctx, string(letters[:n]), columns); err != nil {
			return err
		}
		letters = letters[n:]
	}
	return nil
}

// put sends a character in a code page, and reports whether one has it.
func (c *letterConverter) put(r rune) bool {
	if unicode.Is(unicode.Zs, r) && columnsOf(r) == 1 { // such as the narrow space in a French price
		r = ' '
	}
	b := byte(r)
	if r >= utf8.RuneSelf {
		page := c.pageWith(r)
		if page < 0 {
			return false
		}
		c.selectPage(page)
		b, _ = escpos.CodePages[page].EncodeRune(r)
	}
	if c.column += c.wide; c.column > c.columns {
		c.column = c.wide
	}
	c.out = append(c.out, b)
	return true
}

// pageWith returns the index of a code page that has a character, preferably the selected one, or -1.
func (c *letterConverter) pageWith(r rune) int {
	has := func(p escpos.CodePage) bool {
		_, ok := p.EncodeRune(r)
		return ok
	}
	if c.page >= 0 && has(escpos.CodePages[c.page]) {
		return c.page
	}
	return slices.IndexFunc(escpos.CodePages, has)
}

func (c *letterConverter) selectPage(page int) {
	switch p := escpos.CodePages[page]; {
	case page == c.page:
	case c.isStar:
		c.out = append(c.out, 0x1b, 0x1d, 't', p.Star)
	default: // FS . ends the Chinese mode in which many printers start
		c.out = append(c.out, 0x1c, '.', 0x1b, 't', p.Epson)
	}
	c.page = page
}

// wordsAt returns how many letters one image has, and their columns. It includes single spaces, so that words keep their order in a
// script that runs from right to left.
func (c *letterConverter) wordsAt(letters []rune) (n, columns int) {
	used := 0
	for i, r := range letters {
		used += columnsOf(r)
		isSpace := r == ' ' && i > 0 && letters[i-1] != ' '
		if i > 0 && (r < utf8.RuneSelf && !isSpace || c.column+c.wide*used > c.columns) {
			break
		}
		if !isSpace {
			n, columns = i+1, used
		}
	}
	return n, max(1, columns)
}

func columnsOf(r rune) int {
	switch kind := width.LookupRune(r).Kind(); {
	case unicode.In(r, unicode.Mn, unicode.Cf):
		return 0
	case kind == width.EastAsianWide, kind == width.EastAsianFullwidth:
		return 2
	}
	return 1
}

// putImage sends words as an image in columns of 24 dots, which a printer places like characters.
func (c *letterConverter) putImage(ctx context.Context, words string, columns int) error {
	picture, err := c.draw(ctx, words, columns)
	if err != nil {
		return err
	}
	dots := c.wide * picture.Rect.Dx()
	bits := make([]byte, dots*letterHeight/8)
	for x := range dots {
		for y := range letterHeight {
			if picture.GrayAt(x/c.wide, y).Y < 0xa0 {
				bits[(x*letterHeight+y)/8] |= 0x80 >> (y % 8)
			}
		}
	}
	command := "\x1b*\x21"
	if c.isStar {
		command = "\x1bX"
	}
	c.out = append(append(c.out, command...), byte(dots), byte(dots>>8))
	c.out = append(c.out, escpos.WithoutCommands(bits)...)
	c.column += c.wide * columns
	return nil
}

// draw renders words with one pixel for each dot.
func (c *letterConverter) draw(ctx context.Context, words string, columns int) (*image.Gray, error) {
	const dpi = 72
	if c.renderer == nil {
		return nil, ErrOptions
	}
	d := c.renderer.Document(strings.NewReader(words), int64(len(words)))
	d.Format, d.Label = document.Text, true
	d.Paper = text.Paper{
		Edition: 1, Width: float64(2 * (columns + 1) * letterWidth), Height: letterHeight, CPI: dpi / letterWidth, LPI: dpi / letterHeight,
	}
	if _, err := d.Inspect(ctx); err != nil {
		return nil, err
	}
	drawn, err := d.Draw(ctx, 1, render.Look{DPI: dpi, Gray: true})
	if err != nil {
		return nil, err
	}
	return fitInk(drawn.(*image.Gray), columns*letterWidth), nil
}

// fitInk returns the columns of a picture that have ink, in the middle of the given width. Ink that is wider is narrowed.
func fitInk(picture *image.Gray, dots int) *image.Gray {
	left, right := picture.Rect.Dx(), 0
	for i, shade := range picture.Pix {
		if shade < 0xff {
			left, right = min(left, i%picture.Stride), max(right, i%picture.Stride+1)
		}
	}
	fitted := image.NewGray(image.Rect(0, 0, dots, letterHeight))
	draw.Draw(fitted, fitted.Rect, image.White, image.Point{}, draw.Src)
	margin := max(0, dots-(right-left)) / 2
	draw.ApproxBiLinear.Scale(fitted, image.Rect(margin, 0, min(dots, margin+right-left), letterHeight), picture, image.Rect(left, 0, right, letterHeight), draw.Src, nil)
	return fitted
}
