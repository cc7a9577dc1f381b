package field

import (
	"bytes"
	"slices"
	"testing"

	"printq/http/api"
	"printq/printer/render/rendertest"
)

// A printer on port 9100 does not report a PDF that it cannot open.
func TestLockedPDFForPDFPrinter(t *testing.T) {
	q := newSite(t).addFile(t, "laser", "speaks=pdf&pjl=oneway", nil)
	j, err := q.submit(rendertest.Locked(), "", "")
	if err != nil {
		t.Fatal(err)
	}
	if j, out := q.settled(t, j.ID), q.output(t); j.State != "held" || j.Reason != "document-locked" || len(out) > 0 {
		t.Errorf("the job is %s (%s), and the printer got %d bytes", j.State, j.Reason, len(out))
	}
	if j, out := q.print(t, rendertest.Locked(), "raw=true"); j.State != "completed" || !bytes.Contains(out, rendertest.Locked()) {
		t.Errorf("with raw, the job is %s (%s), and the printer got %d bytes", j.State, j.Reason, len(out))
	}
}

// Staples that a PJL header asks for reach a printer on port 9100 around each whole copy, or the job has a warning.
func TestStaplesInPJLHeader(t *testing.T) {
	const header, end = "\x1b%-12345X@PJL SET FINISH=STAPLE\r\n@PJL ENTER LANGUAGE=", "\x1b%-12345X"
	const postScript = "%!PS-Adobe-3.0\n%%Pages: 2\n%%EndComments\n%%Page: 1 1\nshowpage\n%%Page: 2 2\nshowpage\n%%Trailer\n%%EOF\n"
	q := newSite(t).addFile(t, "laser", "speaks=pdf&pjl=oneway", nil)
	for _, document := range []string{header + "POSTSCRIPT\r\n" + postScript + end, header + "PCL\r\n\x1bEa\fb\f\x1bE" + end} {
		if _, out := q.print(t, []byte(document), "copies=2"); bytes.Count(out, []byte(document)) != 2 {
			t.Errorf("two copies of %q became %q", document, out)
		}
	}
	j, _ := q.print(t, slices.Concat([]byte(header+"PDF\r\n"), rendertest.Coded(1, 2), []byte(end)), "copies=2")
	if !slices.ContainsFunc(j.Warnings, func(w api.Warning) bool { return w.Option == "finishings" }) {
		t.Errorf("a PDF loses its header, with the warnings %v", j.Warnings)
	}
}

func TestBigTIFFIsHeld(t *testing.T) {
	q := newSite(t).addFile(t, "laser", "speaks=ps&pjl=off", nil)
	j, err := q.submit(append([]byte("II+\x00\x08\x00\x00\x00\x10"), bytes.Repeat([]byte{0, 1, 2}, 99)...), "", "")
	if err != nil {
		t.Fatal(err)
	}
	if j, out := q.settled(t, j.ID), q.output(t); j.Reason != "document-unknown" || len(out) > 0 {
		t.Errorf("the job is %s (%s), and the printer got %d bytes", j.State, j.Reason, len(out))
	}
}

func TestPrinterThatReadsOnlyPDF(t *testing.T) {
	s, pdf := newSite(t), Input(t, "office/six.pdf")
	office := s.addFile(t, "office", "speaks=pdf&pjl=off&dpi=72", nil)
	only := s.addFile(t, "only", "speaks=pdf&pjl=off", map[string]string{"raw": "true"})
	for option, value := range map[string]string{"number-up": "2", "sides": "two-sided-long-edge"} {
		if _, out := office.print(t, pdf, option+"="+value); !bytes.Contains(out, []byte("%!PS")) {
			t.Errorf("%s: an office printer got %.40q, want PostScript", option, out)
		}
		job, out := only.print(t, pdf, option+"="+value)
		checkLayoutWarning(t, job, option)
		if !bytes.Equal(out, pdf) {
			t.Errorf("%s: with raw, the printer got %d bytes, want the %d of the PDF", option, len(out), len(pdf))
		}
	}
}
