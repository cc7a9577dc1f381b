package render_test

import (
	"compress/lzw"
	"compress/zlib"
	"encoding/ascii85"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

func encodedBy[W io.WriteCloser](newWriter func(io.Writer) W, data string) string {
	var b strings.Builder
	w := newWriter(&b)
	_, _ = io.WriteString(w, data)
	_ = w.Close()
	return b.String()
}

// cmykJPEG has 8 by 8 pixels of one color. Its comment looks like the end of a thumbnail.
func cmykJPEG() string {
	oneCode := "\x00\x00\x00\x01" + strings.Repeat("\x00", 13)
	return "\xff\xd8\xff\xfe\x00\x04\xff\xd9\xff\xdb\x00\x43\x00" + strings.Repeat("\x01", 64) +
		"\xff\xc0\x00\x14\x08\x00\x08\x00\x08\x04\x01\x11\x00\x02\x11\x00\x03\x11\x00\x04\x11\x00" +
		"\xff\xc4\x00\x26\x00" + oneCode + "\x10" + oneCode +
		"\xff\xda\x00\x0e\x04\x01\x00\x02\x00\x03\x00\x04\x00\x00\x3f\x00" + "\x00\x00\x00\x00\xff\xd9"
}

const smallImage = "/Subtype /Image /Width 8 /Height 8 /BitsPerComponent 8 /ColorSpace /DeviceRGB "

func TestPDFTruncatedImages(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	check := func(entries, whole, truncated string) {
		t.Helper()
		for want, data := range []string{whole, truncated} {
			objects := []string{pdfStream(smallImage+entries, data), pdfStream("/N 4", ""), pdfStream("/FunctionType 4 /Domain [0 1 0 1] /Range [0 1]", "{pop}")}
			d := open(r, sample{content: "50 0 0 50 9 9 cm /X Do", objects: objects}.pdf())
			if _, got, err := inspect(t, d); got != want || err != nil {
				t.Errorf("%s: the incomplete page is %d, want %d: %v", entries, got, want, err)
			}
		}
	}
	file := func(name string) string {
		b, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	zeros := func(n int) string { return strings.Repeat("\x00", n) }
	deflated := func(n int) string { return encodedBy(zlib.NewWriter, zeros(n)) }

	for entries, size := range map[string]int{
		"":                              192,
		"/BitsPerComponent 16":          384,
		"/ImageMask true /Width 9":      16,
		"/ColorSpace /DeviceCMYK":       256,
		"/ColorSpace [/ICCBased 8 0 R]": 256,
		"/ColorSpace [/DeviceN [/A /B] /DeviceGray 9 0 R]":                 128,
		"/ColorSpace [/Indexed /DeviceRGB 0 <000000>] /BitsPerComponent 4": 32,
	} {
		check(entries, zeros(size), zeros(size-1))
		check(entries+" /Filter /FlateDecode", deflated(size), deflated(size-1))
	}

	const predictor = "<< /Predictor 15 /Colors 3 /Columns 8 >>"
	wrapped := func(n int) string { return encodedBy(ascii85.NewEncoder, deflated(n)) + "~>" }
	newLZW := func(w io.Writer) io.WriteCloser { return lzw.NewWriter(w, lzw.MSB, 8) }
	flate, codes := deflated(192), encodedBy(newLZW, zeros(192))
	check("/Filter /FlateDecode", flate[:len(flate)-4], flate[:4]) // the checksum is not needed
	check("/Filter /Fl", flate[:len(flate)-4]+zeros(4), flate[:len(flate)-1]+"?")
	packed := encodedBy(zlib.NewWriter, cmykJPEG())
	check("/Filter [/FlateDecode /DCTDecode] /ColorSpace /DeviceCMYK", packed, packed[:len(packed)-1]+"?")
	check("/Filter /FlateDecode /DecodeParms "+predictor, deflated(200), deflated(199))
	check("/Filter [/ASCII85Decode /FlateDecode] /DecodeParms [null "+predictor+"]", wrapped(200), wrapped(199))
	check("/Filter /LZWDecode", codes, codes[:len(codes)-5])
	check("/Filter /RunLengthDecode", "\x81\x00\xc1\x00", "\x81\x00")
	check("/Filter /ASCIIHexDecode", fmt.Sprintf("%x>", zeros(192)), fmt.Sprintf("%x", zeros(191)))

	for entries, data := range map[string]string{
		"/Filter /DCTDecode /ColorSpace /DeviceGray": file("progressive.jpg"),
		"/Filter /DCTDecode /ColorSpace /DeviceCMYK": cmykJPEG(),
		"/Filter /JPXDecode":                         file("tiles.jp2"),
	} {
		check(entries, data+"\r\n", data[:len(data)-4])
	}
	tiles := file("tiles.jp2")
	check("/Filter /JPXDecode", tiles, tiles[:strings.LastIndex(tiles, "\xff\x90")]+"\xff\xd9")
	cmyk := cmykJPEG()
	check("/Filter /DCTDecode /ColorSpace /DeviceCMYK", cmyk[:len(cmyk)-2], cmyk[:len(cmyk)-4]) // the end marker is not needed

	large := zeros(25 << 20) // more than the largest JPEG that is passed to a printer
	check("/Filter /FlateDecode", flate+large, deflated(191)+large)
	check("/Filter [/FlateDecode /FlateDecode]", encodedBy(zlib.NewWriter, flate), encodedBy(zlib.NewWriter, flate+zeros(64<<20))) // too large to check
}

// PDFium stores an inline image, like an encrypted one, in another way than other streams.
func TestPDFTruncatedInlineImage(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	for want, samples := range []string{"abcd", "abc"} {
		content := "50 0 0 50 9 9 cm BI /W 2 /H 2 /BPC 8 /CS /G /F /Fl ID " + encodedBy(zlib.NewWriter, samples) + " EI"
		if _, got, err := inspect(t, open(r, sample{content: content}.pdf())); got != want || err != nil {
			t.Errorf("the incomplete page is %d, want %d: %v", got, want, err)
		}
	}
}

// The inspection of a long scan must not delay its first page by decompressing the others.
func TestPDFTruncatedImageOnLaterPage(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	d := open(rendertest.New(t, render.Options{Children: 1}), rendertest.Assemble("/Root 1 0 R",
		"<< /Type /Catalog /Pages 2 0 R >>",
		"<< /Type /Pages /Count 2 /Kids [3 0 R 4 0 R] /MediaBox [0 0 200 100] /Resources << /XObject << /X 6 0 R >> >> >>",
		"<< /Type /Page /Parent 2 0 R >>", "<< /Type /Page /Parent 2 0 R /Contents 5 0 R >>",
		pdfStream("", "50 0 0 50 9 9 cm /X Do"), pdfStream(smallImage+"/Filter /FlateDecode", encodedBy(zlib.NewWriter, "short"))))
	if _, got, err := inspect(t, d); got != 0 || err != nil {
		t.Errorf("the inspection reports page %d, want none: %v", got, err)
	}
	sheet := render.Sheet{Setup: encode.Setup{Format: document.PWG, DPI: 100, Width: 7000, Height: 3500}, PerSide: 1, Pages: []int{2}}
	if err := d.Print(t.Context(), sheet, io.Discard); flawed(d) != 2 || err != nil {
		t.Errorf("the incomplete page is %d, want 2: %v", flawed(d), err)
	}
}
