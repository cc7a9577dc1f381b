package sheets

import (
	"image"
	"slices"
	"testing"

	"printq/printer/render/rendertest"
)

// TestObjects prints each kind of object that is hard to list.
func TestObjects(t *testing.T) {
	r := newRig(t, []encoding{encodings[0], encodings[2]})
	for _, o := range rendertest.Objects() {
		t.Run(o.Name, func(t *testing.T) {
			d, s := r.open(o.PDF), sheetOf(4, 6, true)
			want, err := plain(t.Context(), d, s)
			if err != nil {
				t.Fatal(err)
			}
			for _, res := range r.check(t.Context(), d, s, want) {
				if res.wrong() {
					t.Error(res)
				}
			}
		})
	}
}

// TestPreviewOfObjects compares previews with the plain image. Their text is stamped in whole dots, as that of PCL 5 is.
func TestPreviewOfObjects(t *testing.T) {
	r, s := newRig(t, encodings[:1]), sheetOf(4, 6, false)
	s.Format = encodings[0].format
	for _, o := range rendertest.Objects() {
		d := r.open(o.PDF)
		want, err := plain(t.Context(), d, s)
		preview, _, err2 := d.Preview(t.Context(), s, 0, 0)
		if err != nil || err2 != nil {
			t.Fatal(o.Name, err, err2)
		}
		got := preview.(*image.Gray)
		if diff := compare(want[0], picture{pix: got.Pix, size: got.Rect.Max, depth: 1, stride: got.Stride}); diff.score() > 1 {
			t.Errorf("%s: %v", o.Name, diff)
		}
		if o.Name == "small text" && slices.ContainsFunc(got.Pix, func(v byte) bool { return v != 0 && v != 0xff }) {
			t.Error("text has gray edges")
		}
	}
}

func TestBiLevel(t *testing.T) {
	r, s := newRig(t, []encoding{encodings[0], encodings[2]}), sheetOf(6, 12, false)
	s.BiLevel = true
	d := r.open(rendertest.PDF(".7 g 0 0 90 90 re f .3 g BT /F 30 Tf 20 20 Td (Ward) Tj ET"))
	want, err := plain(t.Context(), d, s)
	if err != nil {
		t.Fatal(err)
	}
	for _, res := range r.check(t.Context(), d, s, want) {
		if res.wrong() {
			t.Error(res)
		}
	}
}
