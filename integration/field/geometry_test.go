package field

import (
	"bytes"
	"testing"

	"printq/printer/render/rendertest"
)

// Each PDF spells the same label in another way.
func TestPageBoxes(t *testing.T) {
	const marks = "9 9 270 9 re f 9 9 9 99 re f"
	pages := []struct{ entries, content string }{
		{labelBox, marks},
		{"/MediaBox [0 0 4 2] /UserUnit 72", "0.0138889 0 0 0.0138889 0 0 cm " + marks},
		{"/MediaBox [0 0 115.2 57.6] /UserUnit 2.5", "0.4 0 0 0.4 0 0 cm " + marks},
		{"/MediaBox [0 0 144 72] /UserUnit 6 0 R", "0.5 0 0 0.5 0 0 cm " + marks},
		{"/MediaBox [0 0 612 792] /CropBox [100 200 244 488] /Rotate 90", "300 600 99 99 re f 0 1 -1 0 244 200 cm " + marks},
	}
	var documents [][]byte
	for _, p := range pages {
		documents = append(documents, onePage(p.entries, p.content, "null", "2"))
	}
	labels := newSite(t).labelsOf(t, documents...)
	for i, p := range pages {
		if !bytes.Equal(labels[i].Pix, labels[0].Pix) {
			t.Errorf("%s has ink in %v, want the same dots as in %v", p.entries, rendertest.Ink(labels[i]), rendertest.Ink(labels[0]))
		}
	}
}

// A wide letter takes two columns, and a separate accent none.
func TestColumnsOfWideLetters(t *testing.T) {
	label := newSite(t).labelsOf(t, []byte("abcdefgh  I\n\n品名数量  I\n\nKrako\u0301w12  I\n\nか\u3099ねじab  I\n"))[0]
	lines, all := textLines(label)
	ends := 0
	for _, line := range lines {
		if line.Max.X == all.Max.X {
			ends++
		}
	}
	if ends != 4 {
		t.Errorf("the lines %v do not end in the same column", lines)
	}
}

// A printer mirrors all labels after one that has asked for it.
func TestLabelAfterMirroredOne(t *testing.T) {
	q := newSite(t).addFile(t, "labels", "speaks=zpl", nil)
	q.print(t, []byte("^XA^PMY^POI^LH50,50^FO9,9^FDdecal^FS^XZ"), "")
	_, out := q.print(t, onePage(labelBox, "9 9 99 99 re f"), "")
	setup, _, _ := bytes.Cut(out, []byte("^FO"))
	for _, command := range []string{"^PMN", "^PON", "^LH0,0"} {
		if !bytes.Contains(setup, []byte(command)) {
			t.Errorf("no %s in %q", command, setup)
		}
	}
}
