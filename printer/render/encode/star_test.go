package encode_test

import (
	"bytes"
	"encoding/base64"
	"image"
	"image/draw"
	"image/png"
	"net"
	"os/exec"
	"testing"
	"time"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"

	"printq/integration/emulator"
	"printq/integration/paper"
	"printq/integration/testsize"
	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
	"printq/printer/language"
	"printq/printer/render/encode"
)

// starImage returns a barcode that is taller than a band, with a square in the top left corner.
func starImage(t *testing.T) *image.Gray {
	code, err := oned.NewCode128Writer().Encode("PQ-4711", gozxing.BarcodeFormat_CODE_128, 576, 300, nil)
	if err != nil {
		t.Fatal(err)
	}
	p := image.NewGray(code.Bounds())
	draw.Draw(p, p.Rect, code, image.Point{}, draw.Src)
	draw.Draw(p, image.Rect(0, 0, 11, 11), image.Black, image.Point{}, draw.Src)
	return p
}

// printOnStar checks that both the scanner and an emulator find one receipt in a document, and returns that receipt.
func printOnStar(t *testing.T, model emulator.Options, document []byte) []byte {
	var s star.Scanner
	s.Write(document)
	if rest, _ := s.Finish(); !s.Known() || !s.Native || s.Receipts() != 1 || len(rest) > 0 {
		t.Errorf("%s: the scanner has found %+v", model.ID, s)
	}
	p := emulator.NewJetDirect(model)
	defer p.Close()
	address, err := p.Start()
	if err != nil {
		t.Fatal(err)
	}
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(30 * time.Second))
	c.Write(append(document, star.AskProcessed("ok")...))
	err = star.Read(c, func(a escpos.Answer) bool { return a.ID != "ok" })
	if pages := p.Pages(); err != nil || len(pages) != 1 || !bytes.HasSuffix(pages[0].Data, []byte(emulator.StarCut)) {
		t.Fatalf("%s: %d receipts, want one that is cut off: %v", model.ID, len(pages), err)
	}
	return p.Pages()[0].Data
}

func wantStarImage(t *testing.T, model emulator.Options, document []byte) {
	got, err := paper.Picture(printOnStar(t, model, document))
	if err != nil {
		t.Fatal(err)
	}
	if rest, same := bytes.CutPrefix(got.Pix, starImage(t).Pix); !same || got.Stride != 576 || bytes.IndexByte(rest, 0) >= 0 {
		t.Errorf("%s: the receipt of %v differs from the image", model.ID, got.Rect)
	}
	bitmap, _ := gozxing.NewBinaryBitmapFromImage(got)
	if code, err := oned.NewCode128Reader().Decode(bitmap, nil); err != nil || code.GetText() != "PQ-4711" {
		t.Errorf("%s: the barcode is %v: %v", model.ID, code, err)
	}
}

func TestStarReadersOnReceiptline(t *testing.T) {
	testsize.NeedFull(t, "it runs Node.js")
	if exec.CommandContext(t.Context(), "node", "-e", `require.resolve("receiptline")`).Run() != nil {
		t.Skip("it needs Node.js, and npm's receiptline in NODE_PATH")
	}
	receiptline := func(command, markup string) []byte {
		const script = `process.stdout.write(require("receiptline").transform(process.argv[2],
			{command: process.argv[1], cpl: 48, gradient: false, cutting: true}), "binary")`
		out, err := exec.CommandContext(t.Context(), "node", "-e", script, command, markup).Output()
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	var file bytes.Buffer
	png.Encode(&file, starImage(t))
	markup := "{image:" + base64.StdEncoding.EncodeToString(file.Bytes()) + "}"
	wantStarImage(t, emulator.StarTSP143, receiptline("stargraphic", markup))
	wantStarImage(t, emulator.StarMCPrint3, receiptline("starsbcs", markup))
	printOnStar(t, emulator.StarTSP654, receiptline("starlinesbcs", "^^Tea | _2.50\n---\n{code:4711; option:code128}\n"+markup))
}

func TestStarPages(t *testing.T) {
	for model, format := range map[*emulator.Options]string{
		&emulator.StarTSP143: language.Star, &emulator.StarTSP654: language.Star, &emulator.StarMCPrint3: language.StarPRNT,
	} {
		wantStarImage(t, *model, write(t, encode.Setup{Format: format, DPI: 203, Width: 7207, Height: 3754, Cut: true}, starImage(t)))
	}
}
