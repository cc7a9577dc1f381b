package document

import (
	"testing"
)

func TestPostScriptThatMentionsDuplex(t *testing.T) {
	const both, setup = "/both { << /Duplex true >> setpagedevice } bind def\n", "/setup { 2 dict begin\n{ /Duplex true def } if\ncurrentdict end setpagedevice } def\n"
	for _, c := range []struct {
		prolog, page string
		split        bool
	}{
		{"% duplex fails otherwise", "", true},
		{"%%Title: a booklet on staples", "", true},
		{"/Title (Duplex flats) def", "", true},
		{both, "", true},
		{both + "/job { both } def", "(both) pop", true},
		{setup + "false setup", "", true},
		{"/n { dup/NumCopies//knownget exec { pop } if } def n", "n", true},
		{"/copies { /#copies exch def } def /numcopies where { pop } if", "", true},
		{"%RBINumCopies: 1\n%%BeginNonPPDFeature: NumCopies 1\n<</NumCopies 1/Duplex\nfalse>>setpagedevice", "", true},
		{"statusdict begin false setduplexmode end", "", true},
		{"% duplex", "(Set /Duplex true) pop % duplex", true},

		{"<</Duplex true>> setpagedevice", "", false},
		{"<</Duplex\r\ntrue>> setpagedevice", "", false},
		{"(%) pop <</Duplex true>> setpagedevice", "", false},
		{"[{ <</Duplex true>> setpagedevice } stopped cleartomark", "", false},
		{"/setpagedevice where { pop <</Duplex true>> setpagedevice } if", "", false},
		{"/x {\n%%BeginFeature: *JCL 1\n<</Duplex true>> setpagedevice } exec", "", false},
		{"(<</Duplex true>> setpagedevice) cvx exec", "", false},
		{"statusdict begin true setduplexmode end", "", false},
		{"%%IncludeFeature: *Duplex DuplexNoTumble", "", false},
		{"%%Requirements: duplex", "", false},
		{"<</Staple 1>> setpagedevice", "", false},
		{"/Install { <</Collate true>> setpagedevice } bind", "", false},
		{both + "both", "", false},
		{both + "/both load exec", "", false},
		{both + "{ //both exec } stopped", "", false},
		{"/a { b } def /b { both } def\n" + both + "a", "", false},
		{setup + "true setup", "", false},
		{setup + "9j(q/a{o\ntrue setup", "", false}, // after data that looks like code
		{"/a { b } def\n/b\n{ <</Duplex true>> setpagedevice }\ndef\na", "", false},
		{"/Staple { <</Finish 3>> setpagedevice } def", "Staple", false},
		{both, "both", false},
		{"", "<</Duplex true>> setpagedevice", false},
	} {
		doc := ps("%%EndProlog", c.prolog+"\n%%EndProlog", "(1) p", c.page+"\n(1) p")
		want := Info{PostScript, 2, 1}
		if c.split {
			want.Units = 2
		}
		got := mustRead(t, doc, on(PostScript).latest())
		if got.Info != want || got.Separable != c.split || len(splitEdition(t, 2, doc, got.Info)) != int(want.Units) {
			t.Errorf("%q and %q: got %v, want %v", c.prolog, c.page, got.Info, want)
		}
		if old := mustRead(t, doc, on(PostScript)); (old.Units == 2) != (c.prolog == "") {
			t.Errorf("%q and %q: edition 1 has %d units", c.prolog, c.page, old.Units)
		}
	}
	if got := mustRead(t, ps("%%EndSetup", "/#copies 3 def\n%%EndSetup"), on().latest()); got.Info != (Info{PostScript, 0, 1}) {
		t.Errorf("with copies of its own: %v", got)
	}
}
