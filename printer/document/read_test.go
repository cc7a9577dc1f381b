package document

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"printq/integration/field"
	"printq/printer/codec/pjl"
)

const aLabel = "^XA^FO9,9^FDa^FS^XZ"

func on(formats ...string) Hints { return Hints{Edition: 1, Speaks: formats} }

func (h Hints) as(declared string) Hints { h.Declared = declared; return h }
func (h Hints) raw() Hints               { h.Raw = true; return h }
func (h Hints) latest() Hints            { h.Edition = 2; return h }

// mustRead checks that the document is stored unchanged.
func mustRead(t testing.TB, doc string, h Hints) Found {
	t.Helper()
	stored, found, err := Read(strings.NewReader(doc), h, io.ReadAll)
	if err != nil || string(stored) != doc {
		t.Errorf("%.60q with %v: stored %d of %d bytes: %v", doc, h, len(stored), len(doc), err)
	}
	return found
}

func inputs(t testing.TB) func(string) string {
	return func(name string) string { return string(field.Input(t, name)) }
}

func TestReadLanguages(t *testing.T) {
	in := inputs(t)
	for _, c := range []struct {
		want Info
		docs []string
	}{
		{Info{ZPL, 3, 3}, []string{in("labels/designer.zpl"), in("labels/designer-dle.zpl"), in("labels/template.zpl")}},
		{Info{ZPL, 1, 1}, []string{
			in("labels/dg.zpl"), in("labels/xpml.zpl"), in("labels/comment.zpl"), in("labels/ja.zpl"),
			"~HQES\n^MMT,Y\n~SD15\n~DGR:LPRINT.GRF,1,1,\nFF^XA\n^XGR:LPRINT.GRF,1,1^FS\n^XZ\n",
			"${" + aLabel + "}$", utf8Mark + "\r\n" + strings.ToLower(aLabel), "// bin 7\n" + aLabel, "^XA^MCY^XZ" + aLabel, "^XZ" + aLabel,
			"! U1 setvar \"a\" \"b\"\r\n" + aLabel, "~CC++XA+FDa+XZ", "^XA^GFB,3,3,1,^XZ^XZ", "^XA^FDa^FS^ISR:A.GRF,N^XZ^XA^ILR:A.GRF^XZ",
			"^FX " + strings.Repeat("long ", 900) + aLabel, "^XA\n\n^FX the top\n^FDa^XZ",
		}},
		{Info{ZPL, 0, 1}, []string{"~JC", "^XA^JUS^XZ", "^XA^DFA^FDa^PQ2^XZ^XA^XFA^XZ"}},
		{Info{EPL, 0, 1}, []string{in("labels/bin.epl"), "I8,A,001\r\nQ203,024\r\nrN\r\nZT\r\nN\r\nGW0,0,1,2,\x00\xff\nP1\n", "FR\"BIN\"\n?\n7\nP1\n"}},
		{Info{TSPL, 0, 1}, []string{in("labels/bin.tspl"), "<xpml><page></xpml>SIZE 4,6\nSET TEAR ON\nCLS\nBITMAP 0,0,1,2,0,\x01\x02\nPRINT 1,1\n"}},
		{Info{ESCPOS, 0, 1}, []string{
			in("labels/bold-first.escpos"), in("labels/text-then-cut.escpos"), in("labels/init.escpos"), "\x1bp\x00\x19\xfa",
			strings.Repeat("Tea 2.50\n", 9000) + "\x1dV\x00",
		}},
		{Info{PostScript, 3, 1}, []string{in("office/pjl-long-ps.prn")}},
		{Info{PCLXL, 0, 1}, []string{"\x00\x00" + pjl.UEL + strings.Repeat("@PJL XCPT <a b=\"c\"/>\n", 9000) + "@PJL enter\tlanguage=pclxl\n) HP-PCL XL;"}},
		{Info{PCL, 0, 1}, []string{pjl.UEL + strings.Repeat("@PJL COMMENT\n", 9000) + "@PJL SET QTY=2\n\x1bEone\f"}},
	} {
		for _, doc := range c.docs {
			own := on(c.want.Format, OctetStream)
			for _, h := range []Hints{on(), own, own.latest(), own.as("text/plain;charset=UTF-8"), own.as(OctetStream)} {
				if got := mustRead(t, doc, h).Info; got != c.want {
					t.Errorf("%.60q with %v: got %v, want %v", doc, h, got, c.want)
				}
			}
			_, _, err := Read(strings.NewReader(doc), on(PDF, OctetStream), io.ReadAll)
			if !errors.Is(err, ErrUnreadable) || !strings.Contains(err.Error(), "it is "+nameOf(c.want.Format)) {
				t.Errorf("%.60q on another printer: %v", doc, err)
			}
		}
	}
}

func TestReadText(t *testing.T) {
	in := inputs(t)
	for _, doc := range []string{
		in("office/mentions-pdf.txt"), in("office/nul-bytes.txt"), in("office/condensed.txt"), in("office/enc-cp1251-dense.txt"),
		in("office/enc-shift_jis.txt"), in("labels/wristband.txt"), "\x90\xbf\x8b\x81\x8f\x91", "one\f\x1a", "one\f\r\n  \r\n\x1b@",
		"^XA begins a label, and ^XZ ends it", "Send " + aLabel + " to test it", "Try this:\n" + aLabel + "\nThanks", "~HIGH PRIORITY~", "~HS asks",
		"%PDF-1.4 is not supported", "GIF89a is old", "@PJL is a prefix\n", "SIZE 10\nPRINT 2 copies\n", "A12\nB7\nP1\n", "N\n",
		"0109501101530003\x1d21ABC", "JSE1234567890ABCDEFGH", "G0U1234567890ABCDEFGH", "SGVsbG8sIHRoaXMgaXMgdGV4dA==",
	} {
		for _, h := range []Hints{on(), on(ZPL), on(ZPL).latest(), on(EPL), on(TSPL), on(ESCPOS), on(PostScript), on(PCL).as("text/csv")} {
			if strings.Contains(doc, "\x1b") && (h.Speaks == nil || h.Speaks[0] == ESCPOS) {
				continue // the printer may know the command
			}
			if got := mustRead(t, doc, h); got.Info != (Info{Text, 1, 1}) || !got.Separable {
				t.Errorf("%.60q with %v: got %v", doc, h, got)
			}
		}
	}
}

func TestReadHints(t *testing.T) {
	in := inputs(t)
	const igp = "^NORMAL\n^CREATE;BIN;144\nALPHA\n2;5;0;0;*BIN 7*\nSTOP\nEND\n^EXECUTE;BIN;1\n"
	for _, c := range []struct {
		doc   string
		hints Hints
		want  Info
	}{
		{in("labels/designer.zpl"), Hints{Speaks: []string{EPL}}, Info{ZPL, 4, 4}},
		{in("office/dos-eof.txt"), Hints{}, Info{Text, 3, 3}},
		{in("labels/carrier-1400x800.gif"), Hints{}, Info{GIF, 0, 1}},
		{aLabel, Hints{Declared: Text}, Info{Text, 1, 1}},
		{in("office/dos-eof.txt"), on(PCL), Info{Text, 2, 2}},
		{in("labels/carrier-1400x800.gif"), on(ZPL).as(PNG), Info{GIF, 1, 1}},
		{in("labels/designer.zpl"), on(ZPL).raw(), Info{ZPL, 3, 3}},
		{in("labels/designer.zpl"), on(EPL).as("application/vnd.cups-raw"), Info{OctetStream, 0, 1}},
		{in("labels/zpl.base64"), on(ZPL).raw(), Info{OctetStream, 0, 1}},
		{in("office/six.pdf"), on(PDF).raw(), Info{OctetStream, 0, 1}},
		{in("office/three.ps"), on(PostScript).raw(), Info{PostScript, 3, 1}},
		{in("office/three.ps"), on(PostScript).as("application/vnd.cups-postscript"), Info{PostScript, 3, 3}},
		{"Bins\n" + aLabel + aLabel, on(ZPL), Info{ZPL, 2, 2}},
		{"anything", on(EPL).as(EPL), Info{EPL, 0, 1}},
		{"a;b\n", on(PCL).as("application/vnd.ms-excel"), Info{Text, 1, 1}},
		{"<html>", on(PCL).as(Text), Info{Text, 1, 1}},
		{"\x1bEBold\x1bF\r\n", on(PCL), Info{Text, 1, 1}},
		{"\x1b@\x1bx\x01\x0fList\r\n", on(PostScript), Info{Text, 1, 1}},
		{"\x1b@Tea\n", on(ESCPOS), Info{ESCPOS, 0, 1}},
		{"\x0c\x01a\x00", Hints{Edition: 1, Charset: "UTF-16LE"}, Info{Text, 0, 1}},
		{pjl.UEL + "@PJL ENTER LANGUAGE=HBP\n\x01\x02", on(PCL), Info{OctetStream, 0, 1}},
		{in("labels/init.escpos"), on(PWG, OctetStream), Info{OctetStream, 0, 1}},
		{igp, on(), Info{OctetStream, 0, 1}},
	} {
		got := mustRead(t, c.doc, c.hints)
		if old := mustRead(t, c.doc, Hints{Declared: c.hints.Declared}); got.Info != c.want || got.Original != old.Format {
			t.Errorf("%.60q with %v: got %v, want %v and %s", c.doc, c.hints, got, c.want, old.Format)
		}
	}
}

func TestReadRefuses(t *testing.T) {
	in := inputs(t)
	noise := make([]byte, 4096)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	pdf := base64.StdEncoding.EncodeToString([]byte(in("office/six.pdf")))
	for _, c := range []struct{ doc, declared, want string }{
		{in("labels/gif.base64"), "", "GIF encoded as base64"},
		{in("labels/zpl.base64"), ZPL, "ZPL encoded as base64"},
		{pdf[:76] + "\r\n" + pdf[76:], PDF, "PDF encoded as base64"},
		{`"data:application/pdf;base64,` + pdf + `"`, Text, "PDF encoded as base64"},
		{"\xff\xfe" + strings.Join(strings.Split(aLabel, ""), "\x00") + "\x00", "", "ZPL in UTF-16"},
		{"<!DOCTYPE html><p>Sign in", PDF, "text/html"},
		{"! 0 200 200 210 1\r\nPRINT\r\n", "", "CPCL"},
		{string(noise), "", "no format"},
		{strings.Repeat(in("office/pjl-pdf-settings.prn"), 2), "", "several PDFs"},
		{pjl.UEL + strings.Repeat("@PJL COMMENT and so on\n", maxHeader/20), "", "PJL header"},
	} {
		_, _, err := Read(strings.NewReader(c.doc), on(ZPL).as(c.declared), io.ReadAll)
		if !errors.Is(err, ErrUnreadable) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.40q: got %v, want %q", c.doc, err, c.want)
		}
	}
	for _, size := range []int{10, 2 * window} {
		torn := io.MultiReader(strings.NewReader(strings.Repeat("a", size)), iotest.ErrReader(io.ErrUnexpectedEOF))
		if _, _, err := Read(torn, on(), io.ReadAll); !errors.As(err, new(*ReadError)) {
			t.Errorf("broken off after %d bytes: %v", size, err)
		}
	}
}

// What a printer may read is sent unchanged. Only what it surely cannot read is refused.
func TestReadUnconfirmed(t *testing.T) {
	in := inputs(t)
	prefixed := strings.NewReplacer("^", "\x1e", "~", "\x10").Replace
	const unknown, refused = "in no format that printq knows", "refused"
	zebra, laser := on(ZPL, OctetStream), on(PCL, Text, OctetStream)
	for _, c := range []struct {
		doc   string
		hints Hints
		want  string
	}{
		{prefixed(in("labels/designer.zpl")), zebra, unknown},
		{prefixed(in("labels/template.zpl")), zebra.as(Text), unknown},
		{prefixed("^XA^FD" + strings.Repeat("mostly text ", 50) + "^FS^XZ"), zebra, unknown},
		{prefixed("^XA^GFB,3,3,1,\x1dV\x00^XZ"), zebra, unknown},
		{"\x10SD15" + aLabel, zebra, unknown},
		{"+XA+FO9,9+FDa+FS+XZ", zebra, unknown},
		{"\x02\x1bA\x1bH0100\x1bZ\x03", zebra, unknown},
		{"\x01\x02\x03\x04\x05", laser, unknown},
		{in("labels/bin.epl"), zebra, "EPL"},
		{"! 0 200 200 210 1\r\nPRINT\r\n", zebra, "CPCL"},
		{aLabel, on(TSPL, OctetStream), "ZPL"},
		{aLabel, zebra, ""},
		{"~CC\x1e\x1eXA\x1eFDa\x1eXZ", zebra, ""},
		{"-XA- is a size, and so is -XZ-", zebra, ""},
		{in("labels/bin.epl"), zebra.raw(), ""},
		{prefixed(aLabel), on(), ""},
		{aLabel, laser, refused},
		{aLabel, on(ESCPOS, OctetStream), refused},
		{in("office/three.ps"), zebra, refused},
		{"\x1f\x8b\x08\x00\x01\x02\x03\x04", zebra, refused},
		{in("labels/bin.epl"), on(ZPL, PWG, OctetStream), refused}, // an IPP printer lists all that it reads
	} {
		_, found, err := Read(strings.NewReader(c.doc), c.hints, io.ReadAll)
		got := found.Unconfirmed
		if errors.Is(err, ErrUnreadable) {
			got = refused
		}
		if got != c.want || found.Unconfirmed != "" && found.Info != (Info{OctetStream, 0, 1}) {
			t.Errorf("%.40q with %v: got %q as %v, want %q", c.doc, c.hints, got, found.Info, c.want)
		}
	}
}

func TestPayload(t *testing.T) {
	for name, settings := range map[string][]Setting{
		"junk-compressed.pdf": nil, "pjl-long-pdf.prn": nil, "pjl-pdf-settings.prn": {{"QTY", "2"}, {"DUPLEX", "ON"}, {"MEDIASOURCE", "TRAY2"}},
	} {
		doc := inputs(t)("office/" + name)
		if got := mustRead(t, doc, on(PostScript)); got.Info != (Info{PDF, 3, 1}) || !slices.Equal(got.Settings, settings) {
			t.Errorf("%s: got %v", name, got)
		}
		s, err := Payload(1, PDF, false, strings.NewReader(doc), int64(len(doc)))
		if pdf := doc[s.Off:][:s.Len]; err != nil || !strings.HasPrefix(pdf, "%PDF-") || !strings.HasSuffix(pdf, "%%EOF\n") {
			t.Errorf("%s: got %v, %v", name, s, err)
		}
	}
}

func TestManyLabels(t *testing.T) {
	const labels = 100_000
	var b bytes.Buffer
	for i := range labels {
		fmt.Fprintf(&b, "~DGR:%d.GRF,1,1,FF^XA^CI28^XGR:%[1]d.GRF^FS^XZ^XA^IDR:%[1]d.GRF^XZ", i)
	}
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := heap()
	grown, found, err := Read(bytes.NewBuffer(b.Bytes()), on(ZPL), func(r io.Reader) (int64, error) {
		_, err := io.Copy(io.Discard, r)
		return heap() - before, err
	})
	if err != nil || found.Info != (Info{ZPL, labels, labels}) || grown > 512<<10 {
		t.Errorf("got %v with %d bytes of memory: %v", found, grown, err)
	}
	if last := sendLabels(t, b.String(), labels); len(last) > 200 || !strings.Contains(last, "~DGR:99999.GRF") {
		t.Errorf("the last label alone is %.300q", last)
	}
}

// FuzzRead checks that the units that are counted are those that are printed, however the bytes arrive.
func FuzzRead(f *testing.F) {
	for _, name := range []string{"labels/dg.zpl", "labels/designer.zpl", "labels/template.zpl", "labels/bin.epl", "office/dos-eof.txt", "office/pjl-pdf-settings.prn"} {
		f.Add(inputs(f)(name))
	}
	f.Add("~CC++XA+LH1+FDa+ISA+TOA,B+XZ~JA~DYA,B,G,1,1,x+XA+ID*+FDb+XZ")
	f.Add(xl(binary.BigEndian, 1, 1) + pjl.UEL)
	f.Add(aTicket + enterPostScript + ps())
	f.Add(ps("%%EndProlog", "/both { <</Duplex true>> setpagedevice } def (a\\)) false both\n%%EndProlog"))
	f.Fuzz(func(t *testing.T, doc string) {
		checkRead(t, 1, doc)
		checkRead(t, 2, doc)
	})
}

func checkRead(t *testing.T, edition uint32, doc string) {
	_, found, err := Read(strings.NewReader(doc), Hints{Edition: edition}, io.ReadAll)
	_, slowly, _ := Read(strings.NewReader(doc), Hints{Edition: edition}, func(r io.Reader) ([]byte, error) { return io.ReadAll(iotest.OneByteReader(r)) })
	if found.Info != slowly.Info {
		t.Fatalf("got %v, and byte by byte %v", found, slowly)
	}
	if err != nil {
		return
	}
	s, err := Payload(edition, found.Format, true, strings.NewReader(doc), int64(len(doc)))
	if n := len(splitEdition(t, edition, doc[s.Off:][:s.Len], found.Info)); err != nil || n != int(found.Units) {
		t.Fatalf("counted %v, split into %d: %v", found, n, err)
	}
	if found.Format != ZPL {
		return
	}
	all := make([]int, found.Units)
	for i := range all {
		all[i] = i + 1
	}
	if got := sendLabels(t, doc, all...); got != doc {
		t.Errorf("the printer gets %q", got)
	}
	sendLabels(t, doc, len(all), 1)
}

func BenchmarkRead(b *testing.B) {
	doc := strings.Repeat("Item 12, one of many      2.50\n", 33)
	for edition := range uint32(3) {
		b.Run(fmt.Sprint("edition ", edition), func(b *testing.B) {
			for b.Loop() {
				_, _, _ = Read(strings.NewReader(doc), Hints{Edition: edition}, func(r io.Reader) (int64, error) { return io.Copy(io.Discard, r) })
			}
		})
	}
}

// An IPP printer that does not take any bytes has to be told the format of a raw document.
func TestRawKeepsListedFormat(t *testing.T) {
	const pdf = "%PDF-1.7\n1 0 obj\n"
	for _, c := range []struct {
		doc, want string
		hints     Hints
	}{
		{pdf, PDF, on(PDF, PWG).latest()},
		{"\xff\xd8\xff\xe0\x00", JPEG, on(PDF, JPEG).latest()},
		{pdf, OctetStream, on(PDF, PWG)},
		{pdf, OctetStream, on(PWG).latest()},
		{pdf, OctetStream, on(PDF, OctetStream).latest()},
		{"\x1b%-12345X@PJL ENTER LANGUAGE=PDF\n" + pdf, OctetStream, on(PDF, PWG).latest()},
	} {
		if got := mustRead(t, c.doc, c.hints.raw()).Format; got != c.want {
			t.Errorf("%q with %v: %s, want %s", c.doc, c.hints, got, c.want)
		}
	}
}

func TestBigTIFF(t *testing.T) {
	for _, doc := range []string{"II+\x00\x08\x00\x00\x00\x10\x00\x01\x02", "MM\x00+\x00\x08\x00\x00\x00\x00\x01\x02"} {
		printer := on(PostScript, OctetStream)
		if old, got := mustRead(t, doc, printer), mustRead(t, doc, printer.latest()); got.Format != TIFF || old.Format == TIFF {
			t.Errorf("%q is %s, and %s in edition 1", doc, got.Format, old.Format)
		}
	}
}
