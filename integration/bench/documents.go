//go:build unix

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"printq/printer/render/rendertest"
)

// A document is a file to print. It looks the same in every run.
type document struct {
	file  string
	pages int
	make  func(ctx context.Context, pages int) ([]byte, error)
}

var (
	reportPDF = document{"report.pdf", 20, makeReport}
	formPDF   = document{"form.pdf", 5, makeForm}
	scanPDF   = document{"scan.pdf", 3, makeScan}
	photoPDF  = document{"photo.pdf", 1, makePhoto}
	labelsPDF = document{"labels.pdf", 200, makeLabels}
	labelPDF  = document{"label.pdf", 1, makeLabels}
	labelJPEG = document{"label.jpg", 1, makeJPEGLabel}
	labelZPL  = document{"label.zpl", 1, makeZPL}
)

// write writes the document into a folder, unless it is there already, and returns its path.
func (d document) write(ctx context.Context, dir string) (string, error) {
	path := filepath.Join(dir, d.file)
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	data, err := d.make(ctx, d.pages)
	if err != nil {
		return "", fmt.Errorf("make %s: %w", d.file, err)
	}
	return path, os.WriteFile(path, data, 0o600)
}

// ghostscript runs a PostScript program on A4 and returns the output of the device that the arguments name.
func ghostscript(ctx context.Context, program string, args ...string) ([]byte, error) {
	gs := exec.CommandContext(ctx, "gs", append(append([]string{"-q", "-sPAPERSIZE=a4", "-sstdout=%stderr", "-o", "-"}, args...), "-")...)
	var stderr bytes.Buffer
	gs.Stdin, gs.Stderr = strings.NewReader(program), &stderr
	out, err := gs.Output()
	if err != nil {
		return nil, fmt.Errorf("run gs (on Debian, install ghostscript): %w: %s", err, &stderr)
	}
	return out, nil
}

// distill returns a PDF with embedded fonts. Version 1.4 has no object streams, so [pagesOf] can count its pages.
func distill(ctx context.Context, program string) ([]byte, error) {
	return ghostscript(ctx, "<< /NeverEmbed [] >> setdistillerparams\n"+program, "-sDEVICE=pdfwrite", "-dCompatibilityLevel=1.4")
}

// sentence returns words that take at most so many characters.
func sentence(random *rand.Rand, characters int) string {
	words := strings.Fields("The patient was admitted on 12 March, and examined by Dr. Quigley. Blood pressure 135/80 with a pulse of 67; " +
		"no fever. We adjusted the dose to 4.9 mg twice daily. X-ray findings were unchanged. Follow up in six weeks at the Zurich clinic")
	line := words[random.IntN(len(words))]
	for {
		next := line + " " + words[random.IntN(len(words))]
		if len(next) > characters {
			return line
		}
		line = next
	}
}

// reportPage returns PostScript for a page of 52 lines in Times.
func reportPage(page int) string {
	random := rand.New(rand.NewPCG(1, uint64(page)))
	program := "/Times-Roman 11 selectfont\n"
	for line := range 52 {
		program += fmt.Sprintf("60 %d moveto (%s) show\n", 780-14*line, sentence(random, 95))
	}
	return program + "showpage\n"
}

func makeReport(ctx context.Context, pages int) ([]byte, error) {
	var program strings.Builder
	for page := range pages {
		program.WriteString(reportPage(page))
	}
	return distill(ctx, program.String())
}

// makeForm returns pages with 48 framed fields. Each has a caption on gray, and a value that is on a lighter gray in every other row.
func makeForm(ctx context.Context, pages int) ([]byte, error) {
	random := rand.New(rand.NewPCG(2, 0))
	var program strings.Builder
	for range pages {
		for field := range 48 {
			row := field / 3
			fmt.Fprintf(&program, "gsave %d %d translate 0.8 setgray 0 26 160 14 rectfill %g setgray 0 0 160 26 rectfill 0 setgray\n",
				55+162*(field%3), 745-46*row, 1-0.07*float64(row%2))
			fmt.Fprintf(&program, "0.5 setlinewidth 0 0 160 40 rectstroke /Helvetica-Bold 8 selectfont 4 30 moveto (%s) show\n", sentence(random, 24))
			fmt.Fprintf(&program, "/Helvetica 10 selectfont 4 9 moveto (%s) show grestore\n", sentence(random, 28))
		}
		program.WriteString("showpage\n")
	}
	return distill(ctx, program.String())
}

// makeScan returns pages of the report as a scanner delivers them: gray JPEGs of 300 dpi, slightly askew, on paper that is not quite white.
func makeScan(ctx context.Context, pages int) ([]byte, error) {
	random := rand.New(rand.NewPCG(3, 0))
	var sheets []image.Image
	for page := range pages {
		out, err := ghostscript(ctx, "0.3 rotate\n"+reportPage(page), "-sDEVICE=pnggray", "-r300", "-dTextAlphaBits=4")
		if err != nil {
			return nil, err
		}
		decoded, err := png.Decode(bytes.NewReader(out))
		sheet, ok := decoded.(*image.Gray)
		if !ok {
			return nil, errors.Join(errors.New("gs has not written a gray PNG"), err)
		}
		for i, v := range sheet.Pix {
			sheet.Pix[i] = uint8(24 + int(v)*218/255 + random.IntN(12))
		}
		sheets = append(sheets, sheet)
	}
	return imagePDF("DeviceGray", sheets...)
}

// makePhoto returns a page that is filled by a color JPEG of six megapixels, with soft shapes and the noise of a camera.
func makePhoto(context.Context, int) ([]byte, error) {
	random := rand.New(rand.NewPCG(4, 0))
	photo := image.NewRGBA(image.Rect(0, 0, 2060, 2914))
	for y := range photo.Rect.Dy() {
		for x := range photo.Rect.Dx() {
			u, v := float64(x)/250, float64(y)/250
			light, tint := 128+85*math.Sin(2*u+math.Sin(3*v))+12*random.Float64(), 25*math.Sin(u*v/4)
			photo.SetRGBA(x, y, color.RGBA{uint8(light + tint), uint8(0.9 * light), uint8(0.7*light - tint), 255})
		}
	}
	return imagePDF("DeviceRGB", photo)
}

// makeJPEGLabel returns the label as a color JPEG of 300 dpi.
func makeJPEGLabel(ctx context.Context, _ int) ([]byte, error) {
	label, err := makeLabels(ctx, 1)
	if err != nil {
		return nil, err
	}
	return ghostscript(ctx, string(label), "-sDEVICE=jpeg", "-r300", "-dTextAlphaBits=4")
}

// imagePDF returns a PDF with a page of A4 for each image.
func imagePDF(colorSpace string, images ...image.Image) ([]byte, error) {
	var pages []pdfPage
	for _, picture := range images {
		var data bytes.Buffer
		if err := jpeg.Encode(&data, picture, &jpeg.Options{Quality: 85}); err != nil {
			return nil, err
		}
		size := picture.Bounds().Size()
		pages = append(pages, pdfPage{"595 0 0 842 0 0 cm /R Do\n", "XObject", pdfStream(fmt.Sprintf(
			"/Subtype /Image /Width %d /Height %d /ColorSpace /%s /BitsPerComponent 8 /Filter /DCTDecode", size.X, size.Y, colorSpace), data.String())})
	}
	return assemble("595 842", pages), nil
}

// labelLines returns the text of a specimen label. Below it is a barcode.
func labelLines(number int) []string {
	return []string{"DOE, JANE", "Born 1970-01-01", fmt.Sprintf("MRN %010d", 12345678+number), "Ward 7, bed 12", "Serum, 5 ml", "Collected 03:10"}
}

func makeZPL(context.Context, int) ([]byte, error) {
	zpl := []byte("^XA")
	for i, line := range labelLines(0) {
		zpl = fmt.Appendf(zpl, "^FO50,%d^A0N,50,50^FD%s^FS", 60+80*i, line)
	}
	return append(zpl, "^FO60,800^BY5^BCN,250^FD0012345678^FS^XZ\n"...), nil
}

func makeLabels(_ context.Context, labels int) ([]byte, error) {
	var pages []pdfPage
	for number := range labels {
		var content strings.Builder
		for i, line := range labelLines(number) {
			fmt.Fprintf(&content, "BT /R 18 Tf 18 %d Td (%s) Tj ET\n", 396-28*i, line)
		}
		x := 24
		for i, width := range "2112322122221122321311233311212411121421121341112331112" { // bars and spaces, as in Code 128
			if i%2 == 0 {
				fmt.Fprintf(&content, "%d 60 %d 90 re f\n", x, 2*(width-'0'))
			}
			x += 2 * int(width-'0')
		}
		pages = append(pages, pdfPage{content.String(), "Font", "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>"})
	}
	return assemble("288 432", pages), nil
}

// A pdfPage has one resource, which its content calls R.
type pdfPage struct{ content, kind, resource string }

func pdfStream(entries, data string) string {
	return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(data), data)
}

// assemble returns a PDF whose pages have a size in points. Pages share a resource if it is the same.
func assemble(size string, pages []pdfPage) []byte {
	objects, numbers, kids := []string{"<< /Type /Catalog /Pages 2 0 R >>", ""}, map[string]int{}, ""
	for _, p := range pages {
		if numbers[p.resource] == 0 {
			objects = append(objects, p.resource)
			numbers[p.resource] = len(objects)
		}
		objects = append(objects, pdfStream("", p.content), fmt.Sprintf(
			"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 %s] /Contents %d 0 R /Resources << /%s << /R %d 0 R >> >> >>",
			size, len(objects)+1, p.kind, numbers[p.resource]))
		kids += fmt.Sprintf("%d 0 R ", len(objects))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] >>", len(pages), kids)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}
