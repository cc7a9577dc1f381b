package field

import (
	"bytes"
	"strings"
	"testing"

	"printq/http/api"
	"printq/printer/codec/pjl"
	"printq/printer/render/rendertest"
)

func TestPCLXLIsAlwaysFramed(t *testing.T) {
	const options, page = "speaks=pclxl&dpi=300&media=A6", "0 0 20 10 re f"
	const enter = "@PJL SET RESOLUTION = 300\r\n@PJL ENTER LANGUAGE = PCLXL\r\n) HP-PCL XL"
	head := newHeadSite(t, options)
	for _, q := range []*queue{head, head.addFile(t, "off", options+"&pjl=off", nil), head.addFile(t, "oneway", options+"&pjl=oneway", nil)} {
		_, out := q.print(t, rendertest.PDF(page, page), "")
		got := string(out)
		if n := strings.Count(got, ") HP-PCL XL"); n == 0 || !strings.HasPrefix(got, pjl.UEL) || strings.Count(got, enter) != n ||
			strings.Count(got, "\x49\x42"+pjl.UEL) != n { // the end of a session
			t.Errorf("%s got %q", q.name, got)
		}
	}
}

func TestImpactPrinter(t *testing.T) {
	const options = "speaks=escpos&images=columns&dpi=80&media=63.5mm"
	head := newHeadSite(t, options)
	for _, q := range []*queue{head, head.addFile(t, "direct", options, nil)} {
		for _, document := range [][]byte{[]byte("2 Soup 6.80\n13 Crème brûlée 59.47\n"), rendertest.PDF("0 0 200 100 re f")} {
			job, out := q.print(t, document, "")
			rest, bands := bytes.TrimPrefix(out, []byte("\x1b@\x1b3\x10")), 0
			for ; bytes.HasPrefix(rest, []byte("\x1b*\x00\xc8\x00")); bands++ { // 200 dots
				rest = bytes.TrimPrefix(rest[5+200:], []byte("\n"))
			}
			if job.State != "completed" || bands < 3 || string(rest) != "\x1b2\x1dVB\x00" {
				t.Errorf("%s: the job is %s, with %d bands and then %.40q", q.name, job.State, bands, rest)
			}
		}
		_, long := q.print(t, []byte("é123456789012345678901234567890123456789\n"), "")
		if _, wrapped := q.print(t, []byte("é123456789012345\n6789012345678901\n23456789\n"), ""); !bytes.Equal(long, wrapped) {
			t.Errorf("%s: a long line is not wrapped at 16 columns", q.name)
		}
	}
}

func TestImpactPrinterUsesItsFont(t *testing.T) {
	const options = "speaks=escpos&images=columns&dpi=80&media=63.5mm"
	const reset, font, cut = "\x1b@", "\x1bR\x00\x1b!\x01", "\x1b@\x1dVB\x00"
	full := strings.Repeat("0123456789", 4)
	head := newHeadSite(t, options)
	direct := head.addFile(t, "direct", options, nil)
	for _, c := range []struct{ text, options, want, warning string }{
		{"#2 Soup $6.80\r\n\r\n  no salt", "", "#2 Soup $6.80\n\n  no salt\n", ""},
		{full + "  \n\n", "charset=utf-8", full + "\n", ""},
		{"Soup\n", "copies=2", "Soup\n" + cut + font + "Soup\n", ""},
		{full[:37] + " 100 mg\n", "", full[:37] + "\n100 mg\n", "longer than 40 columns"},
		{full, "media=58mm", full[:30] + "\n" + full[30:] + "\n", "longer than 30 columns"},
	} {
		for _, q := range []*queue{head, direct} {
			job, out := q.print(t, []byte(c.text), c.options)
			if got := strings.ReplaceAll(string(out), cut+reset, cut); got != reset+font+c.want+cut || !warnsOnly(job, c.warning) {
				t.Errorf("%q at %s: got %.90q and %v", c.text, q.name, got, job.Warnings)
			}
		}
	}
	for _, c := range [][2]string{
		{"Soup\tx"},
		{"Soup\rx"},
		{"Soup\fx"},
		{"Soup\x7f"},
		{"Soup \x1b[1mx"},
		{"Soup", "cpi=5"},
		{"Soup", "number-up=2"},
		{"Soup" + strings.Repeat("\n", 1000) + "x", "page-ranges=1"},
	} {
		if _, out := direct.print(t, []byte(c[0]), c[1]); bytes.Contains(out, []byte("Soup")) || !bytes.Contains(out, []byte("\x1b*")) {
			t.Errorf("%.20q is not rendered: %.40q", c, out)
		}
	}

	thermal := head.addFile(t, "thermal", "speaks=escpos&images=columns", nil)
	job, out := thermal.print(t, []byte("Soup"), "")
	if bytes.Contains(out, []byte("Soup")) {
		t.Errorf("a thermal printer got %q", out)
	}
	direct.reprint(t, job.ID, 1)
	if out := direct.output(t); string(out) != reset+font+"Soup\n"+cut {
		t.Errorf("the reprint of another printer's job is %.90q", out)
	}
	if p, err := direct.preview([]byte("Soup"), ""); err != nil || p.Exact || !strings.Contains(p.Note, "own font") {
		t.Errorf("the preview is %+v, %v", p, err)
	}
}

// warnsOnly reports whether a job has one warning with these words, or none if they are empty.
func warnsOnly(job *api.Job, words string) bool {
	if words == "" {
		return len(job.Warnings) == 0
	}
	return len(job.Warnings) == 1 && strings.Contains(job.Warnings[0].Message, words)
}

func TestMediaWiderThanTheLabels(t *testing.T) {
	const options = "speaks=zpl&media=50x25mm"
	head := newHeadSite(t, options)
	for _, q := range []*queue{head, head.addFile(t, "direct", options, nil)} {
		for _, c := range []struct{ media, width, warning string }{
			{"4x6in", "^PW812", "(101.6 x 152.4 mm) is wider than the printer's labels (50 x 25 mm)"},
			{"80mm", "^PW", "(80 mm) is wider"},
			{"2x1in", "^PW406", ""},
			{"30x20mm", "^PW240", ""},
		} {
			if job, out := q.print(t, []byte("Soup"), "media="+c.media); !bytes.Contains(out, []byte(c.width)) || !warnsOnly(job, c.warning) {
				t.Errorf("%s at %s: got %.50q and %v", c.media, q.name, out, job.Warnings)
			}
		}
	}
}
