package render_test

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"reflect"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render/internal/display"
	"printq/printer/render/rendertest"
)

// kindsOf names the kinds of items in the order in which they first appear. White boxes are blank parts of holes.
func kindsOf(items []display.Item) (kinds string) {
	for _, it := range items {
		kind := "fill"
		switch _, isBox := it.Path.Box(); {
		case it.Image != nil, isBox && it.Color == [3]byte{0xff, 0xff, 0xff}:
			kind = "hole"
		case it.Letters != nil:
			kind = "text"
		case it.Pen != nil:
			kind = "pen"
		case isBox:
			kind = "box"
		}
		if !strings.Contains(kinds, kind) {
			kinds += " " + kind
		}
	}
	return strings.TrimSpace(kinds)
}

// TestList checks what objects become. TestObjects in integration/sheets checks how they print.
func TestList(t *testing.T) {
	t.Parallel()
	s := newStamper(t)
	for _, c := range rendertest.Objects() {
		if _, err := s.Open(c.PDF); err != nil {
			t.Fatal(c.Name, err)
		}
		items, ok := s.List(1, true)
		if got := kindsOf(items); !ok || got != c.Listed {
			t.Errorf("%s: listed %t as %q, want %q", c.Name, ok, got, c.Listed)
		}
		if again, _ := s.List(1, true); !reflect.DeepEqual(items, again) {
			t.Errorf("%s: the second list differs", c.Name)
		}
	}
}

func TestListLeavesPageIntact(t *testing.T) {
	t.Parallel()
	s := newStamper(t)
	if _, err := s.Open(stampsPDF("", "q /Half gs 5.1 5.1 20 20 re f Q BT /F 12 Tf 10 20 Td (Ward) Tj ET")); err != nil {
		t.Fatal(err)
	}
	before, _ := s.Draw(1, true, false)
	s.List(1, true)
	if after, err := s.Draw(1, true, false); err != nil || !reflect.DeepEqual(before, after) {
		t.Errorf("the page differs after it was listed; %v", err)
	}
}

func TestListStaysNearSheet(t *testing.T) {
	t.Parallel()
	s := newStamper(t)
	if _, err := s.Open(stampsPDF("/MediaBox [0 0 100 1800]", "10 10 m 900 40 l 90 60 l f")); err != nil {
		t.Fatal(err)
	}
	if items, _ := s.List(1, true); kindsOf(items) != "hole" {
		t.Errorf("a corner beyond MaxOutside is listed as %q", kindsOf(items))
	}
}

func TestListLimits(t *testing.T) {
	testsize.SkipQuick(t, "it renders very large pages")
	t.Parallel()
	var letters, moreLetters, holes, circle strings.Builder
	for i := range 500 {
		fmt.Fprintf(&letters, "BT /B %.1f Tf 5 5 Td (W) Tj ET ", 40+float64(i/8)/10)
		fmt.Fprintf(&moreLetters, "BT /B %.2f Tf 5 5 Td (W) Tj ET ", 40+float64(i)/100)
		fmt.Fprintf(&holes, "%d %d 1 1 re f ", i%25*4, i/25*2)
		sin, cos := math.Sincos(float64(i) * 2 * math.Pi / 500)
		fmt.Fprintf(&circle, "%f %f l ", 50+50*cos, 50+50*sin)
	}
	s := newStamper(t)
	for _, c := range []struct{ name, content, want string }{
		{"glyphs for the fonts", letters.String(), "text"},
		{"glyphs for the cache", moreLetters.String(), "text hole"},
		{"holes", "/Half gs " + holes.String(), "hole"},
		{"work", "[.15] 0 d 0 w " + strings.Repeat("0 9 m 100 9 l S ", 200), "hole"},
		{"changes of a long clip", "100 50 m " + circle.String() + "W n " + strings.Repeat("q 40 40 5 5 re W n 30 30 12 12 re f Q 50 50 2 2 re f ", 500), "hole"},
		{"steps", "1 j 0 0 m " + strings.Repeat("9 9 l 20 5 l ", display.MaxSteps/2) + "S", "hole"},
	} {
		if _, err := s.Open(stampsPDF("/MediaBox [0 0 100 100]", c.content)); err != nil {
			t.Fatal(err)
		}
		if items, ok := s.List(1, true); !ok || kindsOf(items) != c.want || len(items) > 100 {
			t.Errorf("too many %s: listed %t as %d items of %q", c.name, ok, len(items), kindsOf(items))
		}
	}
}

func TestListedSheets(t *testing.T) {
	t.Parallel()
	s, sheet := newStamper(t), a4(600, 1)
	if _, err := s.Open(a4Pages("", []string{".9 g 0 0 595 842 re f .3 g BT /F 10 Tf 13 TL 50 790 Td" + strings.Repeat(" (Gray text on a shaded box) '", 50) + " ET"})); err != nil {
		t.Fatal(err)
	}
	for _, sheet.Format = range []string{document.PCLXL, document.PostScript} {
		var b bytes.Buffer
		if err := s.Print(sheet, &b); err != nil || b.Len() > 50_000 {
			t.Errorf("%s: %d bytes, %v", sheet.Format, b.Len(), err)
		}
	}
	if _, err := s.Open(rendertest.PDF("0 0 9 9 re f")); err != nil {
		t.Fatal(err)
	}
	sheet.Width, sheet.Height = 84100, 118900
	if err := s.Print(sheet, io.Discard); err != nil {
		t.Error("A0 in PostScript:", err)
	}
}
