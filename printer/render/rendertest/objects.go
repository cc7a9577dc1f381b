package rendertest

import (
	"fmt"
)

// This file has small PDFs for the tests of display lists and their previews.

// An Object is a page of 108 by 72 points with something that a display list could get wrong.
type Object struct {
	Name   string
	Listed string // the kinds of items that it becomes
	PDF    []byte
}

// Objects returns a page for each decision that is made when a PDF is listed.
func Objects() (all []Object) {
	const (
		word   = " BT /F 12 Tf 10.3 20.2 Td (Ward) Tj ET "
		box    = " 10 10 40 30 re f "
		corner = " 3 w 10 20 m 50 28 l 10 36 l S "
	)
	annotation := func(entries string) string { return "/Annots [<< /F 4 " + entries + " >>]" }
	var stamps string
	for i := range 12 {
		stamps += fmt.Sprintf("<< /F 4 /Subtype /Stamp /Rect [%d %d %d %d] /AP << /N 6 0 R >> >>", i%4*28, i/4*27, i%4*28+14, i/4*27+14)
	}
	for _, c := range [][4]string{ // name, kinds, content, entries of the page
		{"white text", "box text", box + "1 g" + word},
		{"small text", "text", ".3 0 0 .3 9 9 cm" + word},
		{"huge text", "hole", "BT /F 60 Tf 5 9 Td (f) Tj ET"},
		{"outlined text", "hole", "1 Tr" + word},
		{"invisible text", "", "3 Tr" + word},
		{"cut text", "text", "0 0 25 24 re W n" + word},
		{"Type 3 stencils", "text", "0 0 1 rg BT /T 12 Tf 10 20 Td (aca) Tj ET"},
		{"Type 3 in its own color", "hole", "0 0 1 rg BT /T 12 Tf 10 20 Td (b) Tj ET"},
		{"Type 3 beyond its box", "hole", "BT /T 12 Tf 10 20 Td (ad) Tj ET"},
		{"Type 3 with a part far from its box", "hole", "BT /T 12 Tf 10 20 Td (e) Tj ET"},
		{"Type 3 beyond its box, below a hole", "hole", "BT /T 12 Tf 10 20 Td (f) Tj ET /Half gs 16 22 4 4 re f"},
		{"text with a stroke wider than itself", "hole", "100 0 0 100 0 0 cm .2 w 1 j 1 Tr BT /F .04 Tf .4 .3 Td (W) Tj ET"},
		{"text around a hole", "text hole", word + "q /Half gs 1 0 0 rg" + box + "Q 1 0 0 1 0 9 cm" + word},
		{"bars", "box", "10 10 .02 30 re 12 10 1 30 re 15 10 -1 30 re f"},
		{"frame", "fill", "10 10 40 30 re 15 15 30 20 re f*"},
		{"frame by winding", "fill", "10 10 40 30 re 45 15 -30 20 re f"},
		{"thin frame", "hole", "10 10 40 30 re 10.1 10.1 39.8 29.8 re f*"},
		{"sliver", "hole", "10 10 m 90 40 l 90 40.1 l f"},
		{"far corner", "fill", "10 10 m 900 40 l 90 60 l f"},
		{"far box", "box", "10 10 9000 9 re f"},
		{"hairlines", "box pen", "0 w 10 10 40 30 re 5 5 m 90 60 l S"},
		{"thick rules", "box", "5 w 10 10 40 30 re S 2 J 60 10 m 90 10 l 90 50 l S"},
		{"dashed rules", "box", "2 w [3.1 1.7] 1 d 10 10 40 30 re S 2 J [5] 0 d 60 10 m 93 10 l 93 50 l S"},
		{"dashes in whole dots", "pen", "[3 6] 0 d 5 5 m 90 60 l S"},
		{"closed dashes", "pen", "4 w [60 6] 0 d 20 20 m 80 25 l 50 60 l s"},
		{"closed line", "box", "4 w 2 J 20 20 m 80 20 l s"},
		{"dashes that drift", "hole", "[1] 0 d 5 5 m 90 60 l S"},
		{"dots", "hole", "1 J 2 w [0 4] 0 d 5 5 m 90 5 l S"},
		{"stroke without length", "hole", "1 J 5 w 20 20 m 20 20 l S"},
		{"line after a close", "hole", "10 10 m 50 10 l 30 40 l h 5 50 l S"},
		{"flat pen", "hole", "1 0 0 .3 0 0 cm" + corner},
		{"miter", "pen", corner},
		{"low miter limit", "fill pen", "2 M 3 w 10 20 m 50 28 l 10 36 l 20 60 l S"},
		{"high miter limit", "fill pen", "30 M 3 w 10 20 m 50 23 l 10 26 l S"},
		{"convex clip", "box", "0 0 m 50 0 l 50 50 l h W n" + box},
		{"star clip", "hole", "15 10 m 30 40 l 45 10 l 10 30 l 50 30 l h W* n" + box},
		{"two clips", "hole", "0 0 m 50 0 l 50 50 l h W n 0 0 m 50 0 l 0 50 l h W n" + box},
		{"text clip", "hole", "BT 7 Tr /F 40 Tf 10 10 Td (H) Tj ET" + box},
		{"transparent stroke", "hole", "/Stroke gs" + corner},
		{"blend mode", "box hole", box + "/Blend gs 1 g" + word},
		{"soft mask", "hole", "/Mask gs" + box},
		{"transfer function", "hole", "/Negative gs .8 g" + box},
		{"hidden layer", "hole", "/OC /Hidden BDC" + word + "EMC"},
		{"hidden form", "hole", "/Layered Do"},
		{"group", "box", "1 0 0 rg /Group Do"},
		{"transparent group", "hole", "/Half gs /Group Do"},
		{"link", "text", word, annotation("/Subtype /Link /Rect [0 0 50 50]")},
		{"stamp", "text hole", word, annotation("/Subtype /Stamp /Rect [0 0 50 50] /AP << /N 6 0 R >>")},
		{"stamp on a hole as large as the page", "hole text", "q /Half gs 0 0 108 72 re f Q" + word, annotation("/Subtype /Stamp /Rect [0 0 50 50] /AP << /N 6 0 R >>")},
		{"many stamps", "text hole", word, "/Annots [" + stamps + "]"},
		{"highlight outside its rectangle", "text hole", word, annotation("/Subtype /Highlight /C [1 1 0] /Rect [0 0 1 1] /QuadPoints [9 30 40 30 9 18 40 18]")},
	} {
		all = append(all, Object{c[0], c[1], objectPDF(c[2], c[3])})
	}
	return all
}

func objectPDF(content, entries string) []byte {
	stream := func(entries, data string) string {
		return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(data), data)
	}
	return Assemble("/Root 1 0 R",
		"<< /Type /Catalog /Pages 2 0 R /OCProperties << /OCGs [5 0 R] /D << /OFF [5 0 R] >> >> >>",
		"<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		`<< /Type /Page /Parent 2 0 R /MediaBox [0 0 108 72] /Contents 4 0 R `+entries+` /Resources <<
/Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Times-Roman >>
  /T << /Type /Font /Subtype /Type3 /FontBBox [0 0 10 10] /FontMatrix [.1 0 0 .1 0 0] /FirstChar 97 /LastChar 102 /Widths [10 10 10 10 10 10]
    /Encoding << /Differences [97 /a /b /c /d /e /f] >> /CharProcs << /a 8 0 R /b 9 0 R /c 10 0 R /d 11 0 R /e 12 0 R /f 13 0 R >> >> >>
/Properties << /Hidden 5 0 R >> /XObject << /Group 6 0 R /Layered 7 0 R >>
/ExtGState << /Half << /ca 0.5 >> /Stroke << /CA 0.5 >> /Blend << /BM /Difference >> /Mask << /SMask << /S /Alpha /G 6 0 R >> >>
  /Negative << /TR << /FunctionType 2 /Domain [0 1] /N 1 /C0 [1] /C1 [0] >> >> >> >> >>`,
		stream("", content),
		"<< /Type /OCG /Name (hidden) >>",
		stream("/Subtype /Form /BBox [0 0 40 40] /Group << /S /Transparency /I true >>", "20 20 30 30 re f"),
		stream("/Subtype /Form /BBox [0 0 40 40] /OC 5 0 R", "20 20 30 30 re f"),
		stream("", "10 0 0 0 9 9 d1 0 0 m 9 0 l 2 9 l f"),
		stream("", "10 0 d0 0 g 0 0 9 9 re f"),
		stream("", "10 0 0 0 1 1 d1 BI /IM true /W 8 /H 8 /F /AHx ID 0000000f0f0f0f0f> EI"),
		stream("", "10 0 0 0 9 9 d1 0 0 m 40 0 l 2 9 l f"),
		stream("", "10 0 0 0 9 9 d1 0 0 5 5 re 30 0 5 5 re f"),
		stream("", "10 0 0 0 1 1 d1 0 0 9 9 re f"))
}
