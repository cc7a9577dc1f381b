package zpldraw

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"io"
	"os"
	"strings"
	"testing"

	"printq/printer/internal/labelrun"

	"printq/printer/document"
	"printq/printer/render/encode"
)

func pictureOf(width, height int, black func(x, y int) bool) *image.Gray {
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for i := range picture.Pix {
		if !black(i%width, i/width) {
			picture.Pix[i] = 0xff
		}
	}
	return picture
}

func stripes(x, y int) bool { return (x*x/64+y/3)%5 < 2 }

func TestRenderedLabelsComeBackDotForDot(t *testing.T) {
	e, err := encode.New(encode.Setup{Format: document.ZPL, DPI: 203, Width: 10160, Height: 15240, Darkness: 20})
	if err != nil {
		t.Fatal(err)
	}
	var doc strings.Builder
	for i := range 2 {
		want := pictureOf(812, 1218, func(x, y int) bool { return stripes(x+i, y) })
		if err := e.Page(&doc, want, false); err != nil {
			t.Fatal(err)
		}
		if !same(mustDraw(t, doc.String(), i+1, small), want) {
			t.Errorf("label %d differs", i+1)
		}
	}
}

func TestDriverOutput(t *testing.T) {
	want := pictureOf(406, 203, func(x, y int) bool {
		return y/10 == 4 || y/30 == 2 && x < 300 && stripes(x, y) || y/20 == 5 && x >= 200
	})
	for _, driver := range []string{"rastertolabel", "lprint"} {
		page, err := os.ReadFile("testdata/" + driver + ".zpl")
		if err != nil {
			t.Fatal(err)
		}
		if got := mustDraw(t, strings.Repeat(string(page), 2), 2, Media{}); !same(got, want) {
			t.Errorf("%s: the picture of size %v differs", driver, got.Rect.Max)
		}
	}
}

func TestRewrittenDriverOutput(t *testing.T) {
	for _, driver := range []string{"rastertolabel", "lprint"} {
		page, err := os.ReadFile("testdata/" + driver + ".zpl")
		if err != nil {
			t.Fatal(err)
		}
		before, rest, _ := strings.Cut(string(page), "10353,51,\n")
		rows, after, _ := strings.Cut(rest, "^XA")
		for _, times := range []int{1, 20} { // the taller picture needs three graphic fields
			doc := fmt.Sprintf("%s%d,51,%s^XA%s", before, times*10353, strings.Repeat(rows, times), after)
			rewritten, err := labelrun.Rewrite(io.NewSectionReader(strings.NewReader(doc), 0, int64(len(doc))), false)
			if rewritten == nil {
				t.Fatalf("%s is not rewritten: %v", driver, err)
			}
			media := Media{Width: 406, Height: times * 203}
			if got, err := Draw(rewritten, 1, media); err != nil || !same(got, mustDraw(t, doc, 1, media)) {
				t.Errorf("%s, %d times: the picture differs: %v", driver, times, err)
			}
		}
	}
}

func TestStoredPNG(t *testing.T) {
	var file bytes.Buffer
	want := pictureOf(small.Width, small.Height, stripes)
	_ = png.Encode(&file, want)
	if !same(mustDraw(t, fmt.Sprintf("~DYL,P,P,%d,,%X^XA^IML.PNG^XZ", file.Len(), file.Bytes()), 1, small), want) {
		t.Error("the picture differs")
	}
}

func TestDecompressionStopsAtTheDeclaredSize(t *testing.T) {
	var packed bytes.Buffer
	z := zlib.NewWriter(&packed)
	_, _ = z.Write(make([]byte, 1<<20))
	_ = z.Close()
	for _, text := range []string{":Z64:" + base64.StdEncoding.EncodeToString(packed.Bytes()), "zzzzzzzzF:::"} {
		if data, err := payload(command{name: "DG", data: text}, 10, 2); len(data) != 10 || err != nil {
			t.Errorf("%.9s: got %d bytes, %v", text, len(data), err)
		}
	}
}
