package printer

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"log/slog"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/printer/preview"
	"printq/printer/render"
	"printq/printer/render/rendertest"
	"printq/queue"
)

// This file lets a station print PDFs, and read their numbers back from the paper.

// newVirtualRenderer returns a real renderer for a test in virtual time. Rendering takes no virtual time. The shell closes the child's
// standard error, because virtual time would stand still while a goroutine reads from it.
func newVirtualRenderer(t *testing.T) *render.Renderer {
	command := append([]string{"/bin/sh", "-c", `exec "$@" 2>/dev/null`, "sh"}, rendertest.Command(t)...)
	r, err := render.New(render.Options{Command: command, Children: 1, IdleTimeout: time.Hour, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

// submitCoded submits a PDF whose pages show consecutive numbers as codes.
func (s *station) submitCoded(first, pages int) {
	var numbers []int
	for n := range pages {
		numbers = append(numbers, first+n)
	}
	options := "print-scaling=fit"
	if s.printer.drawer {
		options += fmt.Sprint(" cash-drawer=", drawerOf(uint64(first/100)))
	}
	s.submitNew(queue.Edition(queue.Version), document.PDF, rendertest.Coded(numbers...), 1, 1, options)
}

func TestContractRenderedSpeedEndsWithItsJob(t *testing.T) {
	t.Parallel()
	p := defaultPrinters[0]
	p.uri, p.rendered = p.uri+"&media=2x1in", true
	for _, way := range []string{direct, atShop} {
		atStation(t, p, way, 1, func(s *station) {
			s.submitNew(queue.Edition(queue.Version), document.PDF, rendertest.Coded(1), 1, 1, "print-speed=7620")
			s.submitNew(queue.Edition(queue.Version), document.PDF, rendertest.Coded(2), 1, 1, "")
			time.Sleep(time.Minute)
			var got []string
			for _, label := range s.zebra.Pages() {
				got = append(got, label.Speed)
			}
			if want := "[3.0 6.0]"; fmt.Sprint(got) != want {
				s.t.Errorf("%s: speeds %v, want %s", way, got, want)
			}
		})
	}
}

// drawerOf returns the cash drawer that a job opens. Neighbors differ, so that a second pulse cannot stand in for a missing one.
func drawerOf(job uint64) int { return 1 + int(job%2) }

// codeOn returns the number that a rendered label or receipt shows, or 0 unless its code is whole.
func (s *station) codeOn(p emulator.Page) uint64 {
	picture := receiptPicture
	if s.printer.format == document.ZPL {
		picture = s.labelPicture
	}
	if n, whole := rendertest.ReadCode(picture(p.Data)); whole {
		return uint64(n)
	}
	return 0
}

func (s *station) labelPicture(label []byte) *image.Gray {
	q := preview.SketchRequest{Format: document.ZPL, Edition: queue.Edition(queue.Version), Piece: 1, Fit: image.Pt(200, 200)}
	drawn, err := s.renderer.Sketch(s.t.Context(), bytes.NewReader(label), int64(len(label)), q)
	if err != nil {
		s.t.Fatalf("%v: %.100q", err, label)
	}
	picture, err := png.Decode(bytes.NewReader(drawn.PNG))
	if err != nil {
		s.t.Fatal(err)
	}
	gray := image.NewGray(picture.Bounds())
	draw.Draw(gray, gray.Rect, picture, image.Point{}, draw.Src)
	return gray
}

// receiptPicture joins the raster bands of a receipt in ESC/POS or StarPRNT. Each band begins with its width in bytes and its height.
func receiptPicture(receipt []byte) *image.Gray {
	command, header := []byte("\x1dv0\x00"), 4
	if !bytes.Contains(receipt, command) {
		command, header = []byte("\x1b\x1dS\x01"), 5
	}
	gray := new(image.Gray)
	for {
		_, band, found := bytes.Cut(receipt, command)
		if !found {
			return gray
		}
		width, height := int(binary.LittleEndian.Uint16(band)), int(binary.LittleEndian.Uint16(band[2:]))
		end := header + width*height
		for _, dots := range band[header:end] {
			for bit := range 8 {
				gray.Pix = append(gray.Pix, 0xff*(^dots>>(7-bit)&1))
			}
		}
		gray.Stride, gray.Rect.Max = 8*width, image.Pt(8*width, gray.Rect.Dy()+height)
		receipt = band[end:]
	}
}
