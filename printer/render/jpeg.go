package render

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"strings"
	"sync"

	"github.com/klippa-app/go-pdfium"

	"printq/printer/render/failure"
)

// A streamedPhoto is a JPEG that PDFium draws as the page of a PDF. PDFium decodes it line by line, so a photo of 200 megapixels
// takes little more memory than a small one.
type streamedPhoto struct {
	*pdf
	stated resolution
	pixels image.Point // upright
	// decoded returns the same picture for labels and receipts, where image/jpeg is faster and barcodes need all pixels. It
	// returns nil if the picture is large, or if image/jpeg refuses it.
	decoded func() *photo
}

func (p streamedPhoto) resolution() (resolution, bool) { return p.stated, true }

func (p streamedPhoto) draw(page int, l Look, put sink) error {
	paper, err := p.size(page)
	if err != nil {
		return err
	}
	size := paper.pixels(l.scale(paper))
	if l.label == nil || !fits(size, 1, maxBand) || dotForDot(p.pixels, size) {
		return p.pdf.draw(page, l, put)
	}
	if _, err := p.load(page); err != nil {
		return err
	}
	picture, _, err := p.aligned(size, p.bandSize(size, 1), func() {}, l.label)
	if err != nil {
		return err
	}
	return put(picture, 0, picture.Rect.Size())
}

// canStream reports whether a JPEG is complete, and has all colors of a line together, as cameras write it. PDFium would draw the
// missing part in gray. Of other kinds it needs all lines in memory, and if there is too little, it draws a black picture without
// an error.
func canStream(s *source) bool {
	const frame, scan = 0xc0, 0xda // markers (ITU T.81 §B.1)
	marker, colors := make([]byte, 4), 0
	for at := int64(2); ; {
		if _, err := s.ReadAt(marker, at); err != nil || marker[0] != 0xff {
			return false
		}
		length := int(binary.BigEndian.Uint16(marker[2:]))
		switch marker[1] {
		case frame: // of the baseline process
			colors = (length - 8) / 3
		case scan:
			_, _ = s.Seek(at, io.SeekStart) // a small picture before it has an end, too
			return colors > 0 && length == 6+2*colors && hasEnd(s)
		}
		at += int64(2 + length)
	}
}

// hasEnd reports whether the end of a JPEG follows.
func hasEnd(r io.Reader) bool {
	b := bufio.NewReader(r)
	for last := byte(0); ; {
		next, err := b.ReadByte()
		if err != nil || last == 0xff && next == 0xd9 {
			return err == nil
		}
		last = next
	}
}

func openStreamed(p pdfium.Pdfium, s *source) (streamedPhoto, error) {
	held, stated := positionOf(s), resolutionOf(s)
	_, _ = s.Seek(0, io.SeekStart)
	config, err := jpeg.DecodeConfig(s)
	if err != nil {
		return streamedPhoto{}, failure.Damaged
	}
	colors := "/DeviceRGB"
	switch config.ColorModel {
	case color.GrayModel:
		colors = "/DeviceGray"
	case color.CMYKModel:
		colors = "/DeviceCMYK /Decode [1 0 1 0 1 0 1 0]" // 0 is full ink, as Adobe writes it
	}
	pixels := image.Pt(config.Width, config.Height)
	size := stated.size(pixels)
	if held.sideways() {
		pixels = image.Pt(pixels.Y, pixels.X)
	}
	width, height := size.Width, size.Height
	mirrored, turned := held.turns()
	place := fmt.Sprintf("%g 0 0 %g 0 0 cm /Photo Do", width, height)
	if mirrored {
		place = fmt.Sprintf("-%g 0 0 %g %[1]g 0 cm /Photo Do", width, height)
	}
	d, err := openPDF(p, wrap(s,
		fmt.Sprintf("/Subtype /Image /Width %d /Height %d /ColorSpace %s /BitsPerComponent 8 /Filter /DCTDecode",
			config.Width, config.Height, colors),
		"<< /Type /Catalog /Pages 3 0 R >>",
		"<< /Type /Pages /Count 1 /Kids [4 0 R] >>",
		fmt.Sprintf("<< /Type /Page /Parent 3 0 R /MediaBox [0 0 %g %g] /Rotate %d /Resources << /XObject << /Photo 1 0 R >> >> /Contents 5 0 R >>", width, height, turned),
		fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(place), place),
	))
	if err == nil && d.content.Load(1) == nil && d.content.LacksSamples() {
		d.incomplete = 1
	}
	decoded := sync.OnceValue(func() *photo {
		if !fits(pixels, 3, maxBand) {
			return nil
		}
		whole, _ := openPhoto(s) // nil after an error
		return whole
	})
	return streamedPhoto{d, stated, pixels, decoded}, err
}

// wrap returns a PDF. Its object 1 is a stream with the data of s, and the others follow, from the catalog on.
func wrap(s *source, stream string, objects ...string) *joined {
	const head = "%PDF-1.4\n"
	before := fmt.Sprintf("%s1 0 obj\n<< %s /Length %d >>\nstream\n", head, stream, s.size)
	after := bytes.NewBufferString("\nendstream\nendobj\n")
	at := func() int64 { return int64(len(before)+after.Len()) + s.size }
	table := fmt.Sprintf("xref\n0 %d\n0000000000 65535 f \n%010d 00000 n \n", 2+len(objects), len(head))
	for i, object := range objects {
		table += fmt.Sprintf("%010d 00000 n \n", at())
		fmt.Fprintf(after, "%d 0 obj\n%s\nendobj\n", 2+i, object)
	}
	fmt.Fprintf(after, "%strailer\n<< /Size %d /Root 2 0 R >>\nstartxref\n%d\n%%%%EOF\n", table, 2+len(objects), at())
	return &joined{parts: []file{strings.NewReader(before), s, bytes.NewReader(after.Bytes())}}
}
