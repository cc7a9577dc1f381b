package field

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/integration/internal/harness"
	"printq/printer/codec/pjl"
)

// converted returns what a program makes of office/six.pdf. It is given the PDF as its last argument but those in after.
func converted(t *testing.T, before []string, after ...string) []byte {
	t.Helper()
	if _, ok := harness.LookPath(before[0]); !ok {
		harness.CUPSMissing(t, before[0])
	}
	file := filepath.Join(t.TempDir(), "six.pdf")
	if err := os.WriteFile(file, Input(t, "office/six.pdf"), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), before[0], slices.Concat(before[1:], []string{file}, after)...).Output()
	if err != nil {
		t.Fatalf("%v: %v", before, err)
	}
	return out
}

func TestPagesOfConvertedPostScript(t *testing.T) {
	q := newSite(t).speaking(t, "ps")
	for name, doc := range map[string][]byte{
		"pdftops":    converted(t, []string{"pdftops"}, "-"),
		"pdftocairo": converted(t, []string{"pdftocairo", "-ps"}, "-"),
		"ps2write":   converted(t, []string{"gs", "-q", "-sDEVICE=ps2write", "-o", "-"}),
	} {
		all := ghostscript(t, doc, 20)
		_, out := q.print(t, doc, "page-ranges=2,5")
		units := bytes.Split(bytes.TrimSuffix(out, []byte("\x04")), []byte("\x04"))
		if len(units) != 2 {
			t.Fatalf("%s: %d units", name, len(units))
		}
		for i, page := range []int{2, 5} {
			if got := ghostscript(t, units[i], 20); len(got) != 1 || !bytes.Equal(got[0].Pix, all[page-1].Pix) || bytes.Equal(got[0].Pix, all[0].Pix) {
				t.Errorf("%s: page %d alone looks different", name, page)
			}
		}
	}
	for _, program := range [][]string{{"pdftops", "-duplex"}, {"pdftocairo", "-ps", "-duplex"}} {
		doc := converted(t, program, "-")
		if _, out := q.print(t, doc, ""); !bytes.Equal(out, doc) {
			t.Errorf("%v was split", program)
		}
	}
}

func TestPagesOfGhostscriptsPCLXL(t *testing.T) {
	q := newSite(t).speaking(t, "pclxl")
	for arguments, want := range map[string]int{"-sDEVICE=pxlmono": 6, "-sDEVICE=pxlcolor -dDuplex -dLastPage=3": 3, "-sDEVICE=pxlmono -dNumCopies=2": 0} {
		doc := converted(t, strings.Fields("gs -q -r75 -o - "+arguments))
		if job, out := q.print(t, doc, ""); int(job.Pages) != want || !bytes.Equal(out, doc) {
			t.Errorf("%s: %d pages, want %d; %d of %d bytes", arguments, job.Pages, want, len(out), len(doc))
		}
	}
}

func TestJobTicketBeforePJL(t *testing.T) {
	s := newSite(t)
	const ticket = "<?xml version=\"1.0\"?>\n<xpif version=\"1.0\"></xpif>\n"
	rest := pjl.UEL + "@PJL ENTER LANGUAGE=POSTSCRIPT\r\n" + string(Input(t, "office/three.ps")) + pjl.UEL
	job, out := s.addFile(t, "framed", "speaks=pcl,ps&pjl=oneway", nil).print(t, []byte(ticket+rest), "")
	if job.Format != "application/postscript" || job.Pages != 3 || len(job.Warnings) != 1 || job.Warnings[0].Code != "document-preamble" ||
		!bytes.Contains(out, []byte(rest)) || bytes.Contains(out, []byte("xpif")) || bytes.Count(out, []byte("ENTER LANGUAGE")) != 1 {
		t.Errorf("with PJL: %+v, and %.300q", job, out)
	}
	bare := s.addFile(t, "bare", "speaks=ps&pjl=off", nil)
	if job, out := bare.print(t, []byte(ticket+rest), ""); job.Pages != 3 || len(job.Warnings) > 0 || string(out) != ticket+rest {
		t.Errorf("without PJL: %+v, and %.300q", job, out)
	}
	if _, out := bare.print(t, []byte(ticket+rest), "media-source=tray-2"); !bytes.HasPrefix(out, []byte(ticket+pjl.UEL)) || !bytes.Contains(out, []byte("MediaPosition")) {
		t.Errorf("with a tray: %.300q", out)
	}
}

func TestRawLines(t *testing.T) {
	s := newSite(t)
	for i, c := range []struct{ device, text, options, want string }{
		{"lines=raw", "a\r\n", "", "a\r\n"},
		{"lines=raw", "a\fb\r\n", "copies=2", "a\fb\r\na\fb\r\n"},
		{"lines=raw", "a\f\r\n", "", "a\f\r\n"},
		{"lines=raw", "a\fb\fc\n", "page-ranges=2", "b\f"},
		{"lines=auto", "a\r\n", "copies=2", "a\r\n\fa\r\n\f"},
	} {
		if _, out := s.addFile(t, fmt.Sprint("p", i), "pjl=off&"+c.device, nil).print(t, []byte(c.text), c.options); string(out) != c.want {
			t.Errorf("%q with %s and %q arrived as %q, want %q", c.text, c.device, c.options, out, c.want)
		}
	}
	if _, out := s.addFile(t, "laser", "pjl=oneway&lines=raw", nil).print(t, []byte("a\fb\n"), "copies=2"); !bytes.Contains(out, []byte("b\n\f")) {
		t.Errorf("with PJL, copies share a sheet: %q", out)
	}
}

func TestLabelForAnotherResolution(t *testing.T) {
	s := newSite(t)
	coarse, fine := s.addFile(t, "coarse", "speaks=zpl,epl,tspl&media=4x6in", nil), s.addFile(t, "fine", "speaks=zpl,epl,tspl&media=4x6in&dpi=300", nil)
	check := func(q *queue, doc []byte, options, want string) {
		t.Helper()
		job, _ := q.print(t, doc, options)
		if len(job.Warnings) != min(len(want), 1) || want != "" && !strings.Contains(job.Warnings[0].Message, want) {
			t.Errorf("%.60q on %s has the warnings %v, want %q", doc, q.name, job.Warnings, want)
		}
	}
	check(coarse, []byte("^XA^PW1200^LL1800^FDa^FS^XZ"), "", "made for 300 dpi")
	check(fine, []byte("^XA^PW1200^LL1800^FDa^FS^XZ"), "", "")
	check(fine, []byte("^XA^PW812^LL1218^FDa^FS^XZ"), "raw=true", "made for 203 dpi")
	check(fine, []byte("N\nq812\nA9,9,0,3,1,1,N,\"a\"\nP1\n"), "", "made for 203 dpi")
	for name := range strings.FieldsSeq("designer.zpl designer-dle.zpl template.zpl dg.zpl xpml.zpl comment.zpl ja.zpl bin.epl bin.tspl") {
		check(coarse, Input(t, "labels/"+name), "", "")
	}
}
