//go:build unix

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"os/exec"
	"slices"
	"strings"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/datamatrix"
)

// A reading is what has become of a code on a printed label.
type reading struct {
	code
	read         bool
	decodability float64 // of a Code 128
	quiet        bool    // a Code 128 has its quiet zones
	wrong        int     // modules of a Data Matrix that was read
}

func (r reading) gradeAOrB() bool { return r.kind == kindCode128 && grade(r.decodability) <= "B" }

// readLabel looks for codes in the dots of a label. ZBar reads Code 128 and QR codes. ZXing reads Data Matrix, which ZBar lacks.
func readLabel(ctx context.Context, label *image.Gray, codes []code) (readings []reading, err error) {
	texts, err := zbar(ctx, label)
	if err != nil {
		return nil, err
	}
	rows, columns := scans(label)
	matrices := dataMatrices(label)
	for _, c := range codes {
		modules, err := c.modules()
		if err != nil {
			return nil, err
		}
		r := reading{code: c, read: slices.Contains(texts, c.text)}
		if c.kind == kindCode128 {
			widths := runs(lineOf(modules, image.Point{}, image.Pt(1, 0)))[1:]
			r.decodability = max(decodability(rows, widths), decodability(columns, widths))
			r.quiet = hasQuietZones(slices.Concat(rows, columns), widths)
		}
		if box, found := matrices[c.text]; found {
			r.read, r.wrong = true, wrongModules(label, box, modules)
		}
		readings = append(readings, r)
	}
	return readings, nil
}

// enlarged returns a part of a picture with two by two pixels for each dot, and with a white margin. Readers are made for
// cameras, which see more than one pixel for each dot.
func enlarged(p *image.Gray, part image.Rectangle) *image.Gray {
	const margin = 20
	large := image.NewGray(image.Rectangle{Max: part.Size().Mul(2).Add(image.Pt(2*margin, 2*margin))})
	draw.Draw(large, large.Rect, image.White, image.Point{}, draw.Src)
	for y := range 2 * part.Dy() {
		for x := range 2 * part.Dx() {
			large.SetGray(margin+x, margin+y, p.GrayAt(part.Min.X+x/2, part.Min.Y+y/2))
		}
	}
	return large
}

// zbar returns the texts of the Code 128 and QR codes in a picture.
func zbar(ctx context.Context, p *image.Gray) ([]string, error) {
	p = enlarged(p, p.Rect)
	cmd := exec.CommandContext(ctx, "zbarimg", "-q", "--raw", "--nodbus", "-Sdisable", "-Scode128.enable", "-Sqrcode.enable", "pgm:-")
	cmd.Stdin = bytes.NewReader(append(fmt.Appendf(nil, "P5\n%d %d\n255\n", p.Rect.Dx(), p.Rect.Dy()), p.Pix...))
	out, err := cmd.Output()
	const foundNothing = 4
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || exit.ExitCode() != foundNothing) {
		return nil, fmt.Errorf("run zbarimg (on Debian, install zbar-tools): %w", err)
	}
	return strings.Fields(string(out)), nil
}

// dataMatrices returns the places of the Data Matrix codes in a picture, by their texts. ZXing finds a code only in the middle of
// a picture, so it gets each square patch of connected ink. The two solid sides of a Data Matrix make such a patch.
func dataMatrices(p *image.Gray) map[string]image.Rectangle {
	found := map[string]image.Rectangle{}
	rest := &image.Gray{Pix: slices.Clone(p.Pix), Stride: p.Stride, Rect: p.Rect}
	for i, gray := range rest.Pix {
		if gray >= 0x80 {
			continue
		}
		box := erasePatch(rest, image.Pt(i%p.Stride, i/p.Stride))
		short, long := min(box.Dx(), box.Dy()), max(box.Dx(), box.Dy())
		if short < 16 || long > short*9/8 {
			continue
		}
		bitmap, err := gozxing.NewBinaryBitmapFromImage(enlarged(p, box))
		if err != nil {
			continue
		}
		if result, err := datamatrix.NewDataMatrixReader().Decode(bitmap, nil); err == nil {
			found[result.GetText()] = box
		}
	}
	return found
}

// erasePatch whitens the ink that is connected to a dot, and returns its bounds.
func erasePatch(p *image.Gray, dot image.Point) (box image.Rectangle) {
	for todo := []image.Point{dot}; len(todo) > 0; {
		dot, todo = todo[len(todo)-1], todo[:len(todo)-1]
		if dot.In(p.Rect) && p.GrayAt(dot.X, dot.Y).Y < 0x80 {
			p.Pix[p.PixOffset(dot.X, dot.Y)] = 0xff
			box = box.Union(image.Rect(dot.X, dot.Y, dot.X+1, dot.Y+1))
			todo = append(todo, image.Pt(dot.X-1, dot.Y), image.Pt(dot.X+1, dot.Y), image.Pt(dot.X, dot.Y-1), image.Pt(dot.X, dot.Y+1))
		}
	}
	return box
}

// wrongModules counts the modules of a square code whose centers have the wrong color. The code may be turned.
func wrongModules(p *image.Gray, box image.Rectangle, modules image.Image) int {
	n := modules.Bounds().Dx()
	var wrong [4]int // for each quarter turn
	for row := range n {
		for column, want := range lineOf(modules, image.Pt(0, row), image.Pt(1, 0)) {
			x, y := column, row
			for turns := range wrong {
				if p.GrayAt(box.Min.X+(2*x+1)*box.Dx()/(2*n), box.Min.Y+(2*y+1)*box.Dy()/(2*n)).Y != want {
					wrong[turns]++
				}
				x, y = n-1-y, x
			}
		}
	}
	return slices.Min(wrong[:])
}
