package render_test

import (
	"bytes"
	"errors"
	"os"
	"reflect"
	"testing"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

// The pages of codings.tif show the same picture, which has short and long runs. libtiff has compressed the first one with
// Deflate, and the others as named here.
func TestFaxCodings(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/codings.tif")
	if err != nil {
		t.Fatal(err)
	}
	r, look := rendertest.Borrow(t), render.Look{DPI: 200, Gray: true}
	d := open(r, file)
	want, err := d.Draw(t.Context(), 1, look)
	if err != nil {
		t.Fatal(err)
	}
	codings := []string{
		"modified Huffman", "Group 3", "Group 3 with fill bits", "Group 3 2-D", "Group 3 2-D with fill bits, low bit first, in strips",
		"Group 4, low bit first, in strips", "Group 4",
	}
	for i, name := range codings {
		if got, err := d.Draw(t.Context(), i+2, look); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s looks different: %v", name, err)
		}
	}
	const group3, inItsData = 3, 3890
	noisy := bytes.Clone(file)
	noisy[inItsData] ^= 0x14
	for want, file := range map[int][]byte{0: file, group3: noisy} {
		if got := incompletePage(t, r, file, group3, document.PWG); got != want {
			t.Errorf("the incomplete page is %d, want %d", got, want)
		}
	}
	broken := bytes.Clone(file)
	clear(broken[len(file)-600:][:8])
	if _, err := open(r, broken).Draw(t.Context(), len(codings)+1, look); !errors.Is(err, failure.Damaged) {
		t.Errorf("a corrupt page: %v", err)
	}
}
