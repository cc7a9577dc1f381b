package field

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"

	"printq/printer/render/rendertest"
)

// onePage returns a PDF whose page has further entries, such as its MediaBox. It has the font F, and objects from number 5 on.
func onePage(entries, content string, objects ...string) []byte {
	return rendertest.Assemble("/Root 1 0 R", append([]string{
		"<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /Contents 4 0 R " + entries +
			" /Resources << /Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Helvetica >> >> /XObject << /I 5 0 R >> >> >>",
		streamOf("", content),
	}, objects...)...)
}

func streamOf(entries, data string) string {
	return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(data), data)
}

// labelBox is a page of 812 by 406 dots.
const labelBox = "/MediaBox [0 0 288 144]"

// labelsOf prints each document on a label of 4 by 2 inches, without a warning.
func (s *site) labelsOf(t *testing.T, documents ...[]byte) []*image.Gray {
	t.Helper()
	q := s.addFile(t, "labels", "speaks=zpl&media=4x2in", nil)
	var all []byte
	for _, document := range documents {
		job, out := q.print(t, document, "")
		wantWarningsOn(t, job)
		all = append(all, out...)
	}
	labels := zebra(t, all, 816, 408)
	if len(labels) != len(documents) {
		t.Fatalf("%d labels, want %d", len(labels), len(documents))
	}
	return labels
}

func blackDots(p *image.Gray) int { return bytes.Count(p.Pix, []byte{0}) }

func TestThinLines(t *testing.T) {
	// Each line is 200 points long. They lie differently between the dots.
	kinds := []string{
		"0 0 m 200 0 l 199.9 0.1 l 0.1 0.1 l f", "0 0 99 0.1 re 99 0 101 0.1 re f", "0.6 G 0.1 w 0 0 m 200 0 l S", "0.8 G 0.25 w 0 0 m 200 0 l S",
		"0 0 m 200 0 l 199.8 0.2 l 0.2 0.2 l W n 0.2 w 0 0.1 m 200 0.1 l S",
	}
	const lines = 12
	var documents [][]byte
	for _, kind := range kinds {
		var content string
		for i := range lines {
			content += fmt.Sprintf("q 1 0 0 1 20 %g cm %s Q\n", 10+9.77*float64(i), kind)
		}
		documents = append(documents, onePage(labelBox, content))
	}
	check := func(kind string, sheet *image.Gray, from, to int) {
		for x := from; x < to; x++ {
			if found, _ := textLines(columnOf(sheet, x)); len(found) != lines {
				t.Errorf("%q: column %d crosses %d of %d lines", kind, x, len(found), lines)
				return
			}
		}
	}
	s := newSite(t)
	laser := s.addFile(t, "laser", "speaks=pcl", nil)
	for i, label := range s.labelsOf(t, documents...) {
		check(kinds[i], label, 60, 616)
		p, err := laser.preview(documents[i], "position=top-left&width=20000")
		if err != nil {
			t.Fatal(err)
		}
		check("PCL: "+kinds[i], readPNG(t, bytes.NewReader(p.PNG)), 90, 910)
	}
}

func columnOf(p *image.Gray, x int) *image.Gray {
	return &image.Gray{Pix: p.Pix[x:], Stride: p.Stride, Rect: image.Rect(0, 0, 1, p.Rect.Dy())}
}

func TestColoredText(t *testing.T) {
	colors := []string{"0 0 0", "0.46 0.52 0.6", "0.75 0.75 0.75", "1 0.6 0", "0 0.7 0.9"}
	var documents [][]byte
	for _, c := range colors {
		documents = append(documents, onePage(labelBox, c+" rg BT /F 8 Tf 9 99 Td (Tea 2 x 3.80) Tj /F 14 Tf 0 -40 Td (Allergy: penicillin) Tj ET"))
	}
	labels := newSite(t).labelsOf(t, append(documents, onePage(labelBox, "0.75 g 0 0 144 72 re f"))...)
	black := labels[0]
	for i, c := range colors {
		different := 0
		for j, v := range labels[i].Pix {
			if v != black.Pix[j] {
				different++
			}
		}
		if different > blackDots(black)/10 {
			t.Errorf("in the color %s, %d dots differ from the %d of black text", c, different, blackDots(black))
		}
	}
	if percent := 100 * blackDots(labels[len(colors)]) / (406 * 203); percent < 24 || percent > 25 {
		t.Errorf("an area of 25%% gray is %d%% black", percent)
	}
}

// Some programs give a QR code one pixel for each module, and ask that every image be smoothed.
func TestSmoothedQRCode(t *testing.T) {
	const text = "PQ7K3M9X20481/lot/2291"
	code, err := qrcode.NewQRCodeWriter().Encode(text, gozxing.BarcodeFormat_QR_CODE, 0, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	side := code.GetWidth()
	pixels := make([]byte, side*side)
	for i := range pixels {
		if !code.Get(i%side, i/side) {
			pixels[i] = 0xff
		}
	}
	with := func(entry string) []byte {
		return onePage(labelBox, "90 0 0 90 20 20 cm /I Do",
			streamOf(fmt.Sprintf("/Subtype /Image /Width %d /Height %[1]d /ColorSpace /DeviceGray /BitsPerComponent 8 %s", side, entry), string(pixels)))
	}
	labels := newSite(t).labelsOf(t, with("/Interpolate true"), with(""))
	if !bytes.Equal(labels[0].Pix, labels[1].Pix) {
		t.Error("the modules are blurred")
	}
	bitmap, _ := gozxing.NewBinaryBitmapFromImage(labels[0])
	if read, err := qrcode.NewQRCodeReader().Decode(bitmap, nil); err != nil || read.GetText() != text {
		t.Errorf("it scans as %v: %v", read, err)
	}
}

func TestTransparentLogo(t *testing.T) {
	logo := image.NewNRGBA(image.Rect(0, 0, 812, 406)) // transparent black
	for i := range 100 * 50 {
		logo.Set(300+i%100, 200+i/100, color.Black)
	}
	var data bytes.Buffer
	if err := png.Encode(&data, logo); err != nil {
		t.Fatal(err)
	}
	if got := blackDots(newSite(t).labelsOf(t, data.Bytes())[0]); got != 100*50 {
		t.Errorf("%d black dots, want only the logo's 5000", got)
	}
}
