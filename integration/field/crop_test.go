package field

import (
	"bytes"
	"image"
	"strings"
	"testing"

	"printq/printer/render/rendertest"
)

func TestShippingLabels(t *testing.T) {
	s := newSite(t)
	parcel := s.addFile(t, "parcel", "speaks=zpl&media=4x6in", nil)
	cropping := s.addFile(t, "cropping", "speaks=zpl&media=4x6in", map[string]string{"crop": "label"})
	metric := s.addFile(t, "metric", "speaks=zpl&media=100x150mm", nil)
	long, short := s.addFile(t, "long", "speaks=zpl&length=152.4mm", nil), s.addFile(t, "short", "speaks=zpl&length=4in", nil)
	for _, c := range []struct {
		printer        *queue
		input, options string
		size, warning  string
		like           string // the options with which the printer parcel prints the same ink
	}{
		{parcel, "return-label.pdf", "", "^LL1218", "", "crop=label"},
		{parcel, "return-label.pdf", "crop=label", "^LL1218", "", ""},
		{cropping, "return-label.pdf", "", "^LL1218", "", "crop=label"},
		{cropping, "label-4x6.pdf", "", "^LL1218", "", "crop=none"},
		{cropping, "carrier-1400x800.gif", "", "^LL1218", "", "crop=none"},
		{parcel, "a6.pdf", "", "^LL1218", "", "crop=ink"},
		{metric, "a6.pdf", "", "^LL1199", "", "crop=ink"},
		{long, "sideways-label.gif", "", "^LL1218", "", "crop=none"},
		{long, "return-label.pdf", "crop=label", "^LL1218", "", "crop=label"},
		{long, "label-2x1-203dpi.png", "", "^PW406^LL203", "", ""},
		{short, "label-4x6.pdf", "", "^LL812", "scaled down to 67%", ""},
	} {
		t.Run(c.printer.name+" "+c.input+" "+c.options, func(t *testing.T) {
			document := Input(t, "labels/"+c.input)
			job, out := c.printer.print(t, document, c.options)
			checkLayoutWarning(t, job, c.warning)
			if !strings.Contains(string(out[:24]), c.size+"^") {
				t.Errorf("the label begins with %.24q, want %s", out, c.size)
			}
			if c.like == "" {
				return
			}
			_, other := parcel.print(t, document, c.like)
			labels := zebra(t, append(bytes.Clone(out), other...), 832, 1400)
			got, want := rendertest.Ink(labels[0]).Size(), rendertest.Ink(labels[1]).Size()
			if !closeTo(got, want) || got == (image.Point{}) {
				t.Errorf("the ink covers %v dots, want %v", got, want)
			}
			if readCode128(labels[0]) == "" {
				t.Error("the barcode does not scan")
			}
		})
	}
}

func TestCropLabelAsDefaultLeavesZPLAlone(t *testing.T) {
	const label = "^XA^FO20,20^A0N,30^FDParcel^FS^XZ"
	job, out := newSite(t).addFile(t, "labels", "speaks=zpl&media=4x6in", map[string]string{"crop": "label"}).print(t, []byte(label), "")
	checkLayoutWarning(t, job, "")
	if string(out) != label {
		t.Errorf("the printer got %q", out)
	}
}
