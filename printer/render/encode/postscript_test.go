package encode_test

import (
	"bytes"
	"image"
	"image/draw"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"printq/printer/document"
	"printq/printer/render/encode"
)

// Pages have neither the fax filter, on which Brother's interpreter fails, nor bind, on which Kyocera's does, nor a filter of level 3.
func TestPostScriptForAllPrinters(t *testing.T) {
	picture := image.NewGray(image.Rect(0, 0, 603, 600))
	draw.Draw(picture, picture.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(picture, image.Rect(40, 100, 603, 103), image.Black, image.Point{}, draw.Src)
	for x := 10; x < 590; x += 12 { // letters
		draw.Draw(picture, image.Rect(x, 10, x+7, 30), image.Black, image.Point{}, draw.Src)
	}
	copy(picture.Pix[320*picture.Stride:], bytes.Repeat([]byte{0xb0}, 128*picture.Stride))
	s := setupFor(document.PostScript, 300, picture)
	for plain, want := range map[bool][]string{
		false: {"%%LanguageLevel: 2", "/ASCII85Decode", "/LZWDecode", "/RunLengthDecode", "definefont"},
		true:  {"%%LanguageLevel: 2", "/ASCII85Decode", "/RunLengthDecode"},
	} {
		s.Plain = plain
		used := regexp.MustCompile(`%%LanguageLevel: \d|/\w+Decode|/Predictor| bind|definefont`).FindAllString(string(write(t, s, picture)), -1)
		slices.Sort(used)
		if used = slices.Compact(used); !slices.Equal(used, want) {
			t.Errorf("plain: %t: the page uses %q, want %q", plain, used, want)
		}
		got, _ := printed(t, s, picture)
		compareWithin(t, picture, got, 1)
	}
}

// The driver joins sheets from several encoders, so none of them knows the number of pages. CUPS must still count them correctly.
func TestPostScriptPages(t *testing.T) {
	s := a4(document.PostScript, 72, false)
	s.FrameOnly = true
	encoder := func() *encode.Encoder {
		e, err := encode.New(s)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	data := bytes.NewBuffer(encoder().Header())
	for n := range 2 {
		if err := encoder().Page(data, chart(s, n), false); err != nil {
			t.Fatal(err)
		}
	}
	data.Write(encoder().Footer())
	if claims := regexp.MustCompile(`%%Pages:.*`).FindAll(data.Bytes(), -1); claims != nil {
		t.Errorf("the document says %q", claims)
	}
	file := filepath.Join(t.TempDir(), "document")
	if err := os.WriteFile(file, data.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(run(t, "pstops", "1", "user", "title", "1", "", file), []byte("\n%%Pages: 2\n")) {
		t.Error("CUPS does not find 2 pages")
	}
}
