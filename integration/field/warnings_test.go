package field

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"printq/http/api"
	"printq/printer/codec/pjl"
	"printq/printer/render/rendertest"
)

func postScriptPage(setup, text string) string {
	return "%!PS-Adobe-3.0\n%%Pages: 1\n%%EndComments\n%%EndProlog\n" + setup +
		"\n%%Page: 1 1\n/Helvetica 30 selectfont 72 500 moveto (" + text + ") show showpage\n%%Trailer\n%%EOF\n"
}

// These documents print as they were sent, which is not what their senders expect. The warning outlasts the printing.
func TestWarningsAboutDocuments(t *testing.T) {
	s := newSite(t)
	portfolio := rendertest.Assemble("/Root 1 0 R",
		"<< /Type /Catalog /Pages 2 0 R /Collection << /View /D >> /Names << /EmbeddedFiles << /Names [(a) << /F (a.pdf) /EF << /F 4 0 R >> >>] >> >> >>",
		"<< /Type /Pages /Count 1 /Kids [3 0 R] >>", "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 200 100] >>",
		streamOf("/Type /EmbeddedFile /Filter /ASCIIHexDecode", fmt.Sprintf("%x>", rendertest.PDF(""))))
	offPalette := rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 200 100] /Contents 4 0 R /Resources << /ColorSpace << /C [/Indexed /DeviceGray 0 <00>] >> >> >>",
		streamOf("", "/C cs 5 sc 50 40 9 9 re f"))
	attachment := bytes.Replace(portfolio, []byte("/Collection"), []byte("/PieceInfo "), 1)
	const label, epl, tspl = "^XA^FO9,9^FDlot^FS", "\nN\nA9,9,0,3,1,1,N,\"lot\"\nP1", "CLS\r\nTEXT 9,9,\"3\",0,1,1,\"lot\"\r\nPRINT 1"
	const figure = "%!PS-Adobe-3.0 EPSF-3.0\n%%BoundingBox: 0 0 9 9\n0 0 moveto 9 9 lineto stroke 0 0 moveto\n"
	const multiplied, unfinished = "option-overridden", "document-unfinished"
	for i, c := range []struct{ speaks, document, options, code string }{
		{"pdf", string(portfolio), "", "document-portfolio"},
		{"ps", string(portfolio), "", "document-portfolio"},
		{"pdf", string(attachment), "", ""},

		{"ps", postScriptPage("<< /NumCopies 3 >> setpagedevice", "a"), "copies=3", multiplied},
		{"ps", postScriptPage("/#copies 12 def", "a"), "copies=2", multiplied},
		{"ps", postScriptPage("<< /NumCopies 3 >> setpagedevice", "a"), "", ""},
		{"ps", postScriptPage("<< /NumCopies 1 >> setpagedevice", "a"), "copies=3", ""},
		{"pcl", "\x1bE\x1b&l0o2Xa\f\x1bE", "copies=2", multiplied},
		{"pcl", "\x1bE\x1b&l0o1Xa\f\x1bE", "copies=2", ""},
		{"pcl", pjl.UEL + "@PJL SET QTY = 2\n@PJL ENTER LANGUAGE = PCL\n\x1bEa\f", "copies=2", multiplied},
		{"pclxl", ") HP-PCL XL;2;0\n\xc1\x02\x00\xf8\x31\x44", "copies=2", multiplied},
		{"pclxl", ") HP-PCL XL;2;0\n\xc1\x01\x00\xf8\x31\x44", "copies=2", ""},
		{"pdf&pjl=oneway", string(Input(t, "office/pjl-pdf-settings.prn")), "copies=2", multiplied},
		{"zpl", label + "^PQ3^XZ", "copies=3", multiplied},
		{"epl", epl + ",3\n", "copies=3", multiplied},
		{"tspl", tspl + "2\r\n", "copies=3", multiplied},

		{"ps", string(offPalette), "", "content-left-out"},
		{"zpl&media=4x6in", fineBars(""), "", ""},
		{"zpl&media=4x6in", fineBars("40 30 70 60 re S"), "", "content-barcode-too-fine"},
		{"escpos", "<div><h1>Receipt</h1></div>", "", "document-markup"},

		{"zpl", "^XA^FDM\xfcller^FS^XZ", "charset=cp1252", ""}, // it is converted
		{"ps", figure, "", unfinished},
		{"ps", figure + "showpage\n", "", ""},
		{"ps", figure + strings.Repeat("1 1 lineto\n", 20_000) + "stroke showpage\n%%EOF\n", "", ""},
		{"zpl", label + "^XZ" + label, "", unfinished},
		{"zpl", label + "^XZj\n" + label + "^XZj\n", "", ""},
		{"zpl", label + "^XZ^XA", "", unfinished},
		{"epl", epl + "\nN\nGW0,0,10,10,xx\nP1\n", "", unfinished},
		{"tspl", tspl + "\r\nBITMAP 0,0,10,10,0,xx\r\nPRINT 1\r\n", "", unfinished},
		{"epl", epl, "", unfinished},
		{"epl", epl + epl[:len(epl)-6], "", unfinished},
		{"epl", epl + "\n", "", ""},
		{"tspl", tspl, "", unfinished},
		{"tspl", tspl + "\r\n", "", ""},
	} {
		q := s.addFile(t, fmt.Sprint("p", i), "speaks="+c.speaks, nil)
		var job *api.Job
		if c.code == "document-portfolio" || c.code == "content-barcode-too-fine" {
			job, _ = q.printAnyway(t, []byte(c.document), c.options, c.code)
		} else {
			job, _ = q.print(t, []byte(c.document), c.options)
		}
		if len(job.Warnings) != min(len(c.code), 1) || c.code != "" && job.Warnings[0].Code != c.code {
			t.Errorf("%d: %.60q with %q has the warnings %v, want %q", i, c.document, c.options, job.Warnings, c.code)
		}
	}
}

// fineBars returns a PDF with bars that were designed for 300 dpi, and further content.
func fineBars(more string) string {
	const module = 0.48 // points
	content, x := more, 50.0
	for i, digit := range "2112322122221221321321311131233112222412111141132331112" {
		width := float64(digit-'0') * module
		if i%2 == 0 {
			content += fmt.Sprintf(" %f 40 %f 40 re f", x, width)
		}
		x += width
	}
	return string(rendertest.PDF(content))
}

func TestSeveralPostScriptJobsInOneFile(t *testing.T) {
	laser := newSite(t).addFile(t, "laser", "speaks=ps", nil)
	_, out := laser.print(t, []byte(postScriptPage("", "a")+postScriptPage("", "b")+"\x04"+postScriptPage("", "c")), "")
	if pages := ghostscript(t, out, 30); len(pages) != 3 {
		t.Errorf("%d pages, want 3", len(pages))
	}
}
