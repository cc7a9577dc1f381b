package printer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"io"
	"strings"
	"sync"
	"testing"

	"printq/printer/device"
	"printq/printer/render"
	"printq/printer/render/raster"
	"printq/printer/render/rendertest"
	"printq/queue"
)

// A drawnPaper lists what came out of a device by the codes of its pages. A dash is a blank page, and a bar ends a unit.
type drawnPaper struct {
	t        *testing.T
	renderer *render.Renderer
	perSide  int // pages, 1 or 4

	mu   sync.Mutex
	text string
	dpi  int // of the last page of a raster
}

func (p *drawnPaper) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.TrimSpace(p.text)
}

// print adds a unit, which is a PDF or has pages of PWG raster.
func (p *drawnPaper) print(unit []byte) {
	read := p.readRaster
	if bytes.HasPrefix(unit, []byte("%PDF")) {
		read = p.readPDF
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := read(unit); err != nil {
		p.t.Error(err)
	}
	p.text += "| "
}

func (p *drawnPaper) readPDF(unit []byte) error {
	d := p.renderer.Document(bytes.NewReader(unit), int64(len(unit)))
	pages, err := d.Pages(context.Background())
	for page := 1; page <= pages && err == nil; page++ {
		var side image.Image
		if side, err = d.Draw(context.Background(), page, render.Look{DPI: 30, Gray: true}); err == nil {
			p.add(side.(*image.Gray))
		}
	}
	return err
}

func (p *drawnPaper) readRaster(unit []byte) error {
	document := io.MultiReader(strings.NewReader(raster.PWGSync), bytes.NewReader(bytes.TrimPrefix(unit, []byte(raster.PWGSync))))
	r, err := raster.NewReader(document, 1<<24)
	for err == nil {
		var page raster.Page
		if page, err = r.Next(); err == nil {
			gray := image.NewGray(page.Picture.Bounds())
			draw.Draw(gray, gray.Rect, page.Picture, image.Point{}, draw.Src)
			p.add(gray)
			p.dpi = page.DPI.X
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func (p *drawnPaper) add(side *image.Gray) {
	width, height := side.Rect.Dx(), side.Rect.Dy()
	if p.perSide == 4 {
		width, height = width/2, height/2
	}
	for i := range max(1, p.perSide) {
		at := image.Pt(i%2*width, i/2*height)
		page := side.SubImage(image.Rectangle{at, at.Add(image.Pt(width, height))}).(*image.Gray)
		if n, whole := rendertest.ReadCode(page); whole {
			p.text += fmt.Sprint(n, " ")
		} else {
			p.text += "- "
		}
	}
}

// A plainDevice is a stream: counted if state.Counts is set, and else blind.
type plainDevice struct {
	drawnPaper
	state  device.State
	traits queue.Traits
	before func(unit int) error // is called before a unit is printed, which an error prevents; may be nil
}

func (d *plainDevice) Open(context.Context, device.Opening) (device.State, error) {
	return d.state, nil
}

func (d *plainDevice) Release() error { return nil }

func (d *plainDevice) Ready(context.Context, device.Job) (device.Readiness, error) {
	return device.Readiness{Counts: d.state.Counts, Counter: d.state.Counter}, nil
}

func (d *plainDevice) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	sent := device.Sent{Whole: w.From, Out: w.From}
	for sent.Out < w.To {
		piece, err := w.Next(ctx)
		if err != nil {
			return sent, err
		}
		unit, err := io.ReadAll(piece.Body)
		if err != nil {
			return sent, err
		}
		if d.before != nil {
			err = d.before(sent.Out + 1)
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return sent, err
		}
		d.print(unit)
		d.state.Counter += uint64(w.Job.PagesPerUnit())
		sent.Whole, sent.Out = sent.Out+1, sent.Out+1
		w.Progress(sent)
	}
	return sent, nil
}

// A plainSpooler prints each document at once. It forgets its first job after some pages if forgets is not 0.
type plainSpooler struct {
	drawnPaper
	state   device.State
	forgets int
	jobs    int
}

func (d *plainSpooler) Open(context.Context, device.Opening) (device.State, error) {
	return d.state, nil
}

func (d *plainSpooler) Release() error { return nil }

func (d *plainSpooler) Create(context.Context, device.Job) (string, error) {
	d.jobs++
	return fmt.Sprint(d.jobs), nil
}

func (d *plainSpooler) Follow(ctx context.Context, j device.RemoteJob) (device.Outcome, error) {
	if d.jobs == 1 && d.forgets > 0 {
		return device.Outcome{End: device.Gone, Out: d.forgets}, nil
	}
	piece, copies, err := j.Document(ctx)
	if err != nil {
		return device.Outcome{}, err
	}
	document, err := io.ReadAll(piece.Body)
	if err != nil {
		return device.Outcome{}, err
	}
	for range copies {
		d.print(document)
	}
	return device.Outcome{End: device.Completed, Out: j.Job.Total(), Known: true}, nil
}

func (d *plainSpooler) Cancel(context.Context, device.RemoteJob) (device.Outcome, error) {
	return device.Outcome{End: device.Canceled, Known: true}, nil
}

func (*drawnPaper) Poll(context.Context) (*queue.Condition, error) { return nil, errors.ErrUnsupported }

func (d *plainDevice) Traits() queue.Traits { return d.traits }
