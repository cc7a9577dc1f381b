package field

import (
	"bytes"
	"fmt"
	"image"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"

	"printq/http/api"
	"printq/printer/render/rendertest"
)

func TestPDFContent(t *testing.T) {
	s := newSite(t)
	office := s.addFile(t, "office", "speaks=ps&dpi=300", nil)

	t.Run("letters and values", func(t *testing.T) {
		// In points from the top left: the r with its caron, Korean, Cyrillic, the sign for "at most", and values of fields.
		for name, places := range map[string][]image.Rectangle{
			"font-helvetica-latin2": {image.Rect(57, 45, 63, 62)},
			"fonts":                 {image.Rect(252, 116, 270, 134), image.Rect(252, 155, 262, 170), image.Rect(293, 370, 303, 386)},
			"form-no-acroform":      {image.Rect(250, 42, 350, 66)},
			"form-print-flags":      {image.Rect(250, 82, 350, 106)},
		} {
			print := office.print
			if name == "fonts" {
				print = func(t *testing.T, document []byte, parameters string) (*api.Job, []byte) {
					return office.printAnyway(t, document, parameters, "content-font-replaced")
				}
			}
			job, out := print(t, Input(t, "office/"+name+".pdf"), "")
			if strings.Contains(fmt.Sprint(job.Warnings), "MICRE13B") != (name == "fonts") {
				t.Errorf("%s has the warnings %v", name, job.Warnings)
			}
			page := ghostscript(t, out, 144)[0]
			for _, p := range places {
				if rendertest.Ink(page.SubImage(image.Rectangle{p.Min.Mul(2), p.Max.Mul(2)}).(*image.Gray)).Empty() {
					t.Errorf("%s: blank at %v", name, p)
				}
			}
		}
	})

	t.Run("print flags", func(t *testing.T) {
		form := Input(t, "office/form-print-flags.pdf")
		_, out := office.print(t, form, "")
		values := func(document []byte) image.Rectangle {
			return rendertest.Ink(ghostscript(t, document, 144)[0].SubImage(image.Rect(400, 0, 1100, 400)).(*image.Gray))
		}
		if got, want := values(out), values(form); !closeTo(got.Min, want.Min) || !closeTo(got.Max, want.Max) {
			t.Errorf("the fields have ink in %v, and Ghostscript prints them in %v", got, want)
		}
	})

	t.Run("a letter without a font", func(t *testing.T) {
		office.output(t)
		job, err := office.submit(bytes.Replace(Input(t, "office/font-helvetica-latin2.pdf"), []byte("eogonek"), []byte("uni1B05"), 1), "", "")
		if err != nil {
			t.Fatal(err)
		}
		job = office.settled(t, job.ID)
		if said := fmt.Sprintf("%+v", job); job.State != "held" || !strings.Contains(said, "U+1B05") || len(office.output(t)) > 0 {
			t.Errorf("something was printed, or the job does not name the letter: %s", said)
		}
	})

	t.Run("modules of a barcode", func(t *testing.T) {
		_, out := s.addFile(t, "labels", "speaks=zpl&dpi=203&media=4x2in", nil).print(t, Input(t, "labels/barcode-10mil.pdf"), "")
		label := zebra(t, out, 812, 406)[0]
		ink := rendertest.Ink(label)
		if y := (ink.Min.Y + ink.Max.Y) / 2; ink.Dx() != 2*178 {
			t.Errorf("178 modules take %d dots", ink.Dx())
		} else {
			for x := ink.Min.X; x < ink.Max.X; x += 2 {
				if label.GrayAt(x, y) != label.GrayAt(x+1, y) {
					t.Errorf("an edge inside the module at %d", x)
				}
			}
		}
		bitmap, _ := gozxing.NewBinaryBitmapFromImage(label)
		if _, err := oned.NewCode128Reader().Decode(bitmap, nil); err != nil {
			t.Error(err)
		}
	})
}
