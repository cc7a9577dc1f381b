package render

import (
	"encoding/binary"
	"fmt"
	"image"
	"io"
	"io/fs"
	"os"
	"runtime/debug"
	"time"

	"printq/printer/render/failure"
)

// Serve draws pages for a [Renderer], which has started this process with the two pipes as its standard input and output.
// The compiled PDFium is kept in the folder cache, and found there by the next process. Whoever can write there can run
// code in this process.
//
// Serve returns when in ends, which happens when the parent has died. PDFium may still be running then, and cannot be
// interrupted: the caller has to end the process. If memory is refused, the process exits with status 2, like any Go program.
func Serve(in io.Reader, out io.Writer, cache string) error {
	requests, copied := io.Pipe()
	ended := make(chan error, 2)
	go func() { ended <- serve(newPipe(requests, out), cache) }()
	go func() {
		_, err := io.Copy(copied, pollable(in))
		ended <- err
	}()
	return <-ended
}

func serve(p pipe, cache string) error {
	before := cached(cache)
	e, err := newEngine(cache)
	if err != nil {
		return err
	}
	e.warmUp()
	debug.FreeOSMemory()
	if err := limitMemory(); err != nil {
		return fmt.Errorf("limit the renderer's memory: %w", err)
	}
	if err := p.send(answer{Compiled: cached(cache) != before}); err != nil {
		return err
	}
	garbage := collector{allocated(), time.Now()}
	for {
		q, err := p.receiveRequest()
		if err != nil {
			return err
		}
		garbage.collectIfDue() // after a long wait
		if err := e.serve(p, q); err != nil {
			return err
		}
		garbage.collectIfDue()
	}
}

// cached returns the number of compiled programs in a cache.
func cached(cache string) int {
	files, _ := fs.Glob(os.DirFS(cache), "*/*") // the pattern is valid
	return len(files)
}

// serve answers a request. Its error is that of the pipe.
func (e *engine) serve(p pipe, q request) error {
	if q.Sketch != nil {
		e.closeDocument()
		return serveSketch(p, io.NewSectionReader(&source{pipe: p, size: q.Size}, 0, q.Size), *q.Sketch)
	}
	if q.New {
		if err := e.open(&source{pipe: p, size: q.Size}, q.Format, q.Paper); err != nil {
			return p.refuse(err)
		}
	}
	a := answer{Pages: e.pages.count()}
	if t, is := e.pages.(textDocument); is {
		a.Missing.Letter, a.Missing.Page = t.Missing()
	}
	for _, page := range q.pages() {
		if page < 0 || page > a.Pages { // 0 is a blank one
			return p.refuse(failure.NoPage)
		}
	}
	d, isPDF := e.pages.(*pdf)
	if isPDF {
		d.sheet = q.Sheet
	}
	onRoll := q.Sheet != nil && q.Sheet.Roll()
	if streamed, is := e.pages.(streamedPhoto); is && onRoll && streamed.decoded() != nil {
		e.pages = streamed.decoded()
		defer func() { e.pages = streamed }()
	}
	if picture, is := e.pages.(*photo); is {
		picture.onRoll = onRoll
	}
	e.flaws = Flaws{}
	var err error
	switch {
	case q.CheckFonts != 0 && isPDF:
		a.Missing, err = d.findMissing(q.CheckFonts)
		a.Unscannable = d.content.Unscannable
	case q.Sheet != nil:
		err = e.print(*q.Sheet, result{p})
	case q.Extract != nil:
		if isPDF {
			err = d.extract(q.Extract, result{p})
		} else {
			err = failure.Unknown
		}
	case q.Page != 0:
		a.Paper, a.Picture, err = e.show(q.Page, q.Look, result{p})
	}
	if err != nil {
		return p.refuse(err)
	}
	a.Flaws = e.flaws
	switch d := e.pages.(type) {
	case *pdf:
		a.Flaws.Incomplete, a.Flaws.Picture = d.incomplete, d.lostPicture
	case streamedPhoto:
		a.Flaws.Picture = d.incomplete
	case *scan:
		a.Flaws.Incomplete = d.incomplete
	}
	return p.send(a)
}

// show returns the size of a page, and draws it if a Look is given.
func (e *engine) show(page int, l Look, w result) (paper Size, size image.Point, err error) {
	if paper, err = e.pages.size(page); err != nil || l == (Look{}) {
		return paper, size, err
	}
	var c *canvas
	err = e.pages.draw(page, l, func(band image.Image, top int, size image.Point) (err error) {
		if c == nil {
			if !l.allows(size) {
				return failure.TooLarge
			}
			if c, err = newCanvas(size, 0, !l.Gray); err != nil {
				return err
			}
		}
		c.put(band, image.Pt(0, top), image.Rectangle{Max: size})
		return nil
	})
	if c != nil {
		defer c.free()
	}
	if err != nil {
		return paper, size, err
	}
	pixels, _ := pixelsOf(c.image())
	_, err = w.Write(pixels)
	return paper, c.size, err
}

// onWhite puts transparent pixels, four bytes each, on white paper.
func onWhite(row []byte) {
	const opaque = 0xff000000_ff000000
	for le := binary.LittleEndian; len(row) >= 32 && le.Uint64(row)&le.Uint64(row[8:])&le.Uint64(row[16:])&le.Uint64(row[24:])&opaque == opaque; {
		row = row[32:]
	}
	for i := 0; i < len(row); i += 4 {
		if a := uint32(row[i+3]); a != 0xff {
			for j := i; j < i+3; j++ {
				row[j] = uint8((uint32(row[j])*a + 0xff*(0xff-a)) / 0xff)
			}
			row[i+3] = 0xff
		}
	}
}
