package render_test

import (
	"compress/zlib"
	"fmt"
	"os"
	"strings"
	"testing"

	"printq/printer/render"
	"printq/printer/render/rendertest"
)

func TestPDFUnreadableImages(t *testing.T) {
	t.Parallel()
	const dct, frame, tables = "/Filter /DCTDecode", "\xff\xc0", "\xff\xc4"
	r, photo := rendertest.New(t, render.Options{Children: 1}), quartersJPEG(false)
	changed := func(marker string, offset int, to string) string {
		at := strings.Index(photo, marker) + offset
		return photo[:at] + to + photo[at+len(to):]
	}
	progressive, err := os.ReadFile("testdata/progressive.jpg")
	if err != nil {
		t.Fatal(err)
	}
	var deflated strings.Builder
	w := zlib.NewWriter(&deflated)
	_, _ = w.Write(make([]byte, 8*8*3))
	_ = w.Close()
	form := pdfStream("/Subtype /Form /BBox [0 0 1 1] /Resources << /XObject << /I 7 0 R >> /ColorSpace << /C 9 0 R >> >>",
		"BI /W 1 /H 1 /BPC 8 /CS /C /F /AHx ID 01> EI /I Do")
	for name, c := range map[string]struct {
		entries, data, before string
		want                  int
	}{
		"JPEG":                {dct, photo, "", 0},
		"progressive":         {dct + " /ColorSpace /DeviceGray", string(progressive), "", 0},
		"too few components":  {dct, string(progressive), "", 1},
		"default tables":      {dct, changed(tables, 1, "\xfe"), "", 0},
		"no JPEG":             {dct, "something else", "", 1},
		"outside the page":    {dct, "something else", "1 0 0 1 -90 0 cm", 0},
		"missing quantizer":   {dct, changed(frame, 12, "\x03"), "", 1},
		"invalid symbol":      {dct, changed(tables, 21, "\x40"), "", 1},
		"too many codes":      {dct, changed(tables, 5, "\x03\x01\x02"), "", 1},
		"two filters":         {"/Filter [/ASCIIHexDecode /DCTDecode]", fmt.Sprintf("%x>", changed(frame, 12, "\x03")), "", 1},
		"truncated JPEG":      {dct + " /Width 48 /Height 80", photo[:len(photo)-20], "", 1},
		"with a thumbnail":    {dct + " /Width 48 /Height 80", photo[:2] + "\xff\xe1\x00\x04\xff\xd9" + photo[2:len(photo)-20], "", 1},
		"no end marker":       {dct + " /Width 48 /Height 80", photo[:len(photo)-2] + "\r\n", "", 0},
		"Flate":               {"/Filter /FlateDecode", deflated.String(), "", 0},
		"wrapped Flate":       {"/Filter [/ASCIIHexDecode /FlateDecode]", fmt.Sprintf("%x>", deflated.String()), "", 0},
		"no Flate":            {"/Filter /FlateDecode", "something else", "", 1},
		"no JPEG 2000":        {"/Filter /JPXDecode", "something else", "", 1},
		"JBIG2":               {"/ImageMask true /Filter /JBIG2Decode", jbig2Page(), "", 0},
		"JBIG2 file header":   {"/ImageMask true /Filter /JBIG2Decode", "\x97JB2\r\n\x1a\n\x03" + jbig2Page(), "", 1},
		"unknown filter":      {"/Filter /Other", photo, "", 1},
		"unknown color space": {"/ColorSpace [/Other 1]", photo, "", 1},
	} {
		image := pdfStream("/Subtype /Image /Width 8 /Height 8 /BitsPerComponent 8 /ColorSpace /DeviceRGB "+c.entries, c.data)
		d := open(r, sample{
			page: "/Resources << /XObject << /X 8 0 R >> >>", content: c.before + " 50 0 0 50 9 9 cm /X Do",
			objects: []string{image, form, "[/Indexed /DeviceGray 1 <00ff>]"},
		}.pdf())
		if _, got, err := inspect(t, d); got != c.want || err != nil {
			t.Errorf("%s: the incomplete page is %d, want %d: %v", name, got, c.want, err)
		}
		if c.data == string(progressive) && (len(marks(grayPage(t, d, gray144))) == 0) != (c.want == 1) {
			t.Errorf("%s: the warning does not match what is rendered", name)
		}
	}
}

// The mask of a scan holds its text.
func TestPDFUnreadableMasks(t *testing.T) {
	t.Parallel()
	const image, gray = "/Subtype /Image /Width 1 /Height 1 ", "/BitsPerComponent 8 /ColorSpace /DeviceGray "
	r := rendertest.New(t, render.Options{Children: 1})
	for key, entries := range map[string]string{"/Mask": "/ImageMask true ", "/SMask": gray} {
		for filter, want := range map[string]int{"": 0, "/Filter /FlateDecode": 1, "/Filter /DCTDecode": 1} {
			objects := []string{pdfStream(image+gray+key+" 8 0 R", "a"), pdfStream(image+entries+filter, "mask")}
			d := open(r, sample{content: "50 0 0 50 9 9 cm /X Do", objects: objects}.pdf())
			if _, got, err := inspect(t, d); got != want || err != nil {
				t.Errorf("%s %s: the incomplete page is %d, want %d: %v", key, filter, got, want, err)
			}
		}
	}
}
