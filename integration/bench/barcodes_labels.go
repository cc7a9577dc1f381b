//go:build unix

package main

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"image/png"
	"math"
	"math/rand/v2"
	"path"
	"strings"

	"github.com/boombuler/barcode/code128"
	"github.com/boombuler/barcode/datamatrix"
	"github.com/boombuler/barcode/qr"
)

// The kinds of barcode.
const (
	kindCode128    = "Code 128"
	kindQR         = "QR"
	kindDataMatrix = "Data Matrix"
)

// A code is a barcode on a label.
type code struct {
	kind, text string
	mils       float64 // the width of a module, in thousandths of an inch
	x, y       float64 // the lower left corner, in points
}

// labelCodes has the codes of two labels. The second label is designed for printers with 300 dpi.
var labelCodes = map[string][]code{
	"parcel": {
		{kindQR, "https://example.com/return/4711-0815", 15, 30.2, 275.1},
		{kindDataMatrix, "420902109400100000000000000006", 13, 130.5, 280.3},
		{kindDataMatrix, "0104150123456782172812311047A", 10, 220.1, 280.6},
		{kindCode128, "21290210480000130057", 20, 39.3, 210},
		{kindCode128, "9400100000000000000006", 15, 55.1, 150},
		{kindCode128, "1Z999AA10123456784", 13.3, 40.6, 90},
		{kindCode128, "JJD0099887766554433221", 10, 60.4, 30},
	},
	"fine": {
		{kindCode128, "RMA-20417-0042", 7.5, 70.2, 190},
		{kindCode128, "X00ABC1234", 6.7, 90.7, 90},
	},
}

// modules returns the code with a pixel for each module.
func (c code) modules() (image.Image, error) {
	switch c.kind {
	case kindQR:
		return qr.Encode(c.text, qr.M, qr.Auto)
	case kindDataMatrix:
		return datamatrix.Encode(c.text)
	}
	return code128.Encode(c.text)
}

// A shape is a form in which carriers deliver a label of 4 by 6 inches.
type shape struct {
	file, title string
	size        string // of the page, in points
	place       string // PostScript that draws the rest of the page, and moves to the label's corner
	images      bool   // each code is an image with a pixel for each module, instead of rectangles
	dpi         int    // 0: the file is a PDF
}

const (
	upright  = "288 432"
	sideways = "432 288"
	turn     = "432 0 translate 90 rotate"
)

var shapes = []shape{
	{file: "vector.pdf", title: "PDF, 4 x 6 in", size: upright},
	{file: "image.pdf", title: "PDF, codes as images", size: upright, images: true},
	{file: "a6.pdf", title: "PDF, A6", size: "297.64 419.53", place: "4.8 0 translate"},
	{file: "sideways.pdf", title: "PDF, sideways", size: sideways, place: turn},
	{file: "letter.pdf", title: "PDF, sideways on Letter", size: "612 792", place: instructions(396) + "90 450 translate " + turn},
	{file: "a4.pdf", title: "PDF, on A4, codes as images", size: "595 842", place: instructions(350) + "40 390 translate", images: true},
	{file: "200.png", title: "PNG, 200 dpi", size: upright, images: true, dpi: 200},
	{file: "300.png", title: "PNG, 300 dpi", size: upright, images: true, dpi: 300},
	{file: "200.gif", title: "GIF, 200 dpi, sideways", size: sideways, place: turn, images: true, dpi: 200},
	{file: "300.gif", title: "GIF, 300 dpi", size: upright, images: true, dpi: 300},
	{file: "300.jpg", title: "JPEG, 300 dpi", size: upright, images: true, dpi: 300},
}

// instructions returns PostScript for a cut line at a height, with text below it.
func instructions(y int) string {
	random := rand.New(rand.NewPCG(5, 0))
	program := fmt.Sprintf("gsave [6 4] 0 setdash 20 %d moveto 555 0 rlineto stroke grestore /Helvetica 11 selectfont\n", y)
	for line := range 12 {
		program += fmt.Sprintf("50 %d moveto (%d. %s) show\n", y-40-18*line, line+1, sentence(random, 90))
	}
	return program
}

// fit returns the codes as a carrier draws them in this shape: in a picture, a module is a whole number of pixels.
// A code whose modules would have less than two pixels is left out.
func (s shape) fit(codes []code) (fitted []code) {
	if s.dpi == 0 {
		return codes
	}
	pixel := 1000 / float64(s.dpi) // in mils
	for _, c := range codes {
		if c.mils > 1.9*pixel {
			c.mils = pixel * math.Round(c.mils/pixel)
			fitted = append(fitted, c)
		}
	}
	return fitted
}

// make returns the file of a label with these codes.
func (s shape) make(ctx context.Context, codes []code) ([]byte, error) {
	var program strings.Builder
	fmt.Fprintf(&program, "<< /PageSize [%s] >> setpagedevice %s\n", s.size, s.place)
	program.WriteString("7 11 274 400 rectstroke 7 325 274 2 rectfill 7 262 274 2 rectfill /Helvetica-Bold 13 selectfont\n")
	for i, line := range []string{"SHIP TO: JANE DOE", "12 EXAMPLE STREET, UNIT 7", "SPRINGFIELD 90210", "GROUND, 1 OF 1, 2.5 KG"} {
		fmt.Fprintf(&program, "18 %d moveto (%s) show\n", 390-18*i, line)
	}
	program.WriteString("/Helvetica 8 selectfont\n")
	for _, c := range codes {
		if err := s.draw(&program, c); err != nil {
			return nil, err
		}
	}
	program.WriteString("showpage\n")
	resolution := fmt.Sprint("-r", s.dpi)
	switch path.Ext(s.file) {
	case ".pdf":
		const lossless = "<< /AutoRotatePages /None /AutoFilterGrayImages false /GrayImageFilter /FlateEncode >> setdistillerparams\n"
		return distill(ctx, lossless+program.String())
	case ".jpg":
		return ghostscript(ctx, program.String(), "-sDEVICE=jpeggray", resolution)
	}
	data, err := ghostscript(ctx, program.String(), "-sDEVICE=pnggray", resolution)
	if err != nil || path.Ext(s.file) == ".png" {
		return data, err
	}
	return toGIF(data)
}

// toGIF converts a PNG to a GIF in black and white.
func toGIF(data []byte) ([]byte, error) {
	gray, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	twoColors := image.NewPaletted(gray.Bounds(), color.Palette{color.Black, color.White})
	draw.Draw(twoColors, twoColors.Rect, gray, image.Point{}, draw.Src)
	var file bytes.Buffer
	err = gif.Encode(&file, twoColors, nil)
	return file.Bytes(), err
}

// draw writes PostScript for a code. A Code 128 has its text below it.
func (s shape) draw(program *strings.Builder, c code) error {
	modules, err := c.modules()
	if err != nil {
		return err
	}
	size, module := modules.Bounds().Size(), c.mils*0.072
	rowHeight := module
	if c.kind == kindCode128 {
		rowHeight = 42
		fmt.Fprintf(program, "%g %g moveto (%s) show\n", c.x, c.y-10, c.text)
	}
	fmt.Fprintf(program, "gsave %g %g translate %g %g scale\n", c.x, c.y, module, rowHeight)
	var pixels []byte
	var rectangles string
	for y := range size.Y {
		row := lineOf(modules, image.Pt(0, size.Y-1-y), image.Pt(1, 0))
		pixels = append(pixels, row...)
		x := 0
		for i, width := range runs(row) {
			if i%2 == 1 {
				rectangles += fmt.Sprintf("%d %d %d 1 rectfill\n", x, y, width)
			}
			x += width
		}
	}
	if s.images {
		fmt.Fprintf(program, "%d %d 8 matrix <%x> image\n", size.X, size.Y, pixels)
	} else {
		program.WriteString(rectangles)
	}
	program.WriteString("grestore\n")
	return nil
}
